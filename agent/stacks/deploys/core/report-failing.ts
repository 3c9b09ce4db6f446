import { isCrashLooping } from '../../../../protocol/crash-loop.ts';
import { endedOf } from '../../../../protocol/ended-replicas.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import { isJob } from '../../../../protocol/run-state.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { Draft } from './draft.ts';
import { firstStartOf } from './first-starts.ts';
import type { DraftedApp } from './plan-apps.ts';
import type { Fleet } from './plan-hosts.ts';

/** Warns of the unchanged apps that do not work, because a deploy succeeds without waiting for them. */
export function reportFailing(draft: Draft, apps: readonly DraftedApp[], { containers, nowMs }: Fleet): void {
  const byApp = Map.groupBy(containers, ({ appUid }) => appUid);
  for (const { app, deployment, definition, change } of apps) {
    if (change !== 'unchanged' || isJob(app)) continue;
    const own = byApp.get(app.uid) ?? [];
    if (firstStartOf(draft.before, app.stack, app.name, own) !== undefined) continue;
    const [reason] = own.flatMap((container) => failureOf(container, nowMs) ?? []);
    if (endedOf(deployment).failed.length > 0) draft.report('warning', msg('stacks.started-again'), definition.at);
    else if (reason)
      draft.report('warning', msg('stacks.still-failing', { app: `${app.stack}/${app.name}`, reason }), definition.at);
  }
}

function failureOf(container: Container, nowMs: number): Message | undefined {
  const { phase, health, reason, lastCrash } = container;
  if (reason && (health === 'unhealthy' || phase === 'backoff')) return fromDetail(reason);
  return lastCrash && isCrashLooping(container, nowMs) ? fromDetail(lastCrash) : undefined;
}
