import { msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';

/** Returns the app with its idle time replaced, removed by 0, or kept. The `sleep` module acts on it. */
export function withSleepAfter(app: App, sleepAfterMs: number | undefined): App {
  const { sleepAfterMs: _old, ...rest } = app;
  return sleepAfterMs === undefined ? app : { ...rest, ...(sleepAfterMs > 0 && { sleepAfterMs }) };
}

/** Refuses an idle time for an app that is not replicated. */
export function refuseSleep({ stack, name, mode = 'replicated' }: App, sleepAfterMs = 0): Refused | undefined {
  if (sleepAfterMs === 0 || mode === 'replicated') return undefined;
  const detail = msg('sleep.wrong-mode', { app: `${stack}/${name}`, mode });
  return refuse('conflict', detail, [{ pointer: '/sleepAfterMs', detail }]);
}
