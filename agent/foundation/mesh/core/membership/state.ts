import type { HostId } from '../../../../../protocol/ids.ts';
import type { Liveness } from '../../../../../protocol/schemas/foundation/host.ts';
import { emptyHash, type Hash64 } from '../../../lib/core/hash.ts';
import type { GossipMessage, LivenessUpdate } from '../messages.ts';
import { buildRings, type Neighbours, type Rings } from './neighbours.ts';
import { timing } from './timing.ts';

/** The timer and the accusers of a suspicion. */
interface Suspicion {
  readonly startedAtMs: number;
  readonly minMs: number;
  readonly maxMs: number;
  readonly wanted: number;
  readonly accusers: Set<HostId>;
}

/**
 * The state of another member. Incarnation 0 means that it is admitted but has not been seen since this agent started.
 * It counts as alive until it is probed.
 */
export interface Member {
  readonly hostId: HostId;
  status: Liveness;
  incarnation: number;
  sinceMs: number;
  /** When the member last sent a message or was probed. */
  contactAtMs: number;
  /** When the member was last notified of its own status. */
  notifiedAtMs: number;
  suspicion: Suspicion | undefined;
}

/** A probe that is waiting for an ack. */
export interface Probe {
  readonly target: HostId;
  readonly startedAtMs: number;
  isIndirect: boolean;
  dueAtMs: number;
}

/** A probe on behalf of another member. */
interface Relay {
  readonly requester: HostId;
  readonly requestSeq: number;
  readonly target: HostId;
  readonly expiresAtMs: number;
}

/** A ping to many members at once, which checks whether this member is isolated. */
export interface RollCall {
  readonly startedAtMs: number;
  /** True if it samples the whole mesh instead of the neighbours. */
  readonly isWide: boolean;
  readonly asked: readonly HostId[];
  /** The pinged members that have not sent any message since the roll call started. */
  readonly missing: Set<HostId>;
  isAskedTwice: boolean;
}

export interface MembershipState {
  readonly self: HostId;
  incarnation: number;
  hasLeft: boolean;
  hasAnnounced: boolean;
  /** Lifeguard's local health score: 0 is healthy, and `timing.healthMax` is overloaded or disconnected. */
  health: number;
  /** Admitted members except this one. */
  readonly members: Map<HostId, Member>;
  readonly suspects: Set<HostId>;
  readonly dead: Set<HostId>;
  readonly left: Set<HostId>;
  rings: Rings;
  neighbours: Neighbours;
  areNeighboursStale: boolean;
  seq: number;
  readonly probes: Map<number, Probe>;
  /** The most recent failed probes by sequence number. Their late acks still provide round-trip times. */
  readonly overdue: Map<number, Probe>;
  /** The most recent round-trip times, newest last. */
  readonly rttsMs: number[];
  /** The recent event loop lag. */
  lagMs: number;
  readonly relays: Map<number, Relay>;
  nextProbeAtMs: number;
  nextDeadProbeAtMs: number;
  lastHeardAtMs: number;
  rollCall: RollCall | undefined;
  /** True if a majority did not respond to the last roll call. */
  hasFailedRollCall: boolean;
  isIsolated: boolean;
  /** An order-independent hash of the other members' status and incarnation, updated on each change. */
  summary: Hash64;
}

export type MembershipEvent =
  /** `isLate` is true if the event loop stalled before this tick. For `lagMs`, see `TickClock`. */
  | { readonly type: 'tick'; readonly isLate: boolean; readonly lagMs: number }
  | { readonly type: 'message'; readonly from: HostId; readonly message: GossipMessage }
  /** All members that are admitted and not evicted. The list may include this member. */
  | { readonly type: 'members'; readonly members: readonly { readonly hostId: HostId }[] }
  | { readonly type: 'link-down'; readonly peer: HostId }
  | { readonly type: 'leave' };

export type MembershipEffect =
  | { readonly type: 'send'; readonly to: HostId; readonly message: GossipMessage }
  | { readonly type: 'broadcast'; readonly update: LivenessUpdate }
  | { readonly type: 'neighbours'; readonly neighbours: Neighbours }
  | ({ readonly type: 'liveness-changed' } & LivenessChange)
  | { readonly type: 'isolated-changed'; readonly isIsolated: boolean };

/**
 * A change of a member's status or incarnation. It also reports on this member itself, if others considered it not
 * alive or knew it from a previous run.
 */
export interface LivenessChange {
  readonly hostId: HostId;
  readonly status: Liveness;
  readonly incarnation: number;
  readonly previous: Liveness;
}

/** Creates an empty state. `startIncarnation` must be at least 1 and higher than in every previous run. */
export function createMembership(self: HostId, startIncarnation: number): MembershipState {
  return {
    self,
    incarnation: Math.max(1, startIncarnation),
    hasLeft: false,
    hasAnnounced: false,
    health: 0,
    members: new Map(),
    suspects: new Set(),
    dead: new Set(),
    left: new Set(),
    rings: buildRings(self, []),
    neighbours: { peers: [], tree: [], fixed: [] },
    areNeighboursStale: false,
    seq: 0,
    probes: new Map(),
    overdue: new Map(),
    rttsMs: [],
    lagMs: 0,
    relays: new Map(),
    nextProbeAtMs: Number.NEGATIVE_INFINITY,
    nextDeadProbeAtMs: Number.NEGATIVE_INFINITY,
    lastHeardAtMs: 0,
    rollCall: undefined,
    hasFailedRollCall: false,
    isIsolated: false,
    summary: emptyHash,
  };
}

/** Counts the members that are alive or suspect, including this one. */
export const countRunning = (state: MembershipState): number =>
  state.members.size - state.dead.size - state.left.size + 1;

/** Returns the liveness update that describes this member. */
export function ownUpdate(state: MembershipState): LivenessUpdate {
  const status = state.hasLeft ? 'left' : 'alive';
  return { hostId: state.self, status, incarnation: state.incarnation, by: state.self };
}

/** Returns how long to wait for an ack. It grows with the local health score, the round-trip time and the local lag. */
export function ackTimeoutMs({ health, rttsMs, lagMs }: MembershipState): number {
  const { probeTimeoutMs, rtt } = timing;
  // Use the second-slowest sample. Busy hosts respond either at once or very late, so the median is misleading, and the
  // slowest sample may be an outlier.
  const [, slow = 0] = [...rttsMs].sort((a, b) => b - a);
  return Math.max(probeTimeoutMs * (health + 1), slow * rtt.timeoutFactor, probeTimeoutMs + lagMs * rtt.lagFactor);
}

export function worsenHealth(state: MembershipState): void {
  state.health = Math.min(timing.healthMax, state.health + 1);
}

export function improveHealth(state: MembershipState): void {
  state.health = Math.max(0, state.health - 1);
}
