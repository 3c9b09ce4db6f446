import { useEffect, useState } from 'preact/hooks';
import { backupSchedule } from '../../../../protocol/schemas/data/backup-schedule.ts';
import { hostAndPath } from '../../../format/row-formats.ts';
import { useHosts } from '../../../store/lists.ts';
import { useList } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { ChoiceField } from '../../../ui/text-field.tsx';
import { textOf } from '../../foundation/resources/cells.tsx';
import { readDraft } from '../../foundation/resources/draft.ts';
import type { ControlProps } from '../../foundation/resources/field-controls.tsx';
import { ResourcePanel } from '../../foundation/resources/resource-panel.tsx';
import { asChoices } from '../../workloads/fields/common-rows.tsx';
import { LineRows } from '../../workloads/fields/rows.tsx';
import { ScheduleField, TimeZoneField } from '../../workloads/fields/schedule-field.tsx';

/** The time of the next backup and the data that is left out change without a notification. */
const POLL_MS = 60_000;

export const useBackupTargets = () =>
  useList('listBackupTargets', { topics: ['volumes'], keyOf: ({ name }) => name, pollMs: POLL_MS });

/** Shows and sets when backups run, how long they are kept, and which host paths they include. */
export const SchedulePanel = () => (
  <ResourcePanel
    kind={backupSchedule}
    pollMs={POLL_MS}
    controls={{ target: TargetField, schedule: TimeFields, timeZone: null, hostPaths: HostPathRows }}
  />
);

const bind = ({ draft, onDraft }: ControlProps, name: string) => ({
  label: textOf(backupSchedule, backupSchedule.fields[name]?.label ?? ''),
  value: draft[name] ?? '',
  onText: (value: string) => onDraft({ [name]: value }),
});

/** Without a choice, the agent takes the only target. */
function TargetField(props: ControlProps) {
  const { onText, ...field } = bind(props, 'target');
  const names = useBackupTargets().value?.map(({ name }) => name) ?? [];
  const [only] = names.length === 1 ? names : [];
  const none = only === undefined && field.value === '' ? [{ value: '', label: '–' }] : [];
  const choices = [...none, ...asChoices(names)];
  return <ChoiceField {...field} value={field.value || (only ?? '')} choices={choices} onChoice={onText} />;
}

function TimeFields(props: ControlProps) {
  const schedule = bind(props, 'schedule');
  const [first] = useState(schedule.value || '0 3 * * *');
  useEffect(() => schedule.onText(first), []);
  return (
    <div class="form-grid">
      <ScheduleField {...schedule} value={props.draft.schedule ?? first} />
      <TimeZoneField {...bind(props, 'timeZone')} />
    </div>
  );
}

function HostPathRows(props: ControlProps) {
  const hosts = useHosts().value?.map(({ name }) => name) ?? [];
  const field = bind(props, 'hostPaths');
  const { invalid } = readDraft(backupSchedule, props.draft, {}, []);
  return (
    <LineRows
      {...field}
      error={invalid.has('hostPaths') ? t('form.invalid') : undefined}
      format={hostAndPath}
      columns={() => [
        { key: 'host', label: t('host.one'), choices: asChoices(hosts), isRequired: true },
        { key: 'path', label: fieldText('hostPath'), placeholder: '/srv/data', isRequired: true },
      ]}
    />
  );
}
