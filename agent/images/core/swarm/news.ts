import type { HostId } from '../../../../protocol/ids.ts';
import { bounds, EXCHANGE_TICK_MS } from './bounds.ts';
import type { Blob, Neighbour, News, Turn } from './exchange-state.ts';

/**
 * Tells neighbours what changed of a piece here. Who offered it holds a slot until it knows, so it is told at once. That a piece
 * is being got keeps those who have it from offering it, so where pieces pass quickly they are told at once too, until `newsPerTick` in this
 * tick. To the others it changes nothing yet. What is not told at once goes with the next message, after `newsWait` or `idleNewsWait` at the latest.
 */
export function tell(turn: Turn, blob: Blob, piece: number, news: News, offeredBy: readonly HostId[] = []): void {
  const areAtOnce = waitMs(turn, blob, bounds.newsWait) === 0;
  for (const neighbour of blob.neighbours.values()) {
    neighbour.news.set(piece, news);
    const isUrgent = areAtOnce && decides(neighbour, piece, news) && neighbour.told < bounds.newsPerTick;
    if (offeredBy.includes(neighbour.hostId) || isUrgent) flush(turn, blob, neighbour);
  }
}

/** Whether a neighbour offers other pieces when it knows: it must have this one, or soon, and not be informed yet. */
const decides = (neighbour: Neighbour, piece: number, news: News): boolean =>
  (neighbour.have.has(piece) || neighbour.getting.has(piece)) && isUnexpected(neighbour, piece, news);

/** That a piece has come which was said to be on its way is expected. */
const isUnexpected = ({ informed }: Neighbour, piece: number, news: News): boolean =>
  news === 'dropped' || !informed.has(piece);

/** How long news may be late, by the time that a piece takes. */
function waitMs(
  { state }: Turn,
  { fetchTimes }: Blob,
  { share, mostMs }: { readonly share: number; readonly mostMs: number },
): number {
  const usualMs = fetchTimes.usualMs ?? state.fetchTimes.usualMs ?? 0;
  const ms = Math.min(mostMs, usualMs * share);
  return ms < EXCHANGE_TICK_MS ? 0 : ms;
}

/** Sends what has waited long enough. Once a tick. */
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
 * Whoever is sent something in this step gets the news of all blobs with it. They share a frame, which costs both sides several times
 * as much as a message in it.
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

/** Others than the one that is sending it may offer the piece. */
export function tellOthers(turn: Turn, blob: Blob, piece: number, sender: HostId): void {
  for (const neighbour of blob.neighbours.values()) {
    if (neighbour.hostId === sender) continue;
    neighbour.news.set(piece, 'dropped');
    flush(turn, blob, neighbour);
  }
}

/** Sends what waits for one neighbour. */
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
