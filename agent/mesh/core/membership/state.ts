import type { HostId } from '../../../../protocol/ids.ts';
import type { Liveness } from '../../../../protocol/schemas/host.ts';
import { emptyHash, type Hash64 } from '../../../lib/core/hash.ts';
import type { GossipMessage, LivenessUpdate } from '../messages.ts';
import { buildRings, type Neighbours, type Rings } from './neighbours.ts';
import { timing } from './timing.ts';

/** What is known against a suspect. */
interface Suspicion {
  readonly startedAtMs: number;
  readonly minMs: number;
  readonly maxMs: number;
  readonly wanted: number;
  readonly accusers: Set<HostId>;
}

/** Another member. Incarnation 0: admitted, but never heard of since this agent started; taken for alive until probed. */
export interface Member {
  readonly hostId: HostId;
  status: Liveness;
  incarnation: number;
  sinceMs: number;
  /** When it was heard or probed last. */
  contactAtMs: number;
  /** When it was last told what is said of it. */
  toldAtMs: number;
  suspicion: Suspicion | undefined;
}

/** A probe without an answer so far. */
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

/** A question to many at once. */
export interface RollCall {
  readonly startedAtMs: number;
  /** To members from all over the mesh, not to the neighbours. */
  readonly isWide: boolean;
  readonly asked: readonly HostId[];
  /** Those of them that were not heard since, whatever they said. */
  readonly missing: Set<HostId>;
  isAskedTwice: boolean;
}

export interface MembershipState {
  readonly self: HostId;
  incarnation: number;
  hasLeft: boolean;
  hasAnnounced: boolean;
  /** Local health of Lifeguard: 0 is well, `timing.healthMax` is overloaded or deaf. */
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
  /** Failed probes by number, the latest ones: their answers tell how long answers take. */
  readonly overdue: Map<number, Probe>;
  /** How long the last answers took, the latest at the end. */
  readonly answersMs: number[];
  /** How late this member gets its turn these seconds. */
  lagMs: number;
  readonly relays: Map<number, Relay>;
  nextProbeAtMs: number;
  nextDeadProbeAtMs: number;
  lastHeardAtMs: number;
  rollCall: RollCall | undefined;
  /** Most of those asked did not answer the last roll call. */
  isDeaf: boolean;
  isIsolated: boolean;
  /** Order-free hash of the others' status and incarnation, kept up to date by each change. */
  summary: Hash64;
}

export type MembershipEvent =
  /** Own time is in the context; `isLate` when the event loop stood still before this tick. `lagMs`: see `OwnTime`. */
  | { readonly type: 'tick'; readonly isLate: boolean; readonly lagMs: number }
  | { readonly type: 'message'; readonly from: HostId; readonly message: GossipMessage }
  /** Everybody admitted and not evicted, this member or not included. */
  | { readonly type: 'members'; readonly members: readonly { readonly hostId: HostId }[] }
  | { readonly type: 'link-down'; readonly peer: HostId }
  | { readonly type: 'leave' };

export type MembershipEffect =
  | { readonly type: 'send'; readonly to: HostId; readonly message: GossipMessage }
  | { readonly type: 'broadcast'; readonly update: LivenessUpdate }
  | { readonly type: 'neighbours'; readonly neighbours: Neighbours }
  | ({ readonly type: 'liveness-changed' } & LivenessChange)
  | { readonly type: 'isolated-changed'; readonly isIsolated: boolean };

/** Also of this member itself, when others held it for something else than alive, or know it from an earlier life. */
export interface LivenessChange {
  readonly hostId: HostId;
  readonly status: Liveness;
  readonly incarnation: number;
  readonly previous: Liveness;
}

/** A member that knows nobody yet. `startIncarnation` is at least 1 and above that of every earlier start. */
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
    neighbours: { peers: [], tree: [] },
    areNeighboursStale: false,
    seq: 0,
    probes: new Map(),
    overdue: new Map(),
    answersMs: [],
    lagMs: 0,
    relays: new Map(),
    nextProbeAtMs: Number.NEGATIVE_INFINITY,
    nextDeadProbeAtMs: Number.NEGATIVE_INFINITY,
    lastHeardAtMs: 0,
    rollCall: undefined,
    isDeaf: false,
    isIsolated: false,
    summary: emptyHash,
  };
}

/** Members that count as running: alive or only suspected, this one included. */
export const countRunning = (state: MembershipState): number =>
  state.members.size - state.dead.size - state.left.size + 1;

/** What this member would say of itself. */
export function ownUpdate(state: MembershipState): LivenessUpdate {
  const status = state.hasLeft ? 'left' : 'alive';
  return { hostId: state.self, status, incarnation: state.incarnation, by: state.self };
}

/** How long to wait for an answer: longer when this member itself is not well or busy, and when answers take long. */
export function patienceMs({ health, answersMs, lagMs }: MembershipState): number {
  const { probeTimeoutMs, answers } = timing;
  // Busy hosts answer at once or late, so the middle says nothing. The slowest one may have had an accident.
  const [, slow = 0] = [...answersMs].sort((a, b) => b - a);
  return Math.max(probeTimeoutMs * (health + 1), slow * answers.patience, probeTimeoutMs + lagMs * answers.turns);
}

export function worsenHealth(state: MembershipState): void {
  state.health = Math.min(timing.healthMax, state.health + 1);
}

export function improveHealth(state: MembershipState): void {
  state.health = Math.max(0, state.health - 1);
}
