import type { HostId } from '../../../../../protocol/ids.ts';
import type { Context } from '../../../lib/core/context.ts';
import { pickSome } from '../../../lib/core/order.ts';
import type { Neighbours } from '../membership/neighbours.ts';
import type { Delta, GossipMessage } from '../messages.ts';
import { deltaId } from './delta-id.ts';
import { gossipLimits } from './gossip-limits.ts';
import { addSeen, createSeen, expireSeen, keep, type SeenChanges } from './seen.ts';

/** A delta that was announced with `ihave` but has not arrived. */
interface Missing {
  readonly announcers: HostId[];
  asked: number;
  dueAtMs: number;
}

export interface GossipState {
  /** Eager peers receive full deltas. These links form the broadcast tree. */
  readonly eager: Set<HostId>;
  /** Lazy peers receive only `ihave` announcements. */
  readonly lazy: Set<HostId>;
  /** The eager peers that are never pruned. */
  fixed: ReadonlySet<HostId>;
  readonly seen: SeenChanges;
  readonly missing: Map<string, Missing>;
  /** When a `prune` was last sent to or received from each peer. */
  readonly prunedAtMs: Map<HostId, number>;
  /** Ids to announce at the next tick, by peer. */
  readonly announcements: Map<HostId, string[]>;
}

export type GossipEvent =
  | { readonly type: 'tick' }
  | { readonly type: 'message'; readonly from: HostId; readonly message: GossipMessage }
  /** The overlay changed. The peers in `tree` start as eager, which is enough to reach all members. */
  | ({ readonly type: 'neighbours' } & Neighbours)
  /** Broadcasts a delta that originates at this member. */
  | { readonly type: 'publish'; readonly delta: Delta }
  /** Forwards a delivered delta that was found to be current. */
  | {
      readonly type: 'forward';
      readonly id: string;
      readonly delta: Delta;
      readonly from: HostId;
      readonly hops: number;
    };

export type GossipEffect =
  | { readonly type: 'send'; readonly to: HostId; readonly message: GossipMessage }
  /** A delta has arrived for the first time. Respond with a `forward` event if it is current. */
  | {
      readonly type: 'deliver';
      readonly id: string;
      readonly delta: Delta;
      readonly from: HostId;
      readonly hops: number;
    };

/** Creates an empty state with no neighbours. */
export function createGossip(): GossipState {
  return {
    eager: new Set(),
    lazy: new Set(),
    fixed: new Set(),
    seen: createSeen(),
    missing: new Map(),
    prunedAtMs: new Map(),
    announcements: new Map(),
  };
}

/**
 * Runs one step of Plumtree (Leitao et al. 2007). Deltas are pushed along a spanning tree, which forms by pruning the
 * links that deliver duplicates. `ihave` announcements on the other links repair the tree. `ctx.nowMs` is tick time.
 */
export function gossipStep(state: GossipState, event: GossipEvent, ctx: Context): GossipEffect[] {
  switch (event.type) {
    case 'tick':
      return onTick(state, ctx);
    case 'message':
      return onMessage(state, event.from, event.message, ctx);
    case 'neighbours':
      onNeighbours(state, event);
      return [];
    case 'publish': {
      const id = deltaId(event.delta);
      if (!state.seen.ids.has(id)) addSeen(state.seen, id, { atMs: ctx.nowMs, from: undefined, hops: 0 });
      return push(state, id, event.delta, 1, undefined, ctx);
    }
    case 'forward':
      return push(state, event.id, event.delta, event.hops + 1, event.from, ctx);
  }
}

function onMessage(state: GossipState, from: HostId, message: GossipMessage, ctx: Context): GossipEffect[] {
  switch (message.type) {
    case 'delta':
      return onDelta(state, from, message, ctx);
    case 'ihave':
      return onAnnouncement(state, from, message.ids, ctx);
    case 'graft':
      return onGraft(state, from, message.ids);
    case 'prune':
      if (isNeeded(state, from)) return [{ type: 'send', to: from, message: { type: 'graft', ids: [] } }];
      leaveTree(state, from, ctx);
      return [];
    default:
      return [];
  }
}

