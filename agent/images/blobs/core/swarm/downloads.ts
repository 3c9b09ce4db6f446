import type { HostId } from '../../../../../protocol/ids.ts';
import type { PieceProof } from '../../../../foundation/mesh/core/swarm-messages.ts';
import { PieceSet } from '../pieces.ts';
import { announce, announceDroppedToOthers } from './announcements.ts';
import { isOverdue } from './choose.ts';
import { isNearerAvailable } from './distance.ts';
import type { FetchResult } from './events.ts';
import { peerLimits, slowestSharedMs } from './limits.ts';
import { dropIfDone, removeNeighbour, sendBye, sendHello } from './neighbours.ts';
import { type Blob, downloadsOf, type Fetch, isGetting, type PeerState, type Step } from './peer-state.ts';
import { ban, isBannedSigner, isIgnored, resetStrikes, strike } from './penalties.ts';

/** The decision about an offer. */
export type OfferDecision = 'take' | 'decline' | 'full';

/** Decides whether to accept an offered piece from this peer now. */
export function evaluateOffer(
  state: PeerState,
  blob: Blob,
  from: HostId,
  { piece, proof: { maker, sha256 } }: { readonly piece: number; readonly proof: PieceProof },
): OfferDecision {
  if (piece >= blob.have.count || isIgnored(state, blob, from)) return 'decline';
  if (blob.have.has(piece) || sha256.length !== 32 || isBannedSigner(state, blob, maker)) return 'decline';
  if (blob.trustedSigner?.maker !== undefined && blob.trustedSigner.maker !== maker) return 'decline';
  const coming = blob.fetches.filter((fetch) => fetch.piece === piece);
  if (coming.length > 1 || coming.some(({ isLate }) => !isLate)) return 'decline';
  if (coming.length === 0 && isNearerAvailable(state, blob, from, [piece], maker)) return 'decline';
  if (state.nowMs < blob.fullUntilMs) return 'full';
  const isFull =
    blob.fetches.length >= peerLimits.downloadsMax || slotsHeld(state.nowMs, blob) >= peerLimits.downloadsPerBlob;
  return isFull || downloadsOf(state) >= peerLimits.downloads ? 'full' : 'take';
}

function slotsHeld(nowMs: number, { fetches, fetchTimes, sizeBytes }: Blob): number {
  const firstMs = slowestSharedMs(sizeBytes);
  return fetches.filter(
    ({ startedAtMs }) => !isOverdue(nowMs - startedAtMs, fetchTimes.medianMs, peerLimits.slotTimeout, firstMs),
  ).length;
}

/** Accepts an offer. */
export function fetchPiece(step: Step, blob: Blob, piece: number, from: HostId, proof: PieceProof): void {
  const { state, effects } = step;
  const sha256 = hexOf(proof.sha256);
  if (blob.trustedSigner !== undefined && blob.trustedSigner.maker === undefined)
    blob.trustedSigner = { maker: proof.maker };
  blob.fetches.push({ piece, from, sha256, proof, startedAtMs: state.nowMs, isLate: false });
  effects.push({ type: 'fetch', digest: blob.digest, sizeBytes: blob.sizeBytes, piece, sha256, from });
  announce(step, blob, piece, 'getting');
}

