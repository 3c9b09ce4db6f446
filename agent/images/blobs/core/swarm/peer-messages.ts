import type { HostId } from '../../../../../protocol/ids.ts';
import { assertNever } from '../../../../foundation/lib/core/context.ts';
import type { SwarmMessage } from '../../../../foundation/mesh/core/swarm-messages.ts';
import { PieceSet } from '../pieces.ts';
import { evaluateOffer, fetchPiece } from './downloads.ts';
import { peerLimits } from './limits.ts';
import {
  addNeighbour,
  clearPieces,
  dropIfDone,
  recordUpdate,
  removeNeighbour,
  sendBye,
  sendHello,
} from './neighbours.ts';
import type { Blob, Neighbour, PeerState, Step } from './peer-state.ts';
import { isIgnored, strike } from './penalties.ts';
import { endUpload } from './uploads.ts';

type Message<T extends SwarmMessage['type']> = Extract<SwarmMessage, { type: T }>;

/** Handles a message from a peer. */
export function onMessage(step: Step, from: HostId, message: SwarmMessage): void {
  if (from === step.state.self) return;
  const blob = step.state.blobs.get(message.digest);
  if (blob === undefined) {
    onUnknown(step, from, message);
    return;
  }
  switch (message.type) {
    case 'swarm-hello':
      onHello(step, blob, from, message);
      break;
    case 'swarm-have':
      onHave(step, blob, from, message);
      break;
    case 'swarm-offer':
      onOffer(step, blob, from, message);
      break;
    case 'swarm-decline':
      onDecline(step, blob, from, message);
      break;
    case 'swarm-bye':
      // The peer had a reason to leave, so do not reconnect immediately.
      if (blob.neighbours.has(from) || blob.pendingHellos.has(from)) strike(step, blob, from);
      removeNeighbour(step, blob, from);
      break;
    default:
      assertNever(message);
  }
}

/** Handles a message about a blob that is not open. The store may have the blob. An offer gets a bye, to free the sender's slot. */
function onUnknown(step: Step, from: HostId, message: SwarmMessage): void {
  const { digest } = message;
  const { blobs } = step.state;
  const hasCapacity = blobs.size < peerLimits.blobs || [...blobs.values()].some(({ isComplete }) => isComplete);
  if (message.type === 'swarm-hello' && !message.isReply && hasCapacity)
    step.effects.push({ type: 'lookup', digest, from, message });
  else if (message.type === 'swarm-hello' || message.type === 'swarm-offer') sendBye(step, { digest }, from);
}

function onHello(step: Step, blob: Blob, from: HostId, hello: Message<'swarm-hello'>): void {
  if (hello.sizeBytes !== blob.sizeBytes) return;
  const wasPending = blob.pendingHellos.delete(from);
  const known = blob.neighbours.get(from);
  if (known === undefined && hello.isReply && !wasPending) return;
  if (known === undefined && (isIgnored(step.state, blob, from) || blob.neighbours.size >= peerLimits.neighbours)) {
    sendBye(step, blob, from);
    return;
  }
  const neighbour = known ?? addNeighbour(blob, from, step.state.nowMs);
  clearPieces(blob, neighbour);
  for (const piece of new PieceSet(blob.have.count, hello.have)) recordUpdate(blob, neighbour, piece, 'got');
  for (const piece of hello.getting) if (!neighbour.have.has(piece)) recordUpdate(blob, neighbour, piece, 'getting');
  for (const piece of neighbour.have) endUpload(step.state, blob, from, piece, true);
  if (!hello.isReply) sendHello(step, blob, from, true);
  dropIfDone(step, blob, neighbour);
}

function onHave(step: Step, blob: Blob, from: HostId, { got, getting, dropped }: Message<'swarm-have'>): void {
  const neighbour = blob.neighbours.get(from);
  if (neighbour === undefined) return;
  for (const piece of got) end(step, blob, neighbour, piece, 'got');
  for (const piece of dropped) end(step, blob, neighbour, piece, 'dropped');
  for (const piece of getting) recordUpdate(blob, neighbour, piece, 'getting');
  if (got.length + dropped.length > 0) markCapacityFree(step.state, from);
  dropIfDone(step, blob, neighbour);
}

/** A host's download limit covers all blobs, so any finished download frees capacity for all of them. */
function markCapacityFree({ blobs }: PeerState, peer: HostId): void {
  for (const { neighbours } of blobs.values()) {
    const neighbour = neighbours.get(peer);
    if (neighbour !== undefined) neighbour.fullUntilMs = 0;
  }
}

function end(step: Step, blob: Blob, neighbour: Neighbour, piece: number, how: 'got' | 'dropped'): void {
  recordUpdate(blob, neighbour, piece, how);
  neighbour.declined.delete(piece);
  endUpload(step.state, blob, neighbour.hostId, piece, how === 'got');
}

function onOffer(step: Step, blob: Blob, from: HostId, { digest, piece, proof }: Message<'swarm-offer'>): void {
  if (!blob.neighbours.has(from)) {
    sendBye(step, blob, from);
    return;
  }
  const decision = evaluateOffer(step.state, blob, from, { piece, proof });
  if (decision === 'take') fetchPiece(step, blob, piece, from, proof);
  else
    step.effects.push({
      type: 'send',
      to: from,
      message: { type: 'swarm-decline', digest, piece, isFull: decision === 'full' },
    });
}

/** Returns whether an offer would be accepted now. Only then does its signature need to be verified. */
export function wouldAccept(state: PeerState, from: HostId, offer: Message<'swarm-offer'>): boolean {
  const blob = state.blobs.get(offer.digest);
  return blob?.neighbours.has(from) === true && evaluateOffer(state, blob, from, offer) === 'take';
}

function onDecline(step: Step, blob: Blob, from: HostId, { piece, isFull }: Message<'swarm-decline'>): void {
  const neighbour = blob.neighbours.get(from);
  if (neighbour === undefined) return;
  endUpload(step.state, blob, from, piece, false);
  if (isFull) {
    neighbour.fullUntilMs = step.state.nowMs + peerLimits.fullMs;
    return;
  }
  neighbour.declined.add(piece);
  neighbour.declinedUntilMs = step.state.nowMs + peerLimits.declinedMs;
}
