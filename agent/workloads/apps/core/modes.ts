import { msg } from '../../../../protocol/messages/message.ts';
import type { App, AppMode } from '../../../../protocol/schemas/workloads/app.ts';
import type { RolloutPolicy } from '../../../../protocol/schemas/workloads/rollout.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';

export const modeOf = (app: Pick<App, 'mode'>): AppMode => app.mode ?? 'replicated';

/**
 * Returns the app in the requested mode, or unchanged if the request names none. The mode can change only while the app is
 * not deployed. Jobs and cron jobs keep theirs, because their runs outlive any deployment.
 */
export function withMode(app: App, wanted: AppMode | undefined): { ok: true; app: App } | Refused {
  const mode = modeOf(app);
  if (wanted === undefined || wanted === mode) return { ok: true, app };
  if (app.deployments.length > 0 || mode === 'job' || mode === 'cron') {
    return refuse('conflict', msg('apps.mode-fixed', { stack: app.stack, app: app.name, mode, wanted }), [
      { pointer: '/mode', detail: msg('apps.field-mode-fixed', { mode }) },
    ]);
  }
  const { mode: _old, ...rest } = app;
  return { ok: true, app: wanted === 'replicated' ? rest : { ...rest, mode: wanted } };
}

/** Makes an app a job if it is not deployed yet and its version has the restart policy `never`. */
export const withImpliedMode = (app: App, { spec }: Pick<Version, 'spec'>): App =>
  spec.restart === 'never' && app.mode === undefined && app.deployments.length === 0 ? { ...app, mode: 'job' } : app;

/** Refuses a replica count for a global app. */
export function refuseCount({ mode, stack, name }: App, replicas: number | undefined): Refused | undefined {
  if (mode !== 'global' || replicas === undefined) return undefined;
  return refuse('invalid-request', msg('apps.global-has-no-count', { stack, app: name }), [
    { pointer: '/replicas', detail: msg('apps.field-global-has-no-count') },
  ]);
}

/**
 * Combines an app's rollout policy with that of a request. By default a global app is replaced on one host at a time, and its old
 * container stops first, so that no host runs two.
 */
export function rolloutPolicyOf({ mode, rollout }: App, requested: RolloutPolicy = {}): RolloutPolicy {
  const policy = { ...rollout, ...requested };
  if (mode !== 'global') return policy;
  const { batch, maxSurge = 0, maxUnavailable, strategy } = policy;
  if (maxSurge > 0 || maxUnavailable === 0 || strategy === 'blue-green') return { batch: maxSurge || 1, ...policy };
  return { batch: maxUnavailable ?? 1, maxUnavailable: batch ?? 1, maxSurge: 0, ...policy };
}
