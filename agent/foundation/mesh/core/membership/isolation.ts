import type { HostId } from '../../../../../protocol/ids.ts';
import type { Context } from '../../../lib/core/context.ts';
import { pickSome } from '../../../lib/core/order.ts';
import { countRunning, type Member, type MembershipEffect, type MembershipState, type RollCall } from './state.ts';
import { timing } from './timing.ts';

/** A member that counts towards the majority, and whether it is reachable. */
interface Counted {
  readonly hostId: HostId;
  readonly isReachable: boolean;
}

/**
 * Returns whether this member is in the minority: it can reach less than half of the members, counting itself. In an
 * even split, the half with the lowest host id is the majority.
 */
export function isMinority(self: HostId, others: Iterable<Counted>): boolean {
  let reachable = 1;
  let unreachable = 0;
  let smallest: Counted = { hostId: self, isReachable: true };
  for (const other of others) {
    if (other.isReachable) reachable += 1;
    else unreachable += 1;
    if (other.hostId < smallest.hostId) smallest = other;
  }
  return unreachable > reachable || (unreachable === reachable && !smallest.isReachable);
}

/**
 * Starts a roll call, which pings all neighbours at once after a probe has timed out. An isolated member detects its
 * isolation within seconds this way, long before it would declare others dead. The roll call repeats until a majority
 * responds.
 */
export function startRollCall(state: MembershipState, ctx: Context): MembershipEffect[] {
  if (state.rollCall !== undefined) return [];
  if (state.hasFailedRollCall && isLarge(state)) return startWideRollCall(state, ctx);
  // Skip members that have never been seen: their silence does not indicate a partition.
  const peers = state.neighbours.peers.filter((peer) => (state.members.get(peer)?.incarnation ?? 0) > 0);
  return beginRollCall(state, peers, false, ctx);
}

/** Returns whether the mesh is too large for every member to be a neighbour. */
const isLarge = (state: MembershipState): boolean => state.members.size + 1 > timing.fullMeshMembers;

/** Pings a random sample of the whole mesh. In a large mesh, a member's few neighbours can fail together. */
function startWideRollCall(state: MembershipState, ctx: Context): MembershipEffect[] {
  const ids = recentMembers(state, ctx).map(({ hostId }) => hostId);
  return beginRollCall(state, pickSome(ids.sort(), timing.rollCallMembers, ctx.rng), true, ctx);
}

function beginRollCall(
  state: MembershipState,
  asked: readonly HostId[],
  isWide: boolean,
  ctx: Context,
): MembershipEffect[] {
  state.rollCall = undefined;
  if (asked.length === 0) return [];
  state.rollCall = { startedAtMs: ctx.nowMs, isWide, asked, missing: new Set(asked), isAskedTwice: false };
  return pingAll(state, asked);
}

function pingAll(state: MembershipState, peers: Iterable<HostId>): MembershipEffect[] {
  state.seq += 1;
  const message = { type: 'ping', seq: state.seq, incarnation: state.incarnation } as const;
  return [...peers].map((to) => ({ type: 'send', to, message }));
}

/** Advances the current roll call, and emits `isolated-changed` when this member becomes or stops being isolated. */
export function checkIsolation(state: MembershipState, ctx: Context): MembershipEffect[] {
  const effects =
    state.rollCall === undefined ? repeatRollCall(state, ctx) : continueRollCall(state, state.rollCall, ctx);
  const isIsolated = state.hasFailedRollCall || isMajorityLost(state, ctx);
  if (isIsolated === state.isIsolated) return effects;
  state.isIsolated = isIsolated;
  return [...effects, { type: 'isolated-changed', isIsolated }];
}

function continueRollCall(state: MembershipState, call: RollCall, ctx: Context): MembershipEffect[] {
  const passedMs = ctx.nowMs - call.startedAtMs;
  // A wide roll call gets more time, because it must first connect to members that are not neighbours.
  const timeoutMs = call.isWide ? timing.rollCallEveryMs : timing.rollCallMs;
  if (passedMs < timeoutMs) {
    if (passedMs < timeoutMs / 2 || call.isAskedTwice) return [];
    call.isAskedTwice = true;
    return pingAll(state, call.missing);
  }
  // A member that has announced its shutdown is silent for that reason.
  const expected = call.asked.filter((hostId) => !state.left.has(hostId));
  const hasFailed = isMinority(
    state.self,
    expected.map((hostId) => ({ hostId, isReachable: !call.missing.has(hostId) })),
  );
  // More than one missing neighbour suggests a partition rather than a single host failure.
  if (call.missing.size > 1 && !call.isWide && isLarge(state)) return startWideRollCall(state, ctx);
  state.hasFailedRollCall = hasFailed;
  if (passedMs < timing.rollCallEveryMs) return [];
  state.rollCall = undefined;
  return repeatRollCall(state, ctx);
}

/** Only another roll call can end the isolation that a failed one has begun. That also holds if a stall has discarded the next one. */
function repeatRollCall(state: MembershipState, ctx: Context): MembershipEffect[] {
  if (!state.hasFailedRollCall) return [];
  const effects = startRollCall(state, ctx);
  state.hasFailedRollCall = state.rollCall !== undefined;
  return effects;
}

/**
 * Returns whether most recently running members are suspect or dead. A long partition looks the same as failed hosts,
 * so deaths stop counting after `timing.isolationMs` and the member resumes acting. If one of two members dies, the
 * survivor acts at once if it has the lower id, and after 30 s otherwise.
 */
function isMajorityLost(state: MembershipState, ctx: Context): boolean {
  const alive = countRunning(state) - state.suspects.size;
  if (state.suspects.size + state.dead.size < alive) return false;
  return isMinority(
    state.self,
    recentMembers(state, ctx).map(({ hostId, status }) => ({ hostId, isReachable: status === 'alive' })),
  );
}

/**
 * Returns the other members that are running or died within `timing.isolationMs`. Excludes those that left gracefully
 * or have never been seen.
 */
const recentMembers = (state: MembershipState, ctx: Context): Member[] =>
  [...state.members.values()].filter(
    ({ status, sinceMs, incarnation }) =>
      incarnation > 0 && status !== 'left' && (status !== 'dead' || ctx.nowMs < sinceMs + timing.isolationMs),
  );
