import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { rank } from '../../../foundation/mesh/core/rendezvous.ts';

/** Returns the rendezvous hashing key of a blob, which determines both its holders and its tracker. */
export const rendezvousKey = (digest: Digest): string => `blobs/${digest}`;

/**
 * Returns the members that should store the replicas of a blob. Members are taken in rendezvous hash order, preferring zones
 * that have no replica yet. Few blobs move when a member joins or leaves.
 */
export function holdersOf(
  digest: Digest,
  members: readonly { readonly hostId: HostId; readonly zone: string }[],
  copies: number,
): readonly HostId[] {
  const zones = new Map(members.map(({ hostId, zone }) => [hostId, zone]));
  const rest = [...rank(rendezvousKey(digest), zones.keys(), zones.size)];
  const chosen: HostId[] = [];
  const zonesTaken = new Set<string | undefined>();
  while (chosen.length < copies && rest.length > 0) {
    const elsewhere = rest.findIndex((hostId) => !zonesTaken.has(zones.get(hostId)));
    for (const hostId of rest.splice(Math.max(0, elsewhere), 1)) {
      chosen.push(hostId);
      zonesTaken.add(zones.get(hostId));
    }
  }
  return chosen;
}

/**
 * Whether a host may release its replica because enough others remain. Replicas on the `wanted` hosts are kept first, and then
 * others in rendezvous hash order. All hosts compute the same order, so they never release too many.
 */
export function isSurplus(
  digest: Digest,
  hostId: HostId,
  wanted: readonly HostId[],
  pinnedHosts: readonly HostId[],
): boolean {
  const others = pinnedHosts.filter((hostId) => !wanted.includes(hostId));
  const staying = [
    ...wanted.filter((one) => pinnedHosts.includes(one)),
    ...rank(rendezvousKey(digest), others, others.length),
  ].slice(0, wanted.length);
  return wanted.length > 0 && staying.length === wanted.length && !staying.includes(hostId);
}
