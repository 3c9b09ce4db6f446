import { type AlertSetting, defaultThresholds } from '../../../../../protocol/health/alert-settings.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';

const settingsByKind: Readonly<Record<string, AlertSetting>> = {
  'app.down': 'down',
  'app.unknown': 'down',
  'app.crash-loop': 'crashes',
  'app.out-of-memory': 'memoryPercent',
  'app.memory': 'memoryPercent',
  'app.degraded': 'down',
  'route.failing': 'errorPercent',
  'route.errors': 'errorPercent',
};

/** Returns a threshold of an app. One that is turned off is infinite. */
export function thresholdOf(app: Pick<App, 'alerts'> | undefined, name: keyof typeof defaultThresholds): number {
  const value = app?.alerts?.[name] ?? defaultThresholds[name];
  return value === 'off' ? Number.POSITIVE_INFINITY : value;
}

export function isTurnedOff({ alerts }: Pick<App, 'alerts'>, kind: string): boolean {
  const setting = settingsByKind[kind];
  return setting !== undefined && alerts?.[setting] === 'off';
}