function onDelta(
  state: GossipState,
  from: HostId,
  { id, hops, delta }: Extract<GossipMessage, { type: 'delta' }>,
  ctx: Context,
): GossipEffect[] {
  if (deltaId(delta) !== id) return [];
  const before = state.seen.ids.get(id);
  if (before !== undefined) {
    // A duplicate from the same peer does not mean that the link is redundant.
    return before.from === from ? [] : prune(state, from, ctx);
  }
  addSeen(state.seen, id, { atMs: ctx.nowMs, from, hops });
  state.missing.delete(id);
  // A delta that was in flight during a prune must not make the link eager again: the peer would still treat it as
  // lazy.
  if (!wasPrunedRecently(state, from, ctx)) move(from, state.lazy, state.eager);
  return [{ type: 'deliver', id, delta, from, hops }];
}

/**
 * Prunes a link that delivered a duplicate. Concurrent broadcasts reveal the same cycle on several links, and pruning
 * all of them would disconnect part of the tree until it is repaired. The repair would add the next cycles. So the fixed
 * links, which connect all members without a cycle, are never pruned. Where a lost member leaves a gap in them, it helps
 * that a member prunes one link at a time, and never its last one.
 */
function prune(state: GossipState, from: HostId, ctx: Context): GossipEffect[] {
  const others = state.eager.has(from) ? [...state.prunedAtMs.keys()] : [from];
  if (isNeeded(state, from) || others.some((peer) => wasPrunedRecently(state, peer, ctx))) return [];
  leaveTree(state, from, ctx);
  return [{ type: 'send', to: from, message: { type: 'prune' } }];
}

const wasPrunedRecently = ({ prunedAtMs }: GossipState, peer: HostId, { nowMs }: Context): boolean =>
  nowMs < (prunedAtMs.get(peer) ?? Number.NEGATIVE_INFINITY) + gossipLimits.pruneAgainMs;

const isNeeded = ({ eager, fixed }: GossipState, peer: HostId): boolean =>
  fixed.has(peer) || (eager.size === 1 && eager.has(peer));

function leaveTree(state: GossipState, peer: HostId, { nowMs }: Context): void {
  move(peer, state.eager, state.lazy);
  if (state.lazy.has(peer)) state.prunedAtMs.set(peer, nowMs);
}

/** Pushes a delta to the eager peers, and queues an `ihave` to some lazy peers for the next tick. */
function push(
  state: GossipState,
  id: string,
  delta: Delta,
  hops: number,
  except: HostId | undefined,
  ctx: Context,
): GossipEffect[] {
  keep(state.seen, id, delta, ctx.nowMs);
  for (const peer of chooseLazy(state, except, ctx)) {
    const ids = state.announcements.get(peer) ?? [];
    ids.push(id);
    if (ids.length > gossipLimits.announcements) ids.shift();
    state.announcements.set(peer, ids);
  }
  const message: GossipMessage = { type: 'delta', id, hops, delta: compact(delta) };
  return [...state.eager].filter((peer) => peer !== except).map((to) => ({ type: 'send', to, message }));
}

/** Omits the payload of a host record that has a patch. A peer that cannot apply the patch gets the payload by `graft`. */
function compact(delta: Delta): Delta {
  if (delta.kind !== 'host' || delta.patch === undefined) return delta;
  return { ...delta, record: { ...delta.record, payload: new Uint8Array() } };
}

function chooseLazy(state: GossipState, except: HostId | undefined, ctx: Context): HostId[] {
  const others = [...state.lazy].filter((peer) => peer !== except);
  return pickSome(others, gossipLimits.lazyFanout, ctx.rng);
}

function onAnnouncement(state: GossipState, from: HostId, ids: readonly string[], ctx: Context): GossipEffect[] {
  for (const id of ids.slice(0, gossipLimits.idsPerMessage)) {
    if (state.seen.ids.has(id)) continue;
    const missing = state.missing.get(id);
    if (missing === undefined) {
      if (state.missing.size >= gossipLimits.missing) break;
      state.missing.set(id, { announcers: [from], asked: 0, dueAtMs: ctx.nowMs + gossipLimits.missingMs });
    } else if (missing.announcers.length < gossipLimits.announcers && !missing.announcers.includes(from)) {
      missing.announcers.push(from);
    }
  }
  return [];
}

