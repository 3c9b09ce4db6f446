import type { HostId } from '../../../../../protocol/ids.ts';
import { copyDetail } from '../../../../../protocol/messages/message.ts';
import type { Refusal, SkippedHost } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import { compareText, sortedByKey } from '../../../../foundation/lib/core/order.ts';
import { isRolling, rescale } from '../rollout/rollout.ts';

/** Only this many skipped hosts are stored with a reason in words, so that the app's record stays small. */
export const SKIPPED_DETAILS_MAX = 16;

/** A member, and whether it can run the deployed version of a global app. */
export interface HostFit {
  readonly hostId: HostId;
  /** False while the host or its Docker engine is unreachable. Its labels may then be incomplete. */
  readonly isUp: boolean;
  /** Why its labels rule it out. */
  readonly unsuitable: Refusal | undefined;
  /** Why it takes no new containers, such as a cordon. */
  readonly closed: Refusal | undefined;
}

/** The hosts of a global deployment. */
export interface Roster {
  /** The deployment with its `replicas`, `homes` and `skipped` brought up to date. */
  readonly deployment: Deployment;
  /** The host of each desired replica, by replica number. */
  readonly hosts: ReadonlyMap<number, HostId>;
  /** The containers of those replicas. The planner sees no others. */
  readonly containers: readonly PlacedContainer[];
  /** The containers to remove. Those on cordoned, skipped or lost hosts are in neither list, so they are left alone. */
  readonly strays: readonly PlacedContainer[];
  /** Why the other hosts get no replica. */
  readonly refusals: readonly Refusal[];
}

/**
 * Works out which hosts should run a global app. Each host keeps its replica number for as long as it is a member, so it finds its
 * volumes again. Hosts that are lost, cordoned or skipped are left out, so that they cannot hold up the others.
 */
export function rosterOf(before: Deployment, fits: readonly HostFit[], all: readonly PlacedContainer[]): Roster {
  const onHost = Map.groupBy(all, ({ hostId }) => hostId);
  const eligible = fits.filter(({ isUp, unsuitable }) => isUp && unsuitable === undefined);
  const known = new Map(before.skipped?.map((entry) => [entry.hostId, entry]));
  const skipped = eligible.flatMap(({ hostId, closed }): SkippedHost[] => {
    if (closed !== undefined) return onHost.has(hostId) ? [skippedHost(closed, before.version)] : [];
    const entry = known.get(hostId);
    return entry?.version === before.version && !isClosed(entry) ? [entry] : [];
  });
  const skippedIds = new Set(skipped.map(({ hostId }) => hostId));
  const open = eligible.filter(({ closed }) => closed === undefined).map(({ hostId }) => hostId);
  const homes = assignNumbers(before, new Set(fits.map(({ hostId }) => hostId)), open);
  // If a host has several numbers, from a time when the app was replicated, the lowest one wins.
  const numbers = new Map([...homes].sort(([a], [b]) => b - a).map(([replica, hostId]) => [hostId, replica]));
  const active = new Set(open.filter((hostId) => !skippedIds.has(hostId)));
  const hosts = new Map([...numbers].filter(([id]) => active.has(id)).map(([id, replica]) => [replica, id]));
  // Until a rollout ends, hosts that only the old version suits keep it, because the rollout may revert.
  const ruledOut = fits.filter(({ isUp, unsuitable }) => isUp && unsuitable !== undefined && !isRolling(before));
  const ruledOutIds = new Set(ruledOut.map(({ hostId }) => hostId));
  const isDesired = (c: PlacedContainer): boolean => hosts.get(c.replica) === c.hostId;
  const isStray = (c: PlacedContainer): boolean => isGone(c) || active.has(c.hostId) || ruledOutIds.has(c.hostId);
  const resized = isRolling(before) && before.replicas !== hosts.size ? rescale(before, hosts.size) : before;
  return {
    deployment: withSkipped(
      { ...resized, replicas: hosts.size, homes: sortedByKey(Object.fromEntries(homes)) },
      skipped,
    ),
    hosts,
    containers: all.filter(isDesired),
    strays: all.filter((c) => !isDesired(c) && isReachable(c) && c.phase !== 'removing' && isStray(c)),
    refusals: fits.flatMap(({ isUp, unsuitable, closed }) => (isUp ? (unsuitable ?? closed) : closed) ?? []),
  };
}

/** Gives the lowest free replica numbers to the hosts that have none, and frees those of hosts that are no longer members. */
function assignNumbers({ homes = {} }: Deployment, members: ReadonlySet<HostId>, wanted: readonly HostId[]) {
  const kept = Object.entries(homes).filter(([, hostId]) => members.has(hostId));
  const assigned = new Map(kept.map(([replica, hostId]) => [Number(replica), hostId]));
  const numbered = new Set(assigned.values());
  let next = 0;
  for (const hostId of wanted.filter((each) => !numbered.has(each))) {
    while (assigned.has(next)) next++;
    assigned.set(next, hostId);
  }
  return assigned;
}

/** Checks whether a host is skipped because of its state. The entry then goes away with that state, and needs no retry. */
export const isClosed = ({ rule }: SkippedHost): boolean => rule === 'cordoned' || rule === 'draining';

export function skippedHost(refusal: Refusal, version: number): SkippedHost {
  const { hostId, hostName, rule } = refusal;
  return { hostId, hostName, version, rule, ...copyDetail(refusal) };
}

/** Replaces a deployment's list of skipped hosts. Of two entries for one host, the later one is kept. */
export function withSkipped({ skipped: _old, ...deployment }: Deployment, entries: readonly SkippedHost[]): Deployment {
  const skipped = [...new Map(entries.map((entry) => [entry.hostId, entry])).values()]
    .sort((a, b) => compareText(a.hostName, b.hostName))
    .map((entry, index) => {
      const { detail: _text, codedDetail: _coded, ...short } = entry;
      return index < SKIPPED_DETAILS_MAX ? entry : short;
    });
  return skipped.length === 0 ? deployment : { ...deployment, skipped };
}
