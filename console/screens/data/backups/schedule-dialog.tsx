import { useState } from 'preact/hooks';
import { DEFAULT_RETENTION, parseHostPath } from '../../../../protocol/backup-schedule.ts';
import type { BackupSchedule, BackupTarget } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { call } from '../../../api/client.ts';
import { hostAndPath } from '../../../format/row-formats.ts';
import { useHosts } from '../../../store/lists.ts';
import { refresh } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { offsiteText as text } from '../../../text/offsite-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';
import { asChoices } from '../../workloads/fields/common-rows.tsx';
import { LineRows } from '../../workloads/fields/rows.tsx';
import { ScheduleField, TimeZoneField } from '../../workloads/fields/schedule-field.tsx';

const rules = ['last', 'daily', 'weekly', 'monthly'] as const;

/** Sets when backups run, how long they are kept, and which host paths they include. */
export function ScheduleDialog({
  before,
  targets,
}: {
  readonly before: BackupSchedule | undefined;
  readonly targets: readonly BackupTarget[];
}) {
  const { last, daily, weekly, monthly } = before?.keep ?? DEFAULT_RETENTION;
  const [form, setForm] = useState({
    target: before?.target ?? targets[0]?.name ?? '',
    schedule: before?.schedule.expression ?? '0 3 * * *',
    timeZone: before?.schedule.timeZone ?? 'UTC',
    hostPaths: before?.hostPaths.map(({ host, path }) => `${host}:${path}`).join('\n') ?? '',
    last: String(last),
    daily: String(daily),
    weekly: String(weekly),
    monthly: String(monthly),
  });
  const field = (name: keyof typeof form) => ({
    label: text(name),
    value: form[name],
    onText: (value: string) => setForm({ ...form, [name]: value }),
  });
  const hosts = useHosts().value?.map(({ name }) => name) ?? [];
  const lines = form.hostPaths.split('\n').filter((line) => line.trim() !== '');
  const hostPaths = lines.flatMap((line) => parseHostPath(line) ?? []);
  const submit = async () => {
    const schedule = { expression: form.schedule, timeZone: form.timeZone.trim() || undefined };
    const keep = {
      last: Number(form.last),
      daily: Number(form.daily),
      weekly: Number(form.weekly),
      monthly: Number(form.monthly),
    };
    await call('putBackupSchedule', { body: { target: form.target, schedule, keep, hostPaths } });
    refresh('getBackupSchedule');
  };
  const isValid = hostPaths.length === lines.length;
  const canSubmit = isValid && rules.every((rule) => /^\d+$/.test(form[rule]));
  return (
    <ActionDialog title={text('setSchedule')} action={t('action.save')} canSubmit={canSubmit} onSubmit={submit}>
      <ChoiceField
        label={text('target')}
        value={form.target}
        choices={targets.map(({ name }) => ({ value: name, label: name }))}
        onChoice={field('target').onText}
      />
      <div class="form-grid">
        <ScheduleField {...field('schedule')} />
        <TimeZoneField {...field('timeZone')} />
      </div>
      <div class="form-grid">
        {rules.map((rule) => (
          <TextField key={rule} {...field(rule)} />
        ))}
      </div>
      <LineRows
        {...field('hostPaths')}
        error={isValid ? undefined : t('form.invalid')}
        format={hostAndPath}
        columns={() => [
          { key: 'host', label: t('host.one'), choices: asChoices(hosts), isRequired: true },
          { key: 'path', label: fieldText('hostPath'), placeholder: '/srv/data', isRequired: true },
        ]}
      />
    </ActionDialog>
  );
}
