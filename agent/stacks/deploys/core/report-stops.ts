import { HOLD_MS } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import { liveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { dataStopReason } from '../../../workloads/apps/core/rollout/data-stop-reason.ts';
import { stopsAllReplicas } from '../../../workloads/apps/core/rollout/policy.ts';
import type { Draft } from './draft.ts';
import { capacityOf, type Fleet, take } from './host-capacity.ts';
import type { DraftedApp } from './plan-apps.ts';
import { replicaGroupsOf } from './replica-groups.ts';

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
  const containersOf = (name: string) => fleet.containers.filter((each) => each.stack === stack && each.app === name);
  for (const name of blocking)
    if (containersOf(name).some(isRunning)) draft.report('warning', outage(name, msg('stacks.stop-for-other')));
  for (const drafted of apps) {
    if (drafted.change === 'unchanged' || isJob(drafted.app)) continue;
    const containers = containersOf(drafted.definition.name);
    reportStart(draft, drafted, containers);
    const running = containers.filter(isRunning);
    if (running.length > 0) reportStop(draft, drafted, fleet, running);
  }
}

/** Says in which order a deploy replaces the peers of each group. The controllers of the apps keep that order. */
export function reportPeerTurns(
  draft: Draft,
  { stack, fleet }: { readonly stack: string; readonly fleet: Fleet },
  drafted: readonly DraftedApp[],
  peerGroups: readonly (readonly string[])[],
): void {
  const isUp = (name: string) =>
    fleet.containers.some((each) => each.stack === stack && each.app === name && each.ready && isReachable(each));
  const replaced = drafted
    .filter(({ change, deployment }) =>
      change === 'update' ? deployment.rollout !== undefined : change !== 'unchanged',
    )
    .map(({ app }) => app.name);
  for (const peers of peerGroups) {
    const { up: apps = [], down: names = [] } = Object.groupBy(
      peers.filter((name) => replaced.includes(name)),
      (name) => (isUp(name) ? 'up' : 'down'),
    );
    if (apps.length > 0 && names.length > 0) draft.report('note', msg('stacks.peers-first', { names, apps }));
    if (apps.length > 1) draft.report('note', msg('stacks.peers-in-turn', { apps }));
  }
}

const isRunning = ({ phase }: Container): boolean => phase === 'running';

const outage = (name: string, reason: Message): Message => msg('stacks.stops-first', { name, reason });

/** Warns if the deploy replaces a container that a user has stopped, because the new one runs. */
function reportStart(
  draft: Draft,
  { deployment, definition, change }: DraftedApp,
  containers: readonly Container[],
): void {
  const isStopped = containers.some(({ wanted, cluster }) => wanted === 'stopped' && cluster === deployment.cluster);
  const isReplaced = change === 'recreate' || (change === 'update' && deployment.rollout !== undefined);
  if (isStopped && isReplaced)
    draft.report('warning', msg('stacks.starts-stopped', { name: definition.name }), definition.at);
}

/** Reports why the running containers of a changed app stop before their replacements start, if they do. */
function reportStop(draft: Draft, drafted: DraftedApp, fleet: Fleet, containers: readonly Container[]): void {
  const { app, deployment, version, definition, change } = drafted;
  const { name, at } = definition;
  const { rollout: policy, cluster } = deployment;
  if (change === 'recreate') draft.report('warning', outage(name, msg('stacks.stop-for-recreation')), at);
  if (policy === undefined) return;
  const reason =
    dataStopReason({ ...drafted, containers, policy }, fleet.volumesOf(app, cluster, version)) ??
    (policy.stopFirst ? msg('stacks.stop-for-order') : whyNotBesideOld(draft, drafted, fleet, policy.open));
  if (reason === undefined) return;
  const max = Math.min(policy.maxUnavailable ?? 1, policy.batch);
  if (max === 0) draft.report('warning', msg('apps.stop-first-not-allowed', { reason }), at);
  else if (stopsAllReplicas(policy)) reportGap(draft, drafted, reason);
  else draft.report('note', msg('stacks.replicas-stop-first', { name, reason, max }), at);
}

/** Reports that no replica serves during a rollout, and what that means for the app's visitors. */
function reportGap(draft: Draft, { app, definition: { name, at } }: DraftedApp, reason: Message): void {
  draft.report('warning', outage(name, reason), at);
  if (!liveRoutes(draft.before, app.stack, name).some(({ protocol }) => protocol === 'http')) return;
  const code = reason.code === 'apps.stop-first-volumes' ? 'stacks.requests-wait-for-volume' : 'stacks.requests-wait';
  draft.report('note', msg(code, { name, seconds: HOLD_MS / 1_000 }), at);
}

/** Returns the host port or the limit per host for which `count` replacements cannot start while the old containers run. */
function whyNotBesideOld(draft: Draft, drafted: DraftedApp, fleet: Fleet, count: number): Message | undefined {
  const { app, deployment, deploy } = drafted;
  const replica = replicaGroupsOf(draft, [drafted], fleet.volumesOf).flat().slice(0, 1);
  const byHost = Map.groupBy(fleet.containers, ({ hostId }) => hostId);
  // A single replica stops first instead of leaving the host that its related apps call for.
  const keepsHost = deployment.replicas === 1 && deployment.rollout?.maxUnavailable !== 0 && deploy.plannedHostId;
  const reasons: Message[] = [];
  let fitting = 0;
  for (const host of fleet.hosts.filter(({ id }) => !keepsHost || id === deploy.plannedHostId)) {
    const containers = byHost.get(host.id) ?? [];
    const old = containers.flatMap((each) => (each.appUid === app.uid ? each.app : []));
    const result = take({ ...capacityOf(host, containers), apps: old }, replica);
    if (!('reason' in result)) fitting += 1;
    else if (old.length > 0) reasons.push(result.reason);
  }
  if (fitting >= count) return undefined;
  return reasons.find(({ code }) => code === 'stacks.no-port' || code === 'stacks.max-per-host');
}
