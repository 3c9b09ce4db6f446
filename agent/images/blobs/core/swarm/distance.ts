import type { HostId } from '../../../../../protocol/ids.ts';
import { PieceSet } from '../pieces.ts';
import { difference } from './choose.ts';
import { peerLimits } from './limits.ts';
import type { Blob, PeerState } from './peer-state.ts';
import { isIgnored } from './penalties.ts';

/** The cost of the path to a peer. Pieces come from the nearest peers that have them. */
export const Distance = { sameZone: 0, otherZone: 1, relayed: 2 } as const;

/**
 * Checks whether a peer that is nearer than `peer` has each of the pieces, or is downloading it.
 *
 * @param source the host that first sent the pieces. A seeder's upload bandwidth limits the whole swarm, so only a relay is worse than a repeat from it.
 */
export function isNearerAvailable(
  state: PeerState,
  blob: Blob,
  peer: HostId,
  pieces: readonly number[],
  source?: HostId,
): boolean {
  const distance = state.distanceOf(peer);
  if (distance <= blob.acceptedDistance) return false;
  const spared = distance === Distance.relayed ? undefined : source;
  const nearer = [...blob.neighbours.values()].filter(
    ({ hostId }) => hostId !== spared && state.distanceOf(hostId) < distance && !isIgnored(state, blob, hostId),
  );
  return pieces.every((piece) => nearer.some(({ have, getting }) => have.has(piece) || getting.has(piece)));
}

/** Checks whether a hello to a peer should wait, because nearer peers have all missing pieces or have not replied yet. */
export function isHeldBack(state: PeerState, blob: Blob, peer: HostId): boolean {
  const distance = state.distanceOf(peer);
  if (distance <= blob.acceptedDistance) return false;
  const isAwaited = ([other, atMs]: [HostId, number]) =>
    state.distanceOf(other) < distance && state.nowMs - atMs < peerLimits.nearerHelloMs;
  if ([...blob.pendingHellos].some(isAwaited)) return true;
  return isNearerAvailable(state, blob, peer, difference(PieceSet.full(blob.have.count), [blob.have]));
}
