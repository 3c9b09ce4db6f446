import { useState } from 'preact/hooks';
import { WEEK } from '../../../../protocol/data/update-window.ts';
import type { StackUpdates } from '../../../../protocol/schemas/data/update.ts';
import { call } from '../../../api/client.ts';
import { refresh } from '../../../store/resource.ts';
import { backupText } from '../../../text/backup-text.ts';
import { forkText } from '../../../text/fork-text.ts';
import { language, t } from '../../../text/text.ts';
import { updateText as text } from '../../../text/update-text.ts';
import { CheckField } from '../../../ui/check-field.tsx';
import { Collapsible } from '../../../ui/collapsible.tsx';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { Field } from '../../../ui/field.tsx';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { asChoices, SecretNames } from '../../workloads/fields/common-rows.tsx';
import { QuantityField } from '../../workloads/fields/quantity-field.tsx';
import { LineRows } from '../../workloads/fields/rows.tsx';
import { TimeZoneField } from '../../workloads/fields/schedule-field.tsx';
import { CheckList, useForm } from '../backups/backup-fields.tsx';
import { isOptionalDuration } from '../backups/restore-draft.ts';
import { changesOf, checkFormat, draftOf, type UpdatesDraft } from './updates-draft.ts';

interface FormProps {
  readonly draft: UpdatesDraft;
  readonly change: (change: Partial<UpdatesDraft>) => void;
}

const DURATIONS = ['minAge', 'healthyFor', 'interval'] as const;

/** Turns the image updates of a stack on or off, and changes their settings. */
export function UpdatesDialog({ updates }: { readonly updates: StackUpdates }) {
  const { stack, images, chosen } = updates;
  const [saved] = useState(() => draftOf(updates));
  const [draft, change] = useForm(saved);
  const [reset, setReset] = useState(false);
  const apps = asChoices([...new Set([...images.map(({ app }) => app), ...saved.apps])]);
  const checked = asChoices([
    ...new Set([...apps.map(({ value }) => value), ...updates.settings.checks.map(({ app }) => app)]),
  ]);
  const modes = [
    { value: 'files', label: text('byFiles') },
    { value: 'true', label: text('on') },
    { value: 'false', label: text('off') },
  ];
  const duration = (key: (typeof DURATIONS)[number], suffix: string) => ({
    unit: 'duration' as const,
    suffix,
    label: text(key),
    error: isOptionalDuration(draft[key]) ? undefined : t('form.invalid'),
    value: draft[key],
    onText: (value: string) => change({ [key]: value }),
  });
  const save = async (): Promise<void> => {
    await call('setUpdates', { params: { stack }, body: reset ? { reset } : changesOf(saved, draft) });
    refresh('listUpdates');
  };
  return (
    <ActionDialog
      title={text('automatic')}
      action={t('action.save')}
      canSubmit={reset || DURATIONS.every((key) => isOptionalDuration(draft[key]))}
      onSubmit={save}
    >
      {!reset && (
        <>
          <ChoiceField
            label={text('automatic')}
            choices={modes}
            value={draft.mode}
            onChoice={(mode) => change({ mode })}
          />
          {draft.mode === 'true' && apps.length > 1 && (
            <CheckList
              label={text('apps')}
              choices={apps}
              value={draft.apps}
              onChange={(names) => change({ apps: names })}
            />
          )}
          <QuantityField {...duration('minAge', 'd')} hint={text('minAgeHint')} />
          <WindowFields draft={draft} change={change} />
          <LineRows
            label={text('checks')}
            hint={text('checksHint')}
            value={draft.checks}
            onText={(checks) => change({ checks })}
            format={checkFormat}
            columns={() => [
              { key: 'name', label: text('app'), choices: checked, isRequired: true, isNarrow: true },
              { key: 'value', label: text('command'), placeholder: 'wget -qO- http://localhost/', isRequired: true },
            ]}
          />
          <Collapsible title={text('more')} summary={`${text('healthyFor')} ${draft.healthyFor}`}>
            <div class="form-grid">
              <QuantityField {...duration('healthyFor', 'm')} />
              <QuantityField {...duration('interval', 'h')} />
            </div>
            <SecretNames
              stack={stack}
              label={forkText('secrets')}
              hint={forkText('secretsHint')}
              value={draft.secrets}
              onText={(secrets) => change({ secrets })}
            />
            <CheckField
              label={backupText('allowMissing')}
              isChecked={draft.allowMissing}
              onCheck={(allowMissing) => change({ allowMissing })}
            />
          </Collapsible>
        </>
      )}
      {Object.keys(chosen).length > 0 && <CheckField label={text('reset')} isChecked={reset} onCheck={setReset} />}
    </ActionDialog>
  );
}

function WindowFields({ draft, change }: FormProps) {
  const format = new Intl.DateTimeFormat(language.value, { weekday: 'long', timeZone: 'UTC' });
  // 4 January 1970 was a Sunday.
  const days = WEEK.map((value, index) => ({ value, label: format.format(Date.UTC(1970, 0, 4 + index)) }));
  return (
    <>
      <CheckField
        label={text('hasWindow')}
        isChecked={draft.hasWindow}
        onCheck={(hasWindow) => change({ hasWindow })}
      />
      {draft.hasWindow && (
        <>
          <div class="form-grid">
            {(['from', 'to'] as const).map((key) => (
              <Field key={key} label={text(key)}>
                {(inputProps) => (
                  <input
                    {...inputProps}
                    type="time"
                    required
                    value={draft[key]}
                    onInput={({ currentTarget }) => change({ [key]: currentTarget.value })}
                  />
                )}
              </Field>
            ))}
            <TimeZoneField value={draft.timeZone} onText={(timeZone) => change({ timeZone })} />
          </div>
          <CheckList
            label={text('days')}
            choices={days}
            value={draft.days}
            onChange={(names) => change({ days: names })}
          />
        </>
      )}
    </>
  );
}
