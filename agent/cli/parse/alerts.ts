import { alertSettings, alertValuesOf, readAlertSetting } from '../../../protocol/alert-settings.ts';
import type { AlertThresholds } from '../../../protocol/schemas/health/alert.ts';
import { usageError } from '../cli-error.ts';

/** Applies one `NAME=VALUE` of `--alert`. The value `default` removes the setting. */
export function applyAlertFlag(before: AlertThresholds, text: string): AlertThresholds {
  const name = alertSettings.find((each) => text.startsWith(`${each}=`));
  if (name === undefined) throw usageError(`expected NAME=VALUE, where NAME is one of: ${alertSettings.join(', ')}`);
  const value = text.slice(name.length + 1);
  const { [name]: _old, ...rest } = before;
  const setting = value === 'default' ? {} : readAlertSetting(name, value);
  if (setting === undefined) throw usageError(`${name} must be one of: ${alertValuesOf(name)}, default`);
  return { ...rest, ...setting };
}

export const formatThresholds = (alerts: AlertThresholds): string =>
  Object.entries(alerts)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');
