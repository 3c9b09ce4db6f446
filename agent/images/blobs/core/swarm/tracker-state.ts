import type { Digest } from '../../../../../protocol/digest.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { PieceSet, pieceCountOf } from '../pieces.ts';
import type { OriginFailure } from './events.ts';
import { REJOIN_MS } from './limits.ts';

/** A host that wants a blob. Times are in tick time. */
export interface Participant {
  readonly hostId: HostId;
  readonly zone: string;
  /** The upstream repository. It is undefined for a seeder that only fetches the blob for other hosts. */
  readonly origin: string | undefined;
  have: PieceSet;
  seenAtMs: number;
  /** How many times it was returned as a peer to other hosts. */
  named: number;
}

/** An upstream fetch in progress. */
interface Lease {
  readonly origin: string;
  /** The fetch started because the swarm was stuck, so the pieces that members report are not trusted. */
  readonly isStuckRetry: boolean;
  /** The pieces that have not arrived yet. */
  readonly open: Set<number>;
}

/** The members that are currently downloading one blob. */
export interface Swarm {
  readonly digest: Digest;
  readonly sizeBytes: number;
  readonly startedAtMs: number;
  readonly participants: Map<HostId, Participant>;
  /** The hosts that were given the seeder as a peer. */
  readonly seederNeighbours: Set<HostId>;
  /** When a participant last joined or rejoined this blob's swarm. */
  joinedAtMs: number;
  /** The rejoin interval. It never shrinks, because some participants are still using the longer one. */
  rejoinMs: number;
  /** Another member that is responsible for the upstream fetch instead of this host. */
  inCharge: HostId | undefined;
  lease: Lease | undefined;
  /** The number of finished upstream fetches, which determines the backoff. */
  attempts: number;
  notBeforeMs: number;
  /** Since when some pieces have been available on no host. */
  missingSinceMs: number | undefined;
  progressAtMs: number;
  failure: { readonly failure: OriginFailure; readonly untilMs: number } | undefined;
}

export interface Held {
  /** The holder's zone. */
  readonly zone: string;
  readonly sizeBytes: number;
  readonly isPinned: boolean;
}

/** A steward's state for the blobs that it tracks. Only `stepTracker` changes it. */
export interface TrackerState {
  readonly self: HostId;
  /** Tick time: the number of ticks so far times the tick interval. */
  nowMs: number;
  /** Until this time, some holders may not have announced their blobs yet. */
  settledAtMs: number;
  readonly swarms: Map<Digest, Swarm>;
  readonly holders: Map<Digest, Map<HostId, Held>>;
  readonly heldBy: Map<HostId, Set<Digest>>;
}

/** Returns whether ticks can be paused until the next event. */
export const isTrackerIdle = ({ swarms, nowMs, settledAtMs }: TrackerState): boolean =>
  swarms.size === 0 && nowMs >= settledAtMs;

export function newSwarm(digest: Digest, sizeBytes: number, nowMs: number): Swarm {
  return {
    digest,
    sizeBytes,
    startedAtMs: nowMs,
    participants: new Map(),
    seederNeighbours: new Set(),
    joinedAtMs: nowMs,
    rejoinMs: REJOIN_MS,
    inCharge: undefined,
    lease: undefined,
    attempts: 0,
    notBeforeMs: 0,
    missingSinceMs: undefined,
    progressAtMs: nowMs,
    failure: undefined,
  };
}

/** Returns the hosts that have the complete blob. */
export const holdersOf = (state: TrackerState, { digest, sizeBytes }: Swarm): readonly HostId[] =>
  [...(state.holders.get(digest) ?? [])].filter(([, held]) => held.sizeBytes === sizeBytes).map(([hostId]) => hostId);

/** Returns the pieces that no participant has, in order. */
export function missingPieces(swarm: Swarm, except?: HostId): readonly number[] {
  const known = new PieceSet(pieceCountOf(swarm.sizeBytes));
  for (const { hostId, have } of swarm.participants.values()) {
    if (hostId === except) continue;
    if (have.isFull) return [];
    for (let index = 0; index < known.bits.length; index++)
      known.bits[index] = (known.bits[index] ?? 0) | (have.bits[index] ?? 0);
  }
  return Array.from({ length: known.count }, (_, piece) => piece).filter((piece) => !known.has(piece));
}

/** Adds a holder of a blob, or removes it if `held` is undefined. */
export function setHeld(state: TrackerState, hostId: HostId, digest: Digest, held: Held | undefined): void {
  const holders = state.holders.get(digest) ?? new Map<HostId, Held>();
  const digests = state.heldBy.get(hostId) ?? new Set<Digest>();
  if (held === undefined) {
    holders.delete(hostId);
    digests.delete(digest);
  } else {
    holders.set(hostId, held);
    digests.add(digest);
  }
  if (holders.size > 0) state.holders.set(digest, holders);
  else state.holders.delete(digest);
  if (digests.size > 0) state.heldBy.set(hostId, digests);
  else state.heldBy.delete(hostId);
}
