import type { HostId } from '../../../../../protocol/ids.ts';
import type { Liveness } from '../../../../../protocol/schemas/foundation/host.ts';
import type { Context } from '../../../lib/core/context.ts';
import { type Hash64, hash64, toHex, xor64 } from '../../../lib/core/hash.ts';
import type { LivenessUpdate } from '../messages.ts';
import { confirmationsWanted, suspicionMinMs, suspicionTimeoutMs } from './formulas.ts';
import {
  countRunning,
  type Member,
  type MembershipEffect,
  type MembershipState,
  ownUpdate,
  worsenHealth,
} from './state.ts';
import { timing } from './timing.ts';

const rank: Record<Liveness, number> = { alive: 0, suspect: 1, dead: 2, left: 3 };

/** The highest accepted incarnation. Without a limit, a forged value could be too high for a member to refute. */
export const INCARNATION_MAX = 2 ** 48;

/** A restart increases the incarnation by at least this much. A refutation increases it by one. */
export const START_STEP = 1_000;

/** Returns whether an incarnation increase was a restart. Less than half of `START_STEP` counts as refutations. */
export const isNewRun = (before: number, after: number): boolean => after - before >= START_STEP / 2;

/** Returns whether `update` overrides `known`. The higher incarnation wins, then left > dead > suspect > alive. */
export function supersedes(
  update: { readonly status: Liveness; readonly incarnation: number },
  known: { readonly status: Liveness; readonly incarnation: number },
): boolean {
  if (update.incarnation !== known.incarnation) return update.incarnation > known.incarnation;
  return rank[update.status] > rank[known.status];
}

/** Summaries count a suspect as alive, because a suspicion soon ends in either a death or a refutation. */
const summarized = (status: Liveness): Liveness => (status === 'suspect' ? 'alive' : status);

/** Hashes one member's state. The summary is the XOR of these hashes, so their order does not matter. */
const summaryShare = (hostId: HostId, status: Liveness, incarnation: number): Hash64 =>
  hash64(`${hostId} ${summarized(status)} ${incarnation}`);

/** Adds a member's hash to the summary, or removes it if it was added before. */
export function toggleSummary(state: MembershipState, hostId: HostId, status: Liveness, incarnation: number): void {
  state.summary = xor64(state.summary, summaryShare(hostId, status, incarnation));
}

/** Sets a member's status and incarnation, and updates the summary and the per-status sets. */
export function setStatus(
  state: MembershipState,
  member: Member,
  status: Liveness,
  incarnation: number,
  ctx: Context,
): MembershipEffect[] {
  const previous = member.status;
  toggleSummary(state, member.hostId, previous, member.incarnation);
  toggleSummary(state, member.hostId, status, incarnation);
  if (incarnation > member.incarnation || status === 'alive') member.suspicion = undefined;
  member.incarnation = incarnation;
  if (previous !== status) {
    member.status = status;
    member.sinceMs = ctx.nowMs;
    for (const [set, of] of [
      [state.suspects, 'suspect'],
      [state.dead, 'dead'],
      [state.left, 'left'],
    ] as const) {
      if (status === of) set.add(member.hostId);
      else set.delete(member.hostId);
    }
    const isGone = (known: Liveness): boolean => known === 'dead' || known === 'left';
    if (isGone(previous) !== isGone(status)) state.areNeighboursStale = true;
    if (status !== 'suspect') member.suspicion = undefined;
  }
  return [{ type: 'liveness-changed', hostId: member.hostId, status, incarnation, previous }];
}

/**
 * Applies a liveness update. `isCurrent` is false if the update is outdated and must not be forwarded. Another member's
 * report about this member is not forwarded either: a refutation is broadcast instead.
 */
export function applyUpdate(
  state: MembershipState,
  update: LivenessUpdate,
  ctx: Context,
): { readonly isCurrent: boolean; readonly effects: MembershipEffect[] } {
  if (update.incarnation > INCARNATION_MAX) return { isCurrent: false, effects: [] };
  if (update.hostId === state.self) {
    const isOwnUpdate = update.by === state.self && update.incarnation === state.incarnation;
    return { isCurrent: isOwnUpdate, effects: isOwnUpdate ? [] : refute(state, update) };
  }
  const member = state.members.get(update.hostId);
  if (member === undefined) return { isCurrent: false, effects: [] };
  if (update.status === 'suspect') return suspect(state, member, update, ctx);
  if (!supersedes(update, member)) {
    const isKnown = update.incarnation === member.incarnation && update.status === member.status;
    return { isCurrent: isKnown, effects: [] };
  }
  return { isCurrent: true, effects: setStatus(state, member, update.status, update.incarnation, ctx) };
}

/**
 * Refutes, with a higher incarnation, a report that this member is suspect or dead or an update from a previous run. A
 * death is reported to the services even if it is already refuted, because others may have acted on it.
 */
function refute(state: MembershipState, update: LivenessUpdate): MembershipEffect[] {
  const { status, incarnation } = update;
  if (state.hasLeft || (status === 'alive' && incarnation <= state.incarnation)) return [];
  const isRefuted = incarnation < state.incarnation;
  if (isRefuted && status !== 'dead') return [];
  if (!isRefuted) {
    if (status !== 'alive') worsenHealth(state);
    state.incarnation = incarnation + 1;
  }
  const own = ownUpdate(state);
  const { hostId } = own;
  return [
    { type: 'liveness-changed', hostId, status: 'alive', incarnation: own.incarnation, previous: status },
    ...(isRefuted ? [] : [{ type: 'broadcast', update: own } as const]),
  ];
}

