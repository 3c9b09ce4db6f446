import type { HostId } from '../../../../../protocol/ids.ts';
import { peerLimits, SWARM_TICK_MS } from './limits.ts';
import type { Blob, HaveUpdate, Neighbour, Step } from './peer-state.ts';

/**
 * Queues a have-announcement about one piece for all neighbours. It is sent immediately in two cases:
 *
 * - The neighbour offered the piece, so it holds an upload slot until it gets the result.
 * - Transfers are fast and the announcement affects what the neighbour offers (up to `announcementsPerTick`).
 *
 * Otherwise it is piggybacked on the next message, or sent after `announceDelay` or `idleAnnounceDelay`.
 */
export function announce(
  step: Step,
  blob: Blob,
  piece: number,
  update: HaveUpdate,
  offeredBy: readonly HostId[] = [],
): void {
  const isImmediate = waitMs(step, blob, peerLimits.announceDelay) === 0;
  for (const neighbour of blob.neighbours.values()) {
    neighbour.pendingUpdates.set(piece, update);
    const isUrgent =
      isImmediate &&
      affectsOffers(neighbour, piece, update) &&
      neighbour.sentThisTick < peerLimits.announcementsPerTick;
    if (offeredBy.includes(neighbour.hostId) || isUrgent) flush(step, blob, neighbour);
  }
}

/** Returns whether an update affects what a neighbour offers. It must have or be downloading the piece, and not know yet. */
const affectsOffers = (neighbour: Neighbour, piece: number, update: HaveUpdate): boolean =>
  (neighbour.have.has(piece) || neighbour.getting.has(piece)) && isUnexpected(neighbour, piece, update);

/** The arrival of a piece that was already announced as downloading is expected. */
const isUnexpected = ({ announced }: Neighbour, piece: number, update: HaveUpdate): boolean =>
  update === 'dropped' || !announced.has(piece);

/** Returns how long announcements may be delayed, based on the median transfer time. */
function waitMs(
  { state }: Step,
  { fetchTimes }: Blob,
  { share, maxMs }: { readonly share: number; readonly maxMs: number },
): number {
  const medianMs = fetchTimes.medianMs ?? state.fetchTimes.medianMs ?? 0;
  const ms = Math.min(maxMs, medianMs * share);
  return ms < SWARM_TICK_MS ? 0 : ms;
}

/** Sends the announcements whose delay has passed. Called once per tick. */
export function flushDue(step: Step, blob: Blob): void {
  if (blob.neighbours.size === 0) return;
  const delayMs = waitMs(step, blob, peerLimits.announceDelay);
  const idleDelayMs = waitMs(step, blob, peerLimits.idleAnnounceDelay);
  for (const neighbour of blob.neighbours.values()) {
    neighbour.sentThisTick = 0;
    const isAwaited = [...neighbour.pendingUpdates].some(([piece, update]) => affectsOffers(neighbour, piece, update));
    if (step.state.nowMs - neighbour.announcedAtMs >= (isAwaited ? delayMs : idleDelayMs)) flush(step, blob, neighbour);
  }
}

/**
 * Piggybacks the pending announcements of all blobs on any message that this step sends to a peer. They share one frame, and
 * a frame costs several times more to process than an extra message in it.
 */
export function piggyback(step: Step): void {
  const peers = new Set(step.effects.flatMap((effect) => ('to' in effect ? [effect.to] : [])));
  if (peers.size === 0) return;
  for (const blob of step.state.blobs.values()) {
    if (blob.neighbours.size === 0) continue;
    for (const peer of peers) {
      const neighbour = blob.neighbours.get(peer);
      if (neighbour === undefined) continue;
      if ([...neighbour.pendingUpdates].some(([piece, update]) => isUnexpected(neighbour, piece, update)))
        flush(step, blob, neighbour);
    }
  }
}

/** Announces a piece as dropped to all neighbours except its current sender, so that they may offer it too. */
export function announceDroppedToOthers(step: Step, blob: Blob, piece: number, sender: HostId): void {
  for (const neighbour of blob.neighbours.values()) {
    if (neighbour.hostId === sender) continue;
    neighbour.pendingUpdates.set(piece, 'dropped');
    flush(step, blob, neighbour);
  }
}

/** Sends one neighbour's pending announcements. */
export function flush({ effects, state }: Step, blob: Blob, neighbour: Neighbour): void {
  if (neighbour.pendingUpdates.size === 0) return;
  const lists: Record<HaveUpdate, number[]> = { got: [], getting: [], dropped: [] };
  for (const [piece, update] of neighbour.pendingUpdates) {
    lists[update].push(piece);
    if (update === 'dropped') neighbour.announced.delete(piece);
    else neighbour.announced.add(piece);
  }
  neighbour.pendingUpdates.clear();
  neighbour.sentThisTick += 1;
  neighbour.announcedAtMs = state.nowMs;
  effects.push({ type: 'send', to: neighbour.hostId, message: { type: 'swarm-have', digest: blob.digest, ...lists } });
}
