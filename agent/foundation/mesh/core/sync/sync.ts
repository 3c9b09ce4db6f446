import type { HostId } from '../../../../../protocol/ids.ts';
import { assertNever, type Context } from '../../../lib/core/context.ts';
import { isDue, noteDifference, peerOf, type SyncPeers } from './peers.ts';
import { respond, summaryOf } from './respond.ts';
import { syncLimits } from './sync-limits.ts';
import type { SyncEffect, SyncMessage, SyncView } from './sync-messages.ts';

/** The schedule and per-peer state of anti-entropy. A sync session has no state: every message is self-contained. */
export interface SyncState {
  readonly peers: SyncPeers;
  nextAtMs: number;
  nextRandomPeerAtMs: number;
  followUp: { readonly peer: HostId; readonly atMs: number } | undefined;
  /** The peer that got the last summary. Only its first reply is counted. */
  asked: HostId | undefined;
  /** When this member last took over a peer's version vector. */
  vectorAtMs: number;
}

export const createSync = (): SyncState => ({
  peers: new Map(),
  nextAtMs: 0,
  nextRandomPeerAtMs: 0,
  followUp: undefined,
  asked: undefined,
  vectorAtMs: 0,
});

type SummaryMessage = Extract<SyncMessage, { type: 'summary' }>;

export type SyncEvent =
  /**
   * `neighbours` are the linked peers, and `alive` are the members that are alive or suspect. Both exclude this member.
   */
  | { readonly type: 'tick'; readonly neighbours: readonly HostId[]; readonly alive: readonly HostId[] }
  | { readonly type: 'message'; readonly from: HostId; readonly message: SyncMessage };

/**
 * Runs one step of anti-entropy, which repairs what the broadcast lost. A member sends its summary to a neighbour about
 * once a second, and occasionally to a random member. The receiver reports where they differ, and each side sends what
 * the other lacks. Responses are limited in size and rate, so a misbehaving peer costs little.
 *
 * @param ctx provides wall clock time
 */
export function syncStep(state: SyncState, event: SyncEvent, view: SyncView, ctx: Context): readonly SyncEffect[] {
  switch (event.type) {
    case 'tick':
      return onTick(state, event, view, ctx);
    case 'message': {
      const { from, message } = event;
      if (message.type === 'summary' && message.isReply) {
        onReply(state, from, message, view, ctx);
        return [];
      }
      const effects = respond(peerOf(state.peers, from, ctx.nowMs), from, message, view, ctx);
      if (effects[0]?.type === 'apply-vector') state.vectorAtMs = ctx.nowMs;
      return effects;
    }
    default:
      return assertNever(event);
  }
}

function onTick(
  state: SyncState,
  { neighbours, alive }: { readonly neighbours: readonly HostId[]; readonly alive: readonly HostId[] },
  view: SyncView,
  ctx: Context,
): SyncEffect[] {
  const effects: SyncEffect[] = [];
  const { followUp } = state;
  const wantsVector = isVectorDue(state, view, alive.length, ctx.nowMs);
  if (followUp !== undefined && isDue(followUp.atMs, ctx.nowMs, syncLimits.followUpMs)) {
    state.followUp = undefined;
    if (alive.includes(followUp.peer)) effects.push(ask(state, followUp.peer, view, wantsVector));
  }
  if (!isDue(state.nextAtMs, ctx.nowMs, syncLimits.periodMs * 2)) return effects;
  state.nextAtMs = ctx.nowMs + jittered(syncLimits.periodMs, ctx);
  const isRandomPeer = isDue(state.nextRandomPeerAtMs, ctx.nowMs, syncLimits.randomPeerPeriodMs * 2);
  if (isRandomPeer) state.nextRandomPeerAtMs = ctx.nowMs + jittered(syncLimits.randomPeerPeriodMs, ctx);
  const peer = pick(state, isRandomPeer || neighbours.length === 0 ? alive : neighbours, ctx);
  if (peer !== undefined) effects.push(ask(state, peer, view, wantsVector));
  return effects;
}

/** A member asks for a vector until it gets one, which needs a moment at which two catalogs are equal. */
function isVectorDue({ vectorAtMs }: SyncState, view: SyncView, members: number, nowMs: number): boolean {
  const periodMs = view.catalog.vector.hasEveryMember
    ? Math.max(syncLimits.vectorPeriodMs, members * syncLimits.vectorPeriodPerMemberMs)
    : members * syncLimits.newVectorPeriodPerMemberMs;
  return isDue(vectorAtMs + periodMs, nowMs, periodMs);
}

/** Adds 25 % of jitter in either direction, so that members do not synchronize their timers. */
const jittered = (periodMs: number, ctx: Context): number => periodMs * (0.75 + ctx.rng() / 2);

function pick(state: SyncState, candidates: readonly HostId[], ctx: Context): HostId | undefined {
  const ready = candidates
    .filter((hostId) => isDue(state.peers.get(hostId)?.notBeforeMs ?? 0, ctx.nowMs, syncLimits.backoffMaxMs))
    .sort();
  return ready[Math.floor(ctx.rng() * ready.length)];
}

function ask(state: SyncState, to: HostId, view: SyncView, wantsVector: boolean): SyncEffect {
  state.asked = to;
  return { type: 'send', to, message: { ...summaryOf(view, false), wantsVector } };
}

/** Handles the reply to this member's summary. A peer replies only if its summary differs. */
function onReply(state: SyncState, from: HostId, theirs: SummaryMessage, view: SyncView, ctx: Context): void {
  if (state.asked !== from) return;
  state.asked = undefined;
  const own = summaryOf(view, false);
  const pair = [own, theirs].flatMap(({ liveness, hosts, catalog }) => [liveness, hosts, catalog]).join(' ');
  const isNew = noteDifference(peerOf(state.peers, from, ctx.nowMs), pair, ctx.nowMs);
  if (isNew && own.catalog !== theirs.catalog) {
    state.followUp = { peer: from, atMs: ctx.nowMs + syncLimits.followUpMs };
  }
}
