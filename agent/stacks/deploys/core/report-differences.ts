import { countFinished } from '../../../../protocol/ended-replicas.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Draft } from './draft.ts';
import type { DraftedApp } from './plan-apps.ts';

/** Notes where a deploy differs from `docker compose up`. What applies to every app is said only when one is new. */
export function reportDifferences(draft: Draft, apps: readonly DraftedApp[]): void {
  const fromCompose = apps.filter(({ definition }) => definition.spec.compose);
  if (fromCompose.some(({ change }) => change === 'create')) draft.report('note', msg('stacks.differences'));
  for (const { app, definition } of fromCompose.filter(({ change }) => change === 'unchanged')) {
    const names = { stack: app.stack, name: app.name };
    if (app.mode === 'job') draft.report('note', msg('stacks.job-not-repeated', names), definition.at);
    else if (countFinished(app) > 0) draft.report('note', msg('stacks.finished-not-repeated', names), definition.at);
  }
}
