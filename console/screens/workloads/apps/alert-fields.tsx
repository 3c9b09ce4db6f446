import {
  type AlertSetting,
  alertSettings,
  alertValuesOf,
  defaultThresholds,
  readAlertSetting,
} from '../../../../protocol/health/alert-settings.ts';
import type { AlertThresholds } from '../../../../protocol/schemas/health/alert.ts';
import { alertText } from '../../../text/alert-text.ts';
import { t } from '../../../text/text.ts';
import { ChoiceField, TextField } from '../../../ui/text-field.tsx';

/** An empty text stands for the default. */
export type AlertForm = Readonly<Partial<Record<AlertSetting, string | number>>>;

const read = (form: AlertForm, name: AlertSetting) => {
  const text = String(form[name] ?? '').trim();
  return text === '' ? {} : readAlertSetting(name, text);
};

/** Returns undefined while a field is invalid. */
export function thresholdsOf(form: AlertForm): AlertThresholds | undefined {
  const parts = alertSettings.map((name) => read(form, name));
  return parts.includes(undefined) ? undefined : Object.assign({}, ...parts);
}

/** The alert thresholds in an app's settings. */
export function AlertFields({
  form,
  onChange,
}: {
  readonly form: AlertForm;
  readonly onChange: (form: AlertForm) => void;
}) {
  return (
    <>
      {alertSettings.map((name) =>
        name === 'down' ? (
          <ChoiceField
            key={name}
            label={alertText(name)}
            value={String(form.down ?? '')}
            choices={[
              { value: '', label: alertText('on') },
              { value: 'off', label: alertText('off') },
            ]}
            onChoice={(down) => onChange({ ...form, down })}
          />
        ) : (
          <TextField
            key={name}
            label={alertText(name)}
            hint={alertValuesOf(name)}
            placeholder={String(defaultThresholds[name])}
            error={read(form, name) === undefined ? t('form.invalid') : undefined}
            value={String(form[name] ?? '')}
            onText={(text) => onChange({ ...form, [name]: text })}
          />
        ),
      )}
    </>
  );
}
