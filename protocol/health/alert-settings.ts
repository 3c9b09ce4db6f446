export const defaultThresholds = { crashes: 3, memoryPercent: 90, errorPercent: 5, minRequests: 20 } as const;
export const maxThresholds = { crashes: 20, memoryPercent: 100, errorPercent: 100, minRequests: 1_000_000 } as const;
export const alertSettings = ['down', 'crashes', 'memoryPercent', 'errorPercent', 'minRequests'] as const;
export type AlertSetting = (typeof alertSettings)[number];

/** Lists the values that a setting accepts, as in `1-20, off`. */
export const alertValuesOf = (name: AlertSetting): string =>
  name === 'down' ? 'off' : `1-${maxThresholds[name]}${name === 'minRequests' ? '' : ', off'}`;

/** Reads one setting as a user writes it in a flag, a Compose file or a form. Returns undefined if the value is invalid. */
export function readAlertSetting(name: AlertSetting, text: string) {
  if (text === 'off' || text === 'false') return name === 'minRequests' ? undefined : { [name]: 'off' };
  const digits = name.endsWith('Percent') ? text.replace(/%$/, '') : text;
  const isValid = name !== 'down' && /^[1-9]\d*$/.test(digits) && Number(digits) <= maxThresholds[name];
  return isValid ? { [name]: Number(digits) } : undefined;
}
