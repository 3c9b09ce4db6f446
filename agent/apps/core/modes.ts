import { msg } from '../../../protocol/messages/message.ts';
import type { App, AppMode } from '../../../protocol/schemas/app.ts';
import type { Version } from '../../../protocol/schemas/version.ts';
import { type Refused, refuse } from '../../catalog/core/verdict.ts';

export const modeOf = (app: Pick<App, 'mode'>): AppMode => app.mode ?? 'replicated';

/**
 * Returns the app in the requested mode, or unchanged if the request names none. The mode can change only while the app is
 * not deployed. Jobs and cron jobs keep theirs, because their runs outlive any deployment.
 */
export function withMode(app: App, wanted: AppMode | undefined): { ok: true; app: App } | Refused {
  const mode = modeOf(app);
  if (wanted === undefined || wanted === mode) return { ok: true, app };
  if (app.deployments.length > 0 || mode === 'job' || mode === 'cron') {
    return refuse('conflict', msg('apps.mode-fixed', { group: app.group, app: app.name, mode, wanted }), [
      { pointer: '/mode', detail: msg('apps.field-mode-fixed', { mode }) },
    ]);
  }
  const { mode: _old, ...rest } = app;
  return { ok: true, app: wanted === 'replicated' ? rest : { ...rest, mode: wanted } };
}

/** Makes an app a job if it is not deployed yet and its version has the restart policy `never`. */
export const withImpliedMode = (app: App, { spec }: Pick<Version, 'spec'>): App =>
  spec.restart === 'never' && app.mode === undefined && app.deployments.length === 0 ? { ...app, mode: 'job' } : app;
