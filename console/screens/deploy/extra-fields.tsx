import type { MessageKey } from '../../text/messages.ts';
import { t } from '../../text/text.ts';
import { Collapsible } from '../../ui/collapsible.tsx';
import { Field } from '../../ui/field.tsx';
import { type ExtraDraft, type ExtraField, extraDraftOf, extraOf } from './extra-draft.ts';
import { errorAt, type FieldsProps } from './form-fields.tsx';

/** Edits the sidecars and init containers. */
export function ExtraFields(props: FieldsProps) {
  const { form, errors, unparsed, wasSubmitted, onChange } = props;
  const { extras } = form;
  const add = (list: ExtraDraft['list']) =>
    onChange({ extras: [...extras, extraDraftOf(list, `new-${Date.now()}`, { name: '', image: '' })] });
  const isRefused = wasSubmitted && errorAt(errors, '/spec/sidecars', '/spec/initContainers') !== undefined;
  return (
    <Collapsible
      title={t('extras.title')}
      summary={extras.map(({ name }) => name).join(' · ') || t('extras.none')}
      hasError={isRefused || unparsed.has('extras')}
    >
      <div class="stack">
        <p class="note wrap">{t('extras.hint')}</p>
        {extras.map((draft) => {
          const index = extras.filter(({ list }) => list === draft.list).indexOf(draft);
          return (
            <OneExtra
              key={draft.key}
              draft={draft}
              errorOf={(field) =>
                draft[field] === '' && !wasSubmitted
                  ? undefined
                  : errorAt(errors, `/spec/${draft.list}/${index}/${field === 'memory' ? 'memoryBytes' : field}`)
              }
              onChange={(to) =>
                onChange({ extras: extras.map((each) => (each === draft ? { ...each, ...to } : each)) })
              }
              onRemove={() => onChange({ extras: extras.filter((each) => each !== draft) })}
            />
          );
        })}
        <div class="row">
          <button type="button" onClick={() => add('sidecars')}>
            {t('extras.addSidecar')}
          </button>
          <button type="button" onClick={() => add('initContainers')}>
            {t('extras.addInit')}
          </button>
        </div>
      </div>
    </Collapsible>
  );
}

interface OneExtraProps {
  readonly draft: ExtraDraft;
  readonly errorOf: (field: ExtraField) => string | undefined;
  readonly onChange: (to: Partial<ExtraDraft>) => void;
  readonly onRemove: () => void;
}

function OneExtra({ draft, errorOf, onChange, onRemove }: OneExtraProps) {
  const { unparsed } = extraOf(draft);
  const field = (name: ExtraField, label: MessageKey, hint: MessageKey, rows?: number) => (
    <Field
      label={t(label)}
      hint={t(hint)}
      error={unparsed.includes(name) ? t('form.invalid') : errorOf(name)}
      isWide={rows !== undefined}
    >
      {(inputProps) => {
        const onInput = ({ currentTarget }: { readonly currentTarget: { readonly value: string } }) =>
          onChange({ [name]: currentTarget.value });
        const common = { ...inputProps, value: draft[name], spellcheck: false, onInput };
        return rows === undefined ? <input {...common} /> : <textarea {...common} rows={rows} />;
      }}
    </Field>
  );
  return (
    <fieldset class="file">
      <legend>{t(draft.list === 'sidecars' ? 'extras.sidecar' : 'extras.init')}</legend>
      <div class="form-grid">
        {field('name', 'form.name', 'extras.nameHint')}
        {field('image', 'column.image', 'extras.imageHint')}
        {field('memory', 'capacity.memory', 'extras.memoryHint')}
        {field('command', 'deploy.command', 'deploy.argumentsHint', 2)}
        {field('env', 'deploy.env', 'deploy.envHint', 2)}
        {field('scratch', 'extras.scratch', 'extras.scratchHint', 1)}
      </div>
      <button type="button" class="quiet" onClick={onRemove}>
        {t('extras.remove')}
      </button>
    </fieldset>
  );
}
