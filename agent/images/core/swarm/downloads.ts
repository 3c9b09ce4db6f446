import type { HostId } from '../../../../protocol/ids.ts';
import { PieceSet } from '../pieces.ts';
import { bounds, slowestSharedMs } from './bounds.ts';
import { isOverdue } from './choose.ts';
import type { FetchEnd } from './events.ts';
import { type Blob, downloadsOf, type ExchangeState, type Fetch, isGetting, type Turn } from './exchange-state.ts';
import { ban, forgive, isBannedMaker, isIgnored, strike } from './faults.ts';
import type { PieceProof } from './messages.ts';
import { dropIfDone, removeNeighbour, sayBye, sayHello } from './neighbours.ts';
import { tell, tellOthers } from './news.ts';

/** The decision about an offer. */
export type Verdict = 'take' | 'decline' | 'full';

/** Decides whether to accept an offered piece from this peer now. */
export function judge(
  state: ExchangeState,
  blob: Blob,
  from: HostId,
  { piece, proof: { maker, sha256 } }: { readonly piece: number; readonly proof: PieceProof },
): Verdict {
  if (piece >= blob.have.count || isIgnored(state, blob, from)) return 'decline';
  if (blob.have.has(piece) || sha256.length !== 32 || isBannedMaker(state, blob, maker)) return 'decline';
  if (blob.oneMaker?.maker !== undefined && blob.oneMaker.maker !== maker) return 'decline';
  const coming = blob.fetches.filter((fetch) => fetch.piece === piece);
  if (coming.length > 1 || coming.some(({ isLate }) => !isLate)) return 'decline';
  if (state.nowMs < blob.fullUntilMs) return 'full';
  const isFull = blob.fetches.length >= bounds.downloadsMax || slotsHeld(state.nowMs, blob) >= bounds.downloadsPerBlob;
  return isFull || downloadsOf(state) >= bounds.downloads ? 'full' : 'take';
}

function slotsHeld(nowMs: number, { fetches, fetchTimes, sizeBytes }: Blob): number {
  const firstMs = slowestSharedMs(sizeBytes);
  return fetches.filter(
    ({ startedAtMs }) => !isOverdue(nowMs - startedAtMs, fetchTimes.usualMs, bounds.slotPatience, firstMs),
  ).length;
}

/** Accepts an offer. */
export function fetchPiece(turn: Turn, blob: Blob, piece: number, from: HostId, proof: PieceProof): void {
  const { state, effects } = turn;
  const sha256 = hexOf(proof.sha256);
  if (blob.oneMaker !== undefined && blob.oneMaker.maker === undefined) blob.oneMaker = { maker: proof.maker };
  blob.fetches.push({ piece, from, sha256, proof, startedAtMs: state.nowMs, isLate: false });
  effects.push({ type: 'fetch', digest: blob.digest, sizeBytes: blob.sizeBytes, piece, sha256, from });
  tell(turn, blob, piece, 'getting');
}

