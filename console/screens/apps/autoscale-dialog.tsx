import { useState } from 'preact/hooks';
import {
  type AutoscaleSetting,
  autoscaleExamples,
  readAutoscale,
  writeAutoscale,
} from '../../../protocol/autoscale-settings.ts';
import type { AutoscalePolicy, Autoscaler } from '../../../protocol/schemas/autoscale.ts';
import { call } from '../../api/client.ts';
import { lines } from '../../format/rules.ts';
import { refresh } from '../../store/resource.ts';
import { t } from '../../text/text.ts';
import { ActionDialog } from '../../ui/dialog.tsx';
import { TextField } from '../../ui/text-field.tsx';

export type DeploymentName = Pick<Autoscaler, 'group' | 'app' | 'cluster'>;

const placeholders: Readonly<Record<AutoscaleSetting, string>> = {
  min: '1',
  max: '',
  cpu: '',
  memory: '',
  rps: '',
  scaleUpWindow: '0s',
  scaleDownWindow: '5m',
  schedules: autoscaleExamples.schedules,
};
const settings = Object.keys(placeholders) as AutoscaleSetting[];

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
  return (
    <ActionDialog
      title={t('autoscale.dialogTitle', { app: `${params.group}/${params.app}`, cluster: params.cluster })}
      action={t('action.save')}
      canSubmit={invalid.length === 0 && form.max !== ''}
      onSubmit={onSubmit}
    >
      <div class="form-grid">
        {settings.map((setting) => (
          <TextField
            key={setting}
            label={t(`autoscale.${setting}`)}
            hint={setting === 'min' || setting === 'max' ? undefined : t(`autoscale.${setting}.hint`)}
            error={invalid.includes(setting) ? t('form.invalid') : undefined}
            placeholder={placeholders[setting]}
            rows={setting === 'schedules' ? 2 : 1}
            isWide={setting === 'schedules'}
            value={form[setting]}
            onText={(text) => setForm({ ...form, [setting]: text })}
          />
        ))}
      </div>
    </ActionDialog>
  );
}
