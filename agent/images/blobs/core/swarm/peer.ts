import type { Digest } from '../../../../../protocol/digest.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { assertNever, type Context } from '../../../../foundation/lib/core/context.ts';
import { PieceSet } from '../pieces.ts';
import { flushDue, piggyback } from './announcements.ts';
import { Distance } from './distance.ts';
import { addPiece, endgame, onCompleted, onFetched, requestDigestCheck } from './downloads.ts';
import type { PeerEffect, PeerEvent } from './events.ts';
import { peerLimits, SWARM_TICK_MS } from './limits.ts';
import { connectTo, hasStopped, isUseful, removeNeighbour, sendBye, sendHello } from './neighbours.ts';
import { onMessage } from './peer-messages.ts';
import { type Blob, newBlob, type PeerState, type Step } from './peer-state.ts';
import { strike } from './penalties.ts';
import { expireUploads, fillSlots } from './uploads.ts';

export { wouldAccept } from './peer-messages.ts';
export { createPeer, isIdle, type PeerState } from './peer-state.ts';

/**
 * Runs one step of a host's swarm peer, which decides which pieces to send and receive. The caller must apply the effects in
 * order.
 *
 * A host gets peers from the tracker and sends each a hello to become its neighbour. Neighbours announce the pieces that they
 * have or are downloading. Unlike in BitTorrent, the sender chooses: with a free upload slot it offers a piece, and the
 * receiver fetches or declines it. Slots take the place of choking, and let a seeder send every piece once before any repeats.
 */
export function stepPeer(state: PeerState, event: PeerEvent, { rng }: Context): PeerEffect[] {
  const step: Step = { state, rng, effects: [] };
  onEvent(step, event);
  fillSlots(step);
  piggyback(step);
  return step.effects;
}

function onEvent(step: Step, event: PeerEvent): void {
  switch (event.type) {
    case 'opened':
      onOpened(step, event);
      break;
    case 'message':
      onMessage(step, event.from, event.message);
      break;
    case 'gone':
      onGone(step, event.peer);
      break;
    case 'tick':
      onTick(step);
      break;
    case 'closed':
    case 'peers':
    case 'origin-piece':
    case 'fetched':
    case 'completed': {
      const blob = step.state.blobs.get(event.digest);
      // Fetches and digest checks can finish after their blob was closed.
      if (blob !== undefined) onBlobEvent(step, blob, event);
      break;
    }
    default:
      assertNever(event);
  }
}

type BlobEvent = Extract<PeerEvent, { type: 'closed' | 'peers' | 'origin-piece' | 'fetched' | 'completed' }>;

function onBlobEvent(step: Step, blob: Blob, event: BlobEvent): void {
  switch (event.type) {
    case 'closed':
      close(step, blob);
      break;
    case 'peers':
      if (!blob.isComplete) connectTo(step, blob, event.peers);
      break;
    case 'origin-piece':
      blob.isSeeder = true;
      addPiece(step, blob, event.piece, event.sha256, undefined);
      break;
    case 'fetched':
      onFetched(step, blob, event.piece, event.from, event.end);
      break;
    case 'completed':
      onCompleted(step, blob, event.isValid);
      break;
    default:
      assertNever(event);
  }
}

function onOpened(step: Step, event: Extract<PeerEvent, { type: 'opened' }>): void {
  const { state, effects } = step;
  const { digest, sizeBytes } = event;
  const known = state.blobs.get(digest);
  const blob = known?.sizeBytes === sizeBytes ? known : openBlob(step, digest, sizeBytes);
  blob.have = event.isComplete ? PieceSet.full(blob.have.count) : new PieceSet(blob.have.count, event.have);
  blob.sha256 = Array.from({ length: blob.have.count }, (_, piece) => event.sha256[piece] ?? '');
  for (const piece of blob.proofs.keys()) if (event.isComplete || !blob.have.has(piece)) blob.proofs.delete(piece);
  blob.isComplete = event.isComplete;
  blob.isChecking = false;
  for (const { piece, from } of blob.fetches)
    if (blob.have.has(piece)) effects.push({ type: 'cancel', digest, piece, from });
  for (const hostId of blob.neighbours.keys()) sendHello(step, blob, hostId, false);
  requestDigestCheck(step, blob);
}

