import { countFinished } from '../../../../protocol/ended-replicas.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Draft } from './draft.ts';
import type { DraftedService } from './plan-services.ts';

/** Notes where a deploy differs from `docker compose up`. What applies to every service is said only when one is new. */
export function reportDifferences(draft: Draft, services: readonly DraftedService[]): void {
  const fromCompose = services.filter(({ service }) => service.spec.compose);
  if (fromCompose.some(({ change }) => change === 'create')) draft.report('note', msg('stacks.differences'));
  for (const { app, service } of fromCompose.filter(({ change }) => change === 'unchanged')) {
    const names = { stack: app.stack, name: app.name };
    if (app.mode === 'job') draft.report('note', msg('stacks.job-not-repeated', names), service.at);
    else if (countFinished(app) > 0) draft.report('note', msg('stacks.finished-not-repeated', names), service.at);
  }
}