/** Starts or confirms a suspicion. Confirmations beyond the wanted number are not forwarded. */
function suspect(
  state: MembershipState,
  member: Member,
  update: LivenessUpdate,
  ctx: Context,
): { readonly isCurrent: boolean; readonly effects: MembershipEffect[] } {
  if (supersedes(update, member)) {
    const effects = setStatus(state, member, 'suspect', update.incarnation, ctx);
    const running = countRunning(state);
    const minMs = suspicionMinMs(running);
    member.suspicion = {
      startedAtMs: ctx.nowMs,
      minMs,
      maxMs: minMs * timing.suspicionMaxFactor,
      wanted: confirmationsWanted(running),
      accusers: new Set([update.by]),
    };
    return { isCurrent: true, effects };
  }
  const suspicion = member.suspicion;
  if (suspicion === undefined || update.incarnation !== member.incarnation) return { isCurrent: false, effects: [] };
  if (suspicion.accusers.has(update.by)) return { isCurrent: true, effects: [] };
  if (suspicion.accusers.size > suspicion.wanted) return { isCurrent: false, effects: [] };
  suspicion.accusers.add(update.by);
  return { isCurrent: true, effects: [] };
}

/** Suspects a member after this member's own probe of it has failed. */
export function accuse(state: MembershipState, member: Member, ctx: Context): MembershipEffect[] {
  const update: LivenessUpdate = {
    hostId: member.hostId,
    status: 'suspect',
    incarnation: member.incarnation,
    by: state.self,
  };
  if (member.suspicion?.accusers.has(state.self) === true) return [];
  const { isCurrent, effects } = suspect(state, member, update, ctx);
  return isCurrent ? [...effects, { type: 'broadcast', update }] : effects;
}

/** Declares suspects dead when their suspicion times out. Accusers do so first, and other members after a delay. */
export function expireSuspicions(state: MembershipState, ctx: Context): MembershipEffect[] {
  const effects: MembershipEffect[] = [];
  for (const hostId of [...state.suspects]) {
    const member = state.members.get(hostId);
    const suspicion = member?.suspicion;
    if (member === undefined || suspicion === undefined) continue;
    if (ctx.nowMs < suspicion.startedAtMs + suspicion.minMs) continue;
    const { minMs, maxMs, wanted, accusers } = suspicion;
    const waitMs = accusers.has(state.self) ? 0 : timing.bystanderMs;
    const timeoutMs = suspicionTimeoutMs(minMs, maxMs, wanted, accusers.size - 1);
    if (ctx.nowMs < suspicion.startedAtMs + timeoutMs + waitMs) continue;
    const update: LivenessUpdate = { hostId, status: 'dead', incarnation: member.incarnation, by: state.self };
    effects.push(...setStatus(state, member, 'dead', member.incarnation, ctx), { type: 'broadcast', update });
  }
  return effects;
}

/** Returns a hash of this member's view of liveness. It ignores suspicions and the order of updates. */
export function livenessSummary(state: MembershipState): string {
  const own = ownUpdate(state);
  return toHex(xor64(state.summary, summaryShare(own.hostId, own.status, own.incarnation)));
}

/** Returns this member's full view of liveness, for anti-entropy. */
export function livenessList(state: MembershipState): LivenessUpdate[] {
  const known = [...state.members.values()].filter((member) => member.incarnation > 0 || member.status !== 'alive');
  return [ownUpdate(state), ...known.map((member) => describe(state, member))];
}

/** Returns a member's state as a liveness update. A suspect is reported as alive. */
export const describe = (state: MembershipState, member: Member): LivenessUpdate => ({
  hostId: member.hostId,
  status: summarized(member.status),
  incarnation: member.incarnation,
  by: state.self,
});

/**
 * Merges another member's view. A death in the list may come from the other side of a partition, so it only starts a
 * suspicion, which the member can refute. If the list says that this member is not alive, the refutation is also sent
 * directly to the sender, because the broadcast may be lost.
 */
export function mergeList(
  state: MembershipState,
  from: HostId,
  updates: readonly LivenessUpdate[],
  ctx: Context,
): MembershipEffect[] {
  const effects = updates.flatMap((update) => mergeUpdate(state, update, ctx));
  const isAboutSelf = updates.some(({ hostId, status }) => hostId === state.self && status !== 'alive');
  if (!isAboutSelf || state.hasLeft) return effects;
  const message = { type: 'liveness-list', updates: [ownUpdate(state)], isReply: true } as const;
  return [...effects, { type: 'send', to: from, message }];
}

function mergeUpdate(state: MembershipState, update: LivenessUpdate, ctx: Context): MembershipEffect[] {
  const member = state.members.get(update.hostId);
  const isReportedDead = update.status === 'dead' && member !== undefined && member.incarnation > 0;
  if (!isReportedDead || !supersedes(update, member)) return applyUpdate(state, update, ctx).effects;
  const suspicion: LivenessUpdate = { ...update, status: 'suspect' };
  if (member.status === 'suspect') return applyUpdate(state, suspicion, ctx).effects;
  return [...suspect(state, member, suspicion, ctx).effects, { type: 'broadcast', update: suspicion }];
}
