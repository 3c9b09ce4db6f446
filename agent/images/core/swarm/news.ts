import type { HostId } from '../../../../protocol/ids.ts';
import { bounds, EXCHANGE_TICK_MS } from './bounds.ts';
import type { Blob, Neighbour, News, Turn } from './exchange-state.ts';

/**
 * Queues a have-announcement about one piece for all neighbours. It is sent immediately in two cases:
 *
 * - The neighbour offered the piece, so it holds an upload slot until it gets the result.
 * - Transfers are fast and the announcement affects what the neighbour offers (up to `announcementsPerTick`).
 *
 * Otherwise it is piggybacked on the next message, or sent after `announceDelay` or `idleAnnounceDelay`.
 */
export function tell(turn: Turn, blob: Blob, piece: number, news: News, offeredBy: readonly HostId[] = []): void {
  const areAtOnce = waitMs(turn, blob, bounds.newsWait) === 0;
  for (const neighbour of blob.neighbours.values()) {
    neighbour.news.set(piece, news);
    const isUrgent = areAtOnce && decides(neighbour, piece, news) && neighbour.told < bounds.newsPerTick;
    if (offeredBy.includes(neighbour.hostId) || isUrgent) flush(turn, blob, neighbour);
  }
}

/** Returns whether an update affects what a neighbour offers. It must have or be downloading the piece, and not know yet. */
const decides = (neighbour: Neighbour, piece: number, news: News): boolean =>
  (neighbour.have.has(piece) || neighbour.getting.has(piece)) && isUnexpected(neighbour, piece, news);

/** The arrival of a piece that was already announced as downloading is expected. */
const isUnexpected = ({ informed }: Neighbour, piece: number, news: News): boolean =>
  news === 'dropped' || !informed.has(piece);

/** Returns how long announcements may be delayed, based on the median transfer time. */
function waitMs(
  { state }: Turn,
  { fetchTimes }: Blob,
  { share, mostMs }: { readonly share: number; readonly mostMs: number },
): number {
  const usualMs = fetchTimes.usualMs ?? state.fetchTimes.usualMs ?? 0;
  const ms = Math.min(mostMs, usualMs * share);
  return ms < EXCHANGE_TICK_MS ? 0 : ms;
}

/** Sends the announcements whose delay has passed. Called once per tick. */
export function flushDue(turn: Turn, blob: Blob): void {
  if (blob.neighbours.size === 0) return;
  const newsWaitMs = waitMs(turn, blob, bounds.newsWait);
  const idleNewsWaitMs = waitMs(turn, blob, bounds.idleNewsWait);
  for (const neighbour of blob.neighbours.values()) {
    neighbour.told = 0;
    const isAwaited = [...neighbour.news].some(([piece, news]) => decides(neighbour, piece, news));
    if (turn.state.nowMs - neighbour.toldAtMs >= (isAwaited ? newsWaitMs : idleNewsWaitMs))
      flush(turn, blob, neighbour);
  }
}

/**
 * Piggybacks the pending announcements of all blobs on any message that this step sends to a peer. They share one frame, and
 * a frame costs several times more to process than an extra message in it.
 */
export function flushAlong(turn: Turn): void {
  const peers = new Set(turn.effects.flatMap((effect) => ('to' in effect ? [effect.to] : [])));
  if (peers.size === 0) return;
  for (const blob of turn.state.blobs.values()) {
    if (blob.neighbours.size === 0) continue;
    for (const peer of peers) {
      const neighbour = blob.neighbours.get(peer);
      if (neighbour === undefined) continue;
      if ([...neighbour.news].some(([piece, news]) => isUnexpected(neighbour, piece, news)))
        flush(turn, blob, neighbour);
    }
  }
}

/** Announces a piece as dropped to all neighbours except its current sender, so that they may offer it too. */
export function tellOthers(turn: Turn, blob: Blob, piece: number, sender: HostId): void {
  for (const neighbour of blob.neighbours.values()) {
    if (neighbour.hostId === sender) continue;
    neighbour.news.set(piece, 'dropped');
    flush(turn, blob, neighbour);
  }
}

/** Sends one neighbour's pending announcements. */
export function flush({ effects, state }: Turn, blob: Blob, neighbour: Neighbour): void {
  if (neighbour.news.size === 0) return;
  const lists: Record<News, number[]> = { got: [], getting: [], dropped: [] };
  for (const [piece, news] of neighbour.news) {
    lists[news].push(piece);
    if (news === 'dropped') neighbour.informed.delete(piece);
    else neighbour.informed.add(piece);
  }
  neighbour.news.clear();
  neighbour.told += 1;
  neighbour.toldAtMs = state.nowMs;
  effects.push({ type: 'send', to: neighbour.hostId, message: { type: 'swarm-have', digest: blob.digest, ...lists } });
}