function openBlob(step: Step, digest: Digest, sizeBytes: number): Blob {
  const { state } = step;
  const known = state.blobs.get(digest);
  if (known !== undefined) close(step, known);
  const blob = newBlob(digest, sizeBytes, state.nowMs);
  state.blobs.set(digest, blob);
  if (state.blobs.size > peerLimits.blobs) closeOldestComplete(step, blob);
  return blob;
}

/** Closes the complete blob that has been unused for the longest time. A peer that needs it can send a new hello. */
function closeOldestComplete(step: Step, except: Blob): void {
  const whole = [...step.state.blobs.values()].filter((blob) => blob.isComplete && blob !== except);
  const [oldest] = whole.sort((a, b) => a.neededAtMs - b.neededAtMs);
  if (oldest !== undefined) close(step, oldest);
}

function close(step: Step, blob: Blob): void {
  const { state, effects } = step;
  for (const { piece, from } of blob.fetches) effects.push({ type: 'cancel', digest: blob.digest, piece, from });
  for (const peer of [...blob.neighbours.keys(), ...blob.pendingHellos.keys()]) {
    removeNeighbour(step, blob, peer);
    sendBye(step, blob, peer);
  }
  state.blobs.delete(blob.digest);
}

/** A busy host can be declared dead by mistake, so a neighbour that is sending a piece is kept until that transfer ends. */
function onGone(step: Step, peer: HostId): void {
  for (const blob of step.state.blobs.values()) {
    const neighbour = blob.neighbours.get(peer);
    if (neighbour !== undefined && blob.fetches.some(({ from }) => from === peer)) neighbour.isPresumedDead = true;
    else removeNeighbour(step, blob, peer);
  }
}

function onTick(step: Step): void {
  const { state } = step;
  state.nowMs += SWARM_TICK_MS;
  expireUploads(step);
  for (const blob of [...state.blobs.values()]) {
    expireTimers(step, blob);
    if (!blob.isComplete) onTickOfWanted(step, blob);
    else forgetIdle(step, blob);
    flushDue(step, blob);
  }
}

function expireTimers(step: Step, blob: Blob): void {
  const { nowMs } = step.state;
  for (const [peer, atMs] of blob.pendingHellos) {
    if (nowMs - atMs < peerLimits.helloMs) continue;
    blob.pendingHellos.delete(peer);
    strike(step, blob, peer);
  }
  for (const { declined, declinedUntilMs } of blob.neighbours.values())
    if (declined.size > 0 && nowMs >= declinedUntilMs) for (const piece of [...declined]) declined.delete(piece);
}

/** Closes a complete blob once no neighbour needs it. */
function forgetIdle(step: Step, blob: Blob): void {
  const { nowMs } = step.state;
  if (nowMs - blob.neededAtMs < peerLimits.idleMs) return;
  // A silent neighbour that lacks pieces is kept for as long as it is a member. The `gone` event removes it.
  if (blob.neighbours.size === 0) step.state.blobs.delete(blob.digest);
}

function onTickOfWanted(step: Step, blob: Blob): void {
  const { nowMs } = step.state;
  endgame(step, blob);
  // A nearer peer may claim pieces that it never sends.
  if (hasStopped(step.state, blob)) blob.acceptedDistance = Distance.relayed;
  if (blob.heldBack.length > 0) connectTo(step, blob, []);
  if (nowMs - blob.progressAtMs >= peerLimits.singleSignerMs) blob.trustedSigner = undefined;
  if (nowMs - blob.askedForPeersAtMs < peerLimits.needPeersMs || blob.have.isFull) return;
  const isStuck = hasStopped(step.state, blob);
  const useful = [...blob.neighbours.values()].filter((neighbour) => isUseful(blob, neighbour)).length;
  if (!isStuck && useful >= peerLimits.usefulNeighbours) return;
  blob.askedForPeersAtMs = nowMs;
  step.effects.push({ type: 'need-peers', digest: blob.digest });
  if (!isStuck) return;
  // Resend the full state, in case earlier messages were lost.
  for (const { hostId, helloAtMs } of blob.neighbours.values())
    if (nowMs - helloAtMs >= peerLimits.resendHelloMs) sendHello(step, blob, hostId, false);
}