const hexOf = (bytes: Uint8Array): string => [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');

/** Handles the result of a fetch. */
export function onFetched(step: Step, blob: Blob, piece: number, from: HostId, end: FetchResult): void {
  const { state } = step;
  const fetch = blob.fetches.find((one) => one.piece === piece && one.from === from);
  if (fetch === undefined) return;
  blob.fetches = blob.fetches.filter((one) => one !== fetch);
  const neighbour = blob.neighbours.get(from);
  if (end === 'ok') {
    if (neighbour !== undefined) neighbour.isPresumedDead = false;
    for (const times of [blob.fetchTimes, state.fetchTimes]) times.add(state.nowMs - fetch.startedAtMs);
    resetStrikes(blob, from);
    blob.acceptedDistance = Math.min(blob.acceptedDistance, state.distanceOf(from));
    addPiece(step, blob, piece, fetch.sha256, fetch);
    return;
  }
  if (!blob.have.has(piece) && !isGetting(blob, piece)) announce(step, blob, piece, 'dropped', [from]);
  if (end === 'not-stored') blob.fullUntilMs = state.nowMs + peerLimits.fullMs;
  if (shouldDrop(step, blob, from, end)) disconnect(step, blob, from);
  else if (neighbour?.isPresumedDead) removeNeighbour(step, blob, from);
}

/** Penalises a peer for a failed fetch. Returns whether to drop it as a neighbour. */
function shouldDrop(step: Step, blob: Blob, from: HostId, end: FetchResult): boolean {
  switch (end) {
    case 'corrupt':
      ban(step, blob, from, 'corrupt-piece');
      return true;
    case 'stalled':
      if (!strike(step, blob, from)) return false;
      ban(step, blob, from, 'stalled');
      return true;
    // No ban: the peer may have discarded a damaged copy, or its link may be down.
    case 'absent':
    case 'unreachable':
      return strike(step, blob, from);
    default:
      return false;
  }
}

function disconnect(step: Step, blob: Blob, peer: HostId): void {
  if (blob.neighbours.has(peer)) sendBye(step, blob, peer);
  removeNeighbour(step, blob, peer);
}

/**
 * Records a new piece, announces it, and cancels other fetches of it. After the last piece it requests the digest check.
 *
 * @param fetch undefined if the piece came from the upstream
 */
export function addPiece(step: Step, blob: Blob, piece: number, sha256: string, fetch: Fetch | undefined): void {
  if (blob.isComplete || !blob.have.add(piece)) return;
  blob.sha256[piece] = sha256;
  if (fetch !== undefined) blob.proofs.set(piece, fetch.proof);
  blob.progressAtMs = step.state.nowMs;
  const slower = blob.fetches.filter((other) => other.piece === piece).map(({ from }) => from);
  announce(step, blob, piece, 'got', fetch === undefined ? slower : [fetch.from, ...slower]);
  for (const from of slower) step.effects.push({ type: 'cancel', digest: blob.digest, piece, from });
  requestDigestCheck(step, blob);
}

/** Requests the digest check if the blob has all its pieces. */
export function requestDigestCheck({ effects }: Step, blob: Blob): void {
  if (blob.isComplete || blob.isChecking || !blob.have.isFull) return;
  blob.isChecking = true;
  effects.push({ type: 'complete', digest: blob.digest });
}

/** Handles the result of the digest check. After a mismatch, the download starts again. */
export function onCompleted(step: Step, blob: Blob, isValid: boolean): void {
  blob.isChecking = false;
  if (isValid) {
    blob.isComplete = true;
    blob.proofs.clear();
    blob.neededAtMs = step.state.nowMs;
    for (const neighbour of [...blob.neighbours.values()]) dropIfDone(step, blob, neighbour);
    return;
  }
  banSigner(step, blob);
  blob.have = new PieceSet(blob.have.count);
  blob.sha256.fill('');
  blob.proofs.clear();
  blob.sent.fill(0);
  blob.isSeeder = false;
  step.state.uploads = step.state.uploads.filter(({ digest }) => digest !== blob.digest);
  for (const hostId of blob.neighbours.keys()) sendHello(step, blob, hostId, false);
}

/**
 * Handles a blob whose pieces all matched their signed hashes but whose digest is wrong. If there was one signer, it is banned.
 * If there were several, the next attempt trusts only one of them, so that another failure identifies it.
 */
function banSigner(step: Step, blob: Blob): void {
  const signers = new Set([...blob.proofs.values()].map(({ maker }) => maker));
  signers.delete(step.state.self);
  if (signers.size > 1 || blob.trustedSigner !== undefined) blob.trustedSigner = { maker: undefined };
  const [signer] = signers;
  if (signer === undefined || signers.size > 1) return;
  ban(step, blob, signer, 'false-proof');
  disconnect(step, blob, signer);
}

/** Endgame mode: allows overdue pieces at the end of a download to be fetched from a second peer. The first to arrive wins. */
export function endgame(step: Step, blob: Blob): void {
  if (
    blob.fetches.length === 0 ||
    blob.have.size + new Set(blob.fetches.map(({ piece }) => piece)).size < blob.have.count
  )
    return;
  for (const fetch of blob.fetches) {
    if (fetch.isLate || !isLate(step, blob, fetch) || isTwice(blob, fetch)) continue;
    fetch.isLate = true;
    announceDroppedToOthers(step, blob, fetch.piece, fetch.from);
  }
}

const isLate = ({ state }: Step, { fetchTimes }: Blob, { startedAtMs }: Fetch): boolean =>
  isOverdue(state.nowMs - startedAtMs, fetchTimes.medianMs, peerLimits.endgameTimeout);

const isTwice = (blob: Blob, { piece }: Fetch): boolean => blob.fetches.filter((one) => one.piece === piece).length > 1;
