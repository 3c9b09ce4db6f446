import type { MessageKey } from '../../../text/messages.ts';
import { t } from '../../../text/text.ts';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { PairRows } from '../fields/common-rows.tsx';
import { QuantityField } from '../fields/quantity-field.tsx';
import { type ExtraDraft, type ExtraField, extraDraftOf, extraOf } from './extra-draft.ts';
import { errorAt, type FieldsProps } from './form-fields.tsx';
import { ScratchRows } from './mount-rows.tsx';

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
      <div class="column">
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
  const bind = (name: ExtraField, label: MessageKey, hint?: MessageKey) => ({
    label: t(label),
    hint: hint && t(hint),
    error: unparsed.includes(name) ? t('form.invalid') : errorOf(name),
    value: draft[name],
    onText: (text: string) => onChange({ [name]: text }),
  });
  return (
    <fieldset class="file">
      <legend>{t(draft.list === 'sidecars' ? 'extras.sidecar' : 'extras.init')}</legend>
      <div class="form-grid">
        <TextField {...bind('name', 'form.name', 'extras.nameHint')} />
        <TextField {...bind('image', 'column.image', 'extras.imageHint')} />
        <QuantityField unit="size" {...bind('memory', 'capacity.memory', 'extras.memoryHint')} />
        <TextField rows={2} isWide {...bind('command', 'deploy.command', 'deploy.argumentsHint')} />
        <PairRows {...bind('env', 'deploy.env')} />
        <ScratchRows {...bind('scratch', 'extras.scratch', 'extras.scratchHint')} />
      </div>
      <button type="button" class="quiet" onClick={onRemove}>
        {t('extras.remove')}
      </button>
    </fieldset>
  );
}
