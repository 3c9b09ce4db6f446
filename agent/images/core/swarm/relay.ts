import { bounds } from './bounds.ts';
import { type Blob, type ExchangeState, type Fetch, isAmongFew } from './exchange-state.ts';

/*
 * Where all hosts are each other's neighbours, the one that got a piece from its maker, its *relay*, offers it to all the others
 * (Li, Chou, Zhang 2005, Mutualcast). If those offered it too, it would be offered twice before either hears of the other.
 */

/** Whether relays are left to their work. Not towards the end: then the last pieces have to get round quickly, by all who have them. */
export function isRelayed({ blobs }: ExchangeState, blob: Blob): boolean {
  if (!isAmongFew(blob)) return false;
  let missing = 0;
  for (const { have } of blobs.values()) missing += have.count - have.size;
  return missing > bounds.relay.endPieces;
}

/** A piece has come. One from a relay is not offered for as long as the relay takes to offer it to the others. */
export function holdBack(state: ExchangeState, blob: Blob, { piece, from, proof }: Fetch): void {
  const forMs = bounds.relay.pieceTimes * (state.fetchTimes.usualMs ?? 0);
  if (from === proof.maker || forMs === 0 || !isRelayed(state, blob)) return;
  blob.heldBack.add(piece);
  blob.releases.push({ piece, atMs: state.nowMs + forMs });
}

/** What relays have had their time for may be offered. Once a tick. */
export function releaseDue(state: ExchangeState, blob: Blob): void {
  if (blob.releases.length === 0) return;
  const dueMs = isRelayed(state, blob) ? state.nowMs : Number.POSITIVE_INFINITY;
  for (const { piece, atMs } of blob.releases) if (atMs <= dueMs) blob.heldBack.delete(piece);
  blob.releases = blob.releases.filter(({ atMs }) => atMs > dueMs);
}