/** Makes the peer eager, and sends it the requested deltas and those that were queued for announcement to it. */
function onGraft(state: GossipState, from: HostId, ids: readonly string[]): GossipEffect[] {
  move(from, state.lazy, state.eager);
  const wanted = new Set([...ids.slice(0, gossipLimits.idsPerMessage), ...(state.announcements.get(from) ?? [])]);
  state.announcements.delete(from);
  return [...wanted].flatMap((id): GossipEffect[] => {
    const kept = state.seen.kept.get(id);
    const hops = (state.seen.ids.get(id)?.hops ?? 0) + 1;
    return kept === undefined
      ? []
      : [{ type: 'send', to: from, message: { type: 'delta', id, hops, delta: kept.delta } }];
  });
}

function onTick(state: GossipState, ctx: Context): GossipEffect[] {
  expireSeen(state.seen, ctx.nowMs);
  const effects: GossipEffect[] = [];
  for (const [to, all] of state.announcements) {
    for (const ids of chunks(all)) effects.push({ type: 'send', to, message: { type: 'ihave', ids } });
  }
  state.announcements.clear();
  return [...effects, ...askForMissing(state, ctx)];
}

/** Sends `graft` for overdue deltas, to one announcer at a time. A grafted peer becomes eager. */
function askForMissing(state: GossipState, ctx: Context): GossipEffect[] {
  const wanted = new Map<HostId, string[]>();
  for (const [id, missing] of state.missing) {
    if (ctx.nowMs < missing.dueAtMs) continue;
    const announcer = missing.announcers[missing.asked];
    if (announcer === undefined) {
      state.missing.delete(id);
      continue;
    }
    missing.asked += 1;
    missing.dueAtMs = ctx.nowMs + gossipLimits.graftAgainMs;
    wanted.set(announcer, [...(wanted.get(announcer) ?? []), id]);
  }
  return [...wanted].flatMap(([to, ids]): GossipEffect[] => {
    move(to, state.lazy, state.eager);
    return chunks(ids).map((some) => ({ type: 'send', to, message: { type: 'graft', ids: some } }));
  });
}

/** Splits ids into groups that fit into one message. */
const chunks = (ids: readonly string[]): (readonly string[])[] =>
  Array.from({ length: Math.ceil(ids.length / gossipLimits.idsPerMessage) }, (_, index) =>
    ids.slice(index * gossipLimits.idsPerMessage, (index + 1) * gossipLimits.idsPerMessage),
  );

/**
 * Updates the eager and lazy sets. New `tree` peers start as eager and other new peers as lazy. If an eager peer is
 * gone, the tree may be disconnected, so all `tree` peers become eager again until duplicates prune them.
 */
function onNeighbours(state: GossipState, { peers, tree, fixed }: Neighbours): void {
  const current = new Set(peers);
  const isTreeBroken = [...state.eager].some((peer) => !current.has(peer));
  const known = new Set([...state.eager, ...state.lazy]);
  forgetOthers(state, current);
  for (const peer of tree) {
    if (!current.has(peer) || (known.has(peer) && !isTreeBroken)) continue;
    state.lazy.delete(peer);
    state.eager.add(peer);
  }
  for (const peer of peers) if (!state.eager.has(peer)) state.lazy.add(peer);
  state.fixed = new Set(fixed);
  for (const peer of fixed) move(peer, state.lazy, state.eager);
}

function forgetOthers({ eager, lazy, announcements, prunedAtMs }: GossipState, peers: ReadonlySet<HostId>): void {
  for (const known of [eager, lazy, announcements, prunedAtMs])
    for (const peer of known.keys()) if (!peers.has(peer)) known.delete(peer);
}

/** Moves a neighbour between the eager and lazy sets. Does nothing if the peer is not in the source set. */
function move(peer: HostId, from: Set<HostId>, to: Set<HostId>): void {
  if (from.delete(peer)) to.add(peer);
}
