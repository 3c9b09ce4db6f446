import type { HostId } from '../../../../protocol/ids.ts';
import type { Context } from '../../../lib/core/context.ts';
import { pickSome } from '../../../lib/core/order.ts';
import { countRunning, type Member, type MembershipEffect, type MembershipState, type RollCall } from './state.ts';
import { timing } from './timing.ts';

/** A member that counts, and whether it is here. */
interface Counted {
  readonly hostId: HostId;
  readonly isHere: boolean;
}

/**
 * Whether this member's side is the smaller one: less than half of all, itself included, are here. Of two equal halves
 * the one with the smallest host id is the larger.
 */
export function isMinority(self: HostId, others: Iterable<Counted>): boolean {
  let here = 1;
  let gone = 0;
  let smallest: Counted = { hostId: self, isHere: true };
  for (const other of others) {
    if (other.isHere) here += 1;
    else gone += 1;
    if (other.hostId < smallest.hostId) smallest = other;
  }
  return gone > here || (gone === here && !smallest.isHere);
}

/**
 * Asks all neighbours at once who is there, when one of them was not: a member that is cut off knows within seconds,
 * long before anybody is declared dead. Repeated while the answer is bad.
 */
export function startRollCall(state: MembershipState, ctx: Context): MembershipEffect[] {
  if (state.rollCall !== undefined) return [];
  if (state.isDeaf && isLarge(state)) return startWideRollCall(state, ctx);
  // Those never heard of can't have vanished.
  const peers = state.neighbours.peers.filter((peer) => (state.members.get(peer)?.incarnation ?? 0) > 0);
  return callRoll(state, peers, false, ctx);
}

/** Whether only some of the others are neighbours. */
const isLarge = (state: MembershipState): boolean => state.members.size + 1 > timing.fullMeshMembers;

/** Asks members from all over a mesh in which few are neighbours: these may vanish together while most others are there. */
function startWideRollCall(state: MembershipState, ctx: Context): MembershipEffect[] {
  const ids = ranLately(state, ctx).map(({ hostId }) => hostId);
  return callRoll(state, pickSome(ids.sort(), timing.rollCallMembers, ctx.rng), true, ctx);
}

function callRoll(state: MembershipState, asked: readonly HostId[], isWide: boolean, ctx: Context): MembershipEffect[] {
  state.rollCall = undefined;
  if (asked.length === 0) return [];
  state.rollCall = { startedAtMs: ctx.nowMs, isWide, asked, missing: new Set(asked), isAskedTwice: false };
  return callOut(state, asked);
}

function callOut(state: MembershipState, peers: Iterable<HostId>): MembershipEffect[] {
  state.seq += 1;
  const message = { type: 'ping', seq: state.seq, incarnation: state.incarnation } as const;
  return [...peers].map((to) => ({ type: 'send', to, message }));
}

/** Goes on with a roll call, and says when the member starts or stops to think that it is cut off. */
export function checkIsolation(state: MembershipState, ctx: Context): MembershipEffect[] {
  const effects = state.rollCall === undefined ? [] : continueRollCall(state, state.rollCall, ctx);
  const isIsolated = state.isDeaf || haveMostVanished(state, ctx);
  if (isIsolated === state.isIsolated) return effects;
  state.isIsolated = isIsolated;
  return [...effects, { type: 'isolated-changed', isIsolated }];
}

function continueRollCall(state: MembershipState, call: RollCall, ctx: Context): MembershipEffect[] {
  const passedMs = ctx.nowMs - call.startedAtMs;
  // To those who are no neighbours a connection has to be made first.
  const answerMs = call.isWide ? timing.rollCallEveryMs : timing.rollCallMs;
  if (passedMs < answerMs) {
    if (passedMs < answerMs / 2 || call.isAskedTwice) return [];
    call.isAskedTwice = true;
    return callOut(state, call.missing);
  }
  const isBad = isMinority(
    state.self,
    call.asked.map((hostId) => ({ hostId, isHere: !call.missing.has(hostId) })),
  );
  // More than one neighbour gone at once is no accident of a single host.
  if (call.missing.size > 1 && !call.isWide && isLarge(state)) return startWideRollCall(state, ctx);
  state.isDeaf = isBad;
  if (passedMs < timing.rollCallEveryMs) return [];
  state.rollCall = undefined;
  if (!isBad) return [];
  const effects = startRollCall(state, ctx);
  state.isDeaf = state.rollCall !== undefined;
  return effects;
}

/**
 * Whether most of those that ran lately are suspect or dead. Ends by itself when the deaths are old: a member can't tell a
 * long partition from hosts that are really gone, so then it acts. Of two members, when one dies, the survivor so acts at
 * once if its id is the smaller one and after half a minute otherwise.
 */
function haveMostVanished(state: MembershipState, ctx: Context): boolean {
  const alive = countRunning(state) - state.suspects.size;
  if (state.suspects.size + state.dead.size < alive) return false;
  return isMinority(
    state.self,
    ranLately(state, ctx).map(({ hostId, status }) => ({ hostId, isHere: status === 'alive' })),
  );
}

/** The others that run, or died within `timing.isolationMs`. Not those that left on purpose, or were never heard of. */
const ranLately = (state: MembershipState, ctx: Context): Member[] =>
  [...state.members.values()].filter(
    ({ status, sinceMs, incarnation }) =>
      incarnation > 0 && status !== 'left' && (status !== 'dead' || ctx.nowMs < sinceMs + timing.isolationMs),
  );
