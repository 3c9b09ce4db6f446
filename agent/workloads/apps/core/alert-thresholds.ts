import type { AlertThresholds } from '../../../../protocol/schemas/health/alert.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';

/** Replaces an app's alert thresholds, if any are given. */
export function withAlerts(app: App, alerts: AlertThresholds | undefined): App {
  if (alerts === undefined) return app;
  const { alerts: _old, ...rest } = app;
  return Object.keys(alerts).length === 0 ? rest : { ...rest, alerts };
}
