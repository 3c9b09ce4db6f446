import type { HostId } from '../../../protocol/ids.ts';
import type { RebootPlan } from '../../../protocol/schemas/fleet/reboot.ts';
import { isAsleep } from '../../../protocol/stacks/sleep.ts';
import { createPacer } from '../../foundation/lib/pacer.ts';
import { Bids, hasFixedPort } from './core/bids.ts';
import type { LiveHost, Replica, Workload } from './core/state.ts';
import type { WhatIfDeps } from './deps.ts';
import { readHosts } from './read-hosts.ts';
import { readWorkloads } from './read-workloads.ts';

/** Returns the replicas that have a host. For an app that sleeps, it is the only host on which the app can wake. */
function placedOf(workload: Workload, hosts: readonly LiveHost[], bids: Bids): Replica[] {
  const { app, replicas } = workload;
  if (!isAsleep(app)) return replicas.filter(({ hostId }) => hostId !== undefined);
  const [only, other] = hosts.filter((host) => bids.of(workload, host).slots > 0);
  return replicas.map((replica) => ({ ...replica, hostId: replica.volumeHost ?? (other ? undefined : only?.id) }));
}

/** Predicts which apps have no ready replica for a while if each of these hosts is drained and rebooted in turn. */
export async function rebootOutages(
  deps: WhatIfDeps,
  hostIds: readonly HostId[],
  movesVolumes: boolean,
): Promise<RebootPlan['outages']> {
  const pace = createPacer(deps.clock);
  const workloads = (await readWorkloads(deps, pace)).filter(({ isIdle, app }) => !isIdle || isAsleep(app));
  const hosts = await readHosts(
    deps,
    workloads.some(({ requirement }) => hasFixedPort(requirement)),
    pace,
  );
  const bids = new Bids();
  const outages: RebootPlan['outages'] = [];
  for (const [app, own] of Map.groupBy(workloads, ({ key }) => key)) {
    await pace();
    const placed = own.flatMap((workload) => placedOf(workload, hosts, bids));
    const ready = placed.filter(({ isReady }) => isReady);
    // An app that is still starting will be ready by the time its host is drained.
    const serving = ready.length > 0 ? ready : placed;
    const [hostId, other] = new Set(serving.map((replica) => replica.hostId));
    if (hostId === undefined || other !== undefined || !hostIds.includes(hostId)) continue;
    const canMove = own.some(
      (workload) =>
        workload.app.mode !== 'global' && hosts.some((host) => host.id !== hostId && bids.of(workload, host).slots > 0),
    );
    const hostName = deps.view.nameOf(hostId);
    if (!movesVolumes && serving.every(({ volumeHost }) => volumeHost === hostId))
      outages.push({ app, hostName, cause: 'volume' });
    else if (!canMove) outages.push({ app, hostName, cause: 'no-host' });
    else if (own.every(({ isSingleWriter }) => isSingleWriter)) outages.push({ app, hostName, cause: 'move' });
  }
  return outages;
}