const hexOf = (bytes: Uint8Array): string => [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');

/** Handles the result of a fetch. */
export function onFetched(turn: Turn, blob: Blob, piece: number, from: HostId, end: FetchEnd): void {
  const { state } = turn;
  const fetch = blob.fetches.find((one) => one.piece === piece && one.from === from);
  if (fetch === undefined) return;
  blob.fetches = blob.fetches.filter((one) => one !== fetch);
  const neighbour = blob.neighbours.get(from);
  if (end === 'ok') {
    if (neighbour !== undefined) neighbour.isDoubted = false;
    for (const times of [blob.fetchTimes, state.fetchTimes]) times.add(state.nowMs - fetch.startedAtMs);
    forgive(blob, from);
    gain(turn, blob, piece, fetch.sha256, fetch);
    return;
  }
  if (!blob.have.has(piece) && !isGetting(blob, piece)) tell(turn, blob, piece, 'dropped', [from]);
  if (end === 'not-stored') blob.fullUntilMs = state.nowMs + bounds.fullMs;
  if (isGivenUp(turn, blob, from, end)) part(turn, blob, from);
  else if (neighbour?.isDoubted) removeNeighbour(turn, blob, from);
}

/** Penalises a peer for a failed fetch. Returns whether to drop it as a neighbour. */
function isGivenUp(turn: Turn, blob: Blob, from: HostId, end: FetchEnd): boolean {
  switch (end) {
    case 'corrupt':
      ban(turn, blob, from, 'corrupt-piece');
      return true;
    case 'stalled':
      if (!strike(turn, blob, from)) return false;
      ban(turn, blob, from, 'stalled');
      return true;
    // No ban: the peer may have discarded a damaged copy, or its link may be down.
    case 'absent':
    case 'unreachable':
      return strike(turn, blob, from);
    default:
      return false;
  }
}

function part(turn: Turn, blob: Blob, peer: HostId): void {
  if (blob.neighbours.has(peer)) sayBye(turn, blob, peer);
  removeNeighbour(turn, blob, peer);
}

/**
 * Records a new piece, announces it, and cancels other fetches of it. After the last piece it requests the digest check.
 *
 * @param fetch undefined if the piece came from the upstream
 */
export function gain(turn: Turn, blob: Blob, piece: number, sha256: string, fetch: Fetch | undefined): void {
  if (blob.isComplete || !blob.have.add(piece)) return;
  blob.sha256[piece] = sha256;
  if (fetch !== undefined) blob.proofs.set(piece, fetch.proof);
  blob.progressAtMs = turn.state.nowMs;
  const slower = blob.fetches.filter((other) => other.piece === piece).map(({ from }) => from);
  tell(turn, blob, piece, 'got', fetch === undefined ? slower : [fetch.from, ...slower]);
  for (const from of slower) turn.effects.push({ type: 'cancel', digest: blob.digest, piece, from });
  checkWhole(turn, blob);
}

/** Requests the digest check if the blob has all its pieces. */
export function checkWhole({ effects }: Turn, blob: Blob): void {
  if (blob.isComplete || blob.isChecking || !blob.have.isFull) return;
  blob.isChecking = true;
  effects.push({ type: 'complete', digest: blob.digest });
}

/** Handles the result of the digest check. After a mismatch, the download starts again. */
export function onCompleted(turn: Turn, blob: Blob, isSound: boolean): void {
  blob.isChecking = false;
  if (isSound) {
    blob.isComplete = true;
    blob.proofs.clear();
    blob.neededAtMs = turn.state.nowMs;
    for (const neighbour of [...blob.neighbours.values()]) dropIfDone(turn, blob, neighbour);
    return;
  }
  blame(turn, blob);
  blob.have = new PieceSet(blob.have.count);
  blob.sha256.fill('');
  blob.proofs.clear();
  blob.sent.fill(0);
  blob.isSeed = false;
  turn.state.uploads = turn.state.uploads.filter(({ digest }) => digest !== blob.digest);
  for (const hostId of blob.neighbours.keys()) sayHello(turn, blob, hostId, false);
}

/**
 * Handles a blob whose pieces all matched their signed hashes but whose digest is wrong. If there was one signer, it is banned.
 * If there were several, the next attempt trusts only one of them, so that another failure identifies it.
 */
function blame(turn: Turn, blob: Blob): void {
  const makers = new Set([...blob.proofs.values()].map(({ maker }) => maker));
  makers.delete(turn.state.self);
  if (makers.size > 1 || blob.oneMaker !== undefined) blob.oneMaker = { maker: undefined };
  const [liar] = makers;
  if (liar === undefined || makers.size > 1) return;
  ban(turn, blob, liar, 'false-proof');
  part(turn, blob, liar);
}

/** Endgame mode: allows overdue pieces at the end of a download to be fetched from a second peer. The first to arrive wins. */
export function endgame(turn: Turn, blob: Blob): void {
  if (
    blob.fetches.length === 0 ||
    blob.have.size + new Set(blob.fetches.map(({ piece }) => piece)).size < blob.have.count
  )
    return;
  for (const fetch of blob.fetches) {
    if (fetch.isLate || !isLate(turn, blob, fetch) || isTwice(blob, fetch)) continue;
    fetch.isLate = true;
    tellOthers(turn, blob, fetch.piece, fetch.from);
  }
}

const isLate = ({ state }: Turn, { fetchTimes }: Blob, { startedAtMs }: Fetch): boolean =>
  isOverdue(state.nowMs - startedAtMs, fetchTimes.usualMs, bounds.endgamePatience);

const isTwice = (blob: Blob, { piece }: Fetch): boolean => blob.fetches.filter((one) => one.piece === piece).length > 1;
