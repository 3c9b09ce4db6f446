import { useState } from 'preact/hooks';
import type { AutoscalePolicy, Autoscaler } from '../../../../protocol/schemas/stacks/autoscale.ts';
import {
  type AutoscaleSetting,
  readAutoscale,
  writeAutoscale,
} from '../../../../protocol/stacks/autoscale-settings.ts';
import { call } from '../../../api/client.ts';
import { type Cells, scaleSchedule } from '../../../format/row-formats.ts';
import { lines } from '../../../format/rules.ts';
import { refresh } from '../../../store/resource.ts';
import { fieldText } from '../../../text/field-text.ts';
import { t } from '../../../text/text.ts';
import { ActionDialog } from '../../../ui/dialog.tsx';
import { FeatureLabel } from '../../../ui/feature-label.tsx';
import { TextField } from '../../../ui/text-field.tsx';
import { QuantityField, type Unit } from '../fields/quantity-field.tsx';
import { LineRows, type RowColumn } from '../fields/rows.tsx';
import { timeZones, weekdayChoices } from '../fields/schedule-field.tsx';

export type DeploymentName = Pick<Autoscaler, 'stack' | 'app' | 'cluster'>;

const settings = ['min', 'max', 'cpu', 'memory', 'rps', 'scaleUpWindow', 'scaleDownWindow'] as const;
const placeholders: Partial<Record<AutoscaleSetting, string>> = {
  min: '1',
  scaleUpWindow: '0s',
  scaleDownWindow: '5m',
};
const units: Partial<Record<AutoscaleSetting, Unit>> = {
  cpu: 'coresOrPercent',
  memory: 'sizeOrPercent',
  scaleUpWindow: 'duration',
  scaleDownWindow: 'duration',
};

const scheduleColumns = ({ days }: Cells): RowColumn[] => [
  {
    key: 'days',
    label: fieldText('day'),
    choices: [
      { value: '', label: fieldText('every.day') },
      ...weekdayChoices(),
      { value: 'cron', label: fieldText('every.custom') },
    ],
  },
  days === 'cron'
    ? { key: 'cron', label: t('cron.expression'), isRequired: true }
    : { key: 'time', label: fieldText('time'), isTime: true, isRequired: true },
  { key: 'duration', label: fieldText('duration'), unit: 'duration', placeholder: '12h', isRequired: true },
  { key: 'min', label: t('autoscale.min'), isRequired: true },
  { key: 'timezone', label: t('cron.timeZone'), placeholder: 'UTC', suggestions: timeZones },
];

/** Creates or edits the autoscaling policy of a deployment. */
export function AutoscaleDialog({
  params,
  policy: initial,
}: {
  readonly params: DeploymentName;
  readonly policy: AutoscalePolicy;
}) {
  const [form, setForm] = useState(() => {
    const written = writeAutoscale(initial);
    return { ...written, schedules: written.schedules.join('\n') };
  });
  const { policy, invalid } = readAutoscale({ ...form, schedules: lines(form.schedules) });
  const onSubmit = async (): Promise<void> => {
    await call('putAutoscaler', { params, body: policy });
    refresh('getApp');
  };
  const bind = (setting: AutoscaleSetting) => ({
    label: t(`autoscale.${setting}`),
    hint: setting === 'min' || setting === 'max' ? undefined : t(`autoscale.${setting}.hint`),
    error: invalid.includes(setting) ? t('form.invalid') : undefined,
    placeholder: placeholders[setting] ?? '',
    value: form[setting],
    onText: (text: string) => setForm({ ...form, [setting]: text }),
  });
  return (
    <ActionDialog
      title={t('autoscale.dialogTitle', { app: `${params.stack}/${params.app}`, cluster: params.cluster })}
      action={t('action.save')}
      canSubmit={invalid.length === 0 && form.max !== ''}
      onSubmit={onSubmit}
    >
      <FeatureLabel of="autoscaling" />
      <div class="form-grid">
        {settings.map((setting) =>
          units[setting] ? (
            <QuantityField key={setting} unit={units[setting]} {...bind(setting)} />
          ) : (
            <TextField key={setting} {...bind(setting)} />
          ),
        )}
        <LineRows {...bind('schedules')} format={scaleSchedule} columns={scheduleColumns} />
      </div>
    </ActionDialog>
  );
}
