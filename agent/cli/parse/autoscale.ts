import type { AutoscalePolicy } from '../../../protocol/schemas/stacks/autoscale.ts';
import {
  type AutoscaleSetting,
  autoscaleExamples,
  readAutoscale,
} from '../../../protocol/stacks/autoscale-settings.ts';
import { usageError } from '../cli-error.ts';

/**
 * Parses the settings of an autoscaling policy. The server checks their ranges.
 *
 * @param nameOf returns the flag or field by which the user gave a setting
 */
export function parseAutoscale(settings: object, nameOf: (setting: AutoscaleSetting) => string): AutoscalePolicy {
  const { policy, invalid } = readAutoscale({ ...settings });
  const [setting] = invalid;
  if (setting !== undefined)
    throw usageError(`${nameOf(setting)}: invalid value; expected a value such as ${autoscaleExamples[setting]}`);
  if (!('max' in policy)) throw usageError(`${nameOf('max')} is required`);
  return policy;
}

/** Parses the `autoscale` field of a spec file. `null` removes the policy. */
export function autoscaleOfSpec(value: unknown, file: string): AutoscalePolicy | null {
  if (value === null) return null;
  if (typeof value !== 'object' || Array.isArray(value))
    throw usageError(`${file}: autoscale must be a mapping with fields such as 'max: 10'`);
  return parseAutoscale(value, (setting) => `${file}: autoscale.${setting}`);
}
