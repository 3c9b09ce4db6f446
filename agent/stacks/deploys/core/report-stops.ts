import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { dataStopReason } from '../../../workloads/apps/core/rollout/data-stop-reason.ts';
import { stopsAllReplicas } from '../../../workloads/apps/core/rollout/policy.ts';
import type { Draft } from './draft.ts';
import type { DraftedApp } from './plan-apps.ts';
import { type Fleet, whyNotBesideOld } from './plan-hosts.ts';

/**
 * Reports each running app that a deploy stops before its replacement starts. It is a warning if no replica serves meanwhile.
 * Also warns of each stopped app that the deploy starts.
 *
 * @param blocking the removed apps that hold something which another app needs
 */
export function reportStops(
  draft: Draft,
  { stack, fleet }: { readonly stack: string; readonly fleet: Fleet },
  apps: readonly DraftedApp[],
  blocking: readonly string[],
): void {
  const running = fleet.containers.filter((each) => each.stack === stack && each.phase === 'running');
  const stopped = fleet.containers.filter((each) => each.stack === stack && each.wanted === 'stopped');
  const outage = (name: string, reason: Message) => msg('stacks.stops-first', { name, reason });
  for (const name of blocking)
    if (running.some(({ app }) => app === name)) draft.report('warning', outage(name, msg('stacks.stop-for-other')));
  for (const drafted of apps) {
    const { app, deployment, version, definition, change } = drafted;
    const { name, at } = definition;
    const { rollout: policy, cluster } = deployment;
    const isStopped = stopped.some((each) => each.app === name && each.cluster === cluster);
    if (isStopped && !isJob(app) && (change === 'recreate' || (change === 'update' && policy !== undefined)))
      draft.report('warning', msg('stacks.starts-stopped', { name }), at);
    const containers = running.filter((each) => each.app === name);
    if (containers.length === 0 || change === 'unchanged' || isJob(app)) continue;
    if (change === 'recreate') draft.report('warning', outage(name, msg('stacks.stop-for-recreation')), at);
    if (policy === undefined) continue;
    const reason =
      dataStopReason({ ...drafted, containers, policy }, fleet.volumesOf(app, cluster, version)) ??
      (policy.stopFirst ? msg('stacks.stop-for-order') : whyNotBesideOld(draft, drafted, fleet, policy.open));
    if (reason === undefined) continue;
    const max = Math.min(policy.maxUnavailable ?? 1, policy.batch);
    if (max === 0) draft.report('warning', msg('apps.stop-first-not-allowed', { reason }), at);
    else if (stopsAllReplicas(policy)) draft.report('warning', outage(name, reason), at);
    else draft.report('note', msg('stacks.replicas-stop-first', { name, reason, max }), at);
  }
}
