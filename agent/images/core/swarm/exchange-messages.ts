import type { HostId } from '../../../../protocol/ids.ts';
import { assertNever } from '../../../lib/core/context.ts';
import { PieceSet } from '../pieces.ts';
import { bounds } from './bounds.ts';
import { fetchPiece, judge } from './downloads.ts';
import type { Blob, ExchangeState, Neighbour, Turn } from './exchange-state.ts';
import { isIgnored, strike } from './faults.ts';
import type { SwarmMessage } from './messages.ts';
import { addNeighbour, clearNotes, dropIfDone, note, removeNeighbour, sayBye, sayHello } from './neighbours.ts';
import { endUpload } from './uploads.ts';

type Message<T extends SwarmMessage['type']> = Extract<SwarmMessage, { type: T }>;

/** Handles a message from a peer. */
export function onMessage(turn: Turn, from: HostId, message: SwarmMessage): void {
  if (from === turn.state.self) return;
  const blob = turn.state.blobs.get(message.digest);
  if (blob === undefined) {
    onUnknown(turn, from, message);
    return;
  }
  switch (message.type) {
    case 'swarm-hello':
      onHello(turn, blob, from, message);
      break;
    case 'swarm-have':
      onHave(turn, blob, from, message);
      break;
    case 'swarm-offer':
      onOffer(turn, blob, from, message);
      break;
    case 'swarm-decline':
      onDecline(turn, blob, from, message);
      break;
    case 'swarm-bye':
      // The peer had a reason to leave, so do not reconnect immediately.
      if (blob.neighbours.has(from) || blob.asked.has(from)) strike(turn, blob, from);
      removeNeighbour(turn, blob, from);
      break;
    default:
      assertNever(message);
  }
}

/** Handles a message about a blob that is not open. The store may have the blob. An offer gets a bye, to free the sender's slot. */
function onUnknown(turn: Turn, from: HostId, message: SwarmMessage): void {
  const { digest } = message;
  const { blobs } = turn.state;
  const hasRoom = blobs.size < bounds.blobs || [...blobs.values()].some(({ isComplete }) => isComplete);
  if (message.type === 'swarm-hello' && !message.isReply && hasRoom)
    turn.effects.push({ type: 'look', digest, from, message });
  else if (message.type === 'swarm-hello' || message.type === 'swarm-offer') sayBye(turn, { digest }, from);
}

function onHello(turn: Turn, blob: Blob, from: HostId, hello: Message<'swarm-hello'>): void {
  if (hello.sizeBytes !== blob.sizeBytes) return;
  const wasAsked = blob.asked.delete(from);
  const known = blob.neighbours.get(from);
  if (known === undefined && hello.isReply && !wasAsked) return;
  if (known === undefined && (isIgnored(turn.state, blob, from) || blob.neighbours.size >= bounds.neighbours)) {
    sayBye(turn, blob, from);
    return;
  }
  const neighbour = known ?? addNeighbour(blob, from, turn.state.nowMs);
  clearNotes(blob, neighbour);
  for (const piece of new PieceSet(blob.have.count, hello.have)) note(blob, neighbour, piece, 'got');
  for (const piece of hello.getting) if (!neighbour.have.has(piece)) note(blob, neighbour, piece, 'getting');
  for (const piece of neighbour.have) endUpload(turn.state, blob, from, piece, true);
  if (!hello.isReply) sayHello(turn, blob, from, true);
  dropIfDone(turn, blob, neighbour);
}

function onHave(turn: Turn, blob: Blob, from: HostId, { got, getting, dropped }: Message<'swarm-have'>): void {
  const neighbour = blob.neighbours.get(from);
  if (neighbour === undefined) return;
  for (const piece of got) end(turn, blob, neighbour, piece, 'got');
  for (const piece of dropped) end(turn, blob, neighbour, piece, 'dropped');
  for (const piece of getting) note(blob, neighbour, piece, 'getting');
  if (got.length + dropped.length > 0) noteRoom(turn.state, from);
  dropIfDone(turn, blob, neighbour);
}

/** A host's download limit covers all blobs, so any finished download frees capacity for all of them. */
function noteRoom({ blobs }: ExchangeState, peer: HostId): void {
  for (const { neighbours } of blobs.values()) {
    const neighbour = neighbours.get(peer);
    if (neighbour !== undefined) neighbour.fullUntilMs = 0;
  }
}

function end(turn: Turn, blob: Blob, neighbour: Neighbour, piece: number, how: 'got' | 'dropped'): void {
  note(blob, neighbour, piece, how);
  neighbour.declined.delete(piece);
  endUpload(turn.state, blob, neighbour.hostId, piece, how === 'got');
}

function onOffer(turn: Turn, blob: Blob, from: HostId, { digest, piece, proof }: Message<'swarm-offer'>): void {
  if (!blob.neighbours.has(from)) {
    sayBye(turn, blob, from);
    return;
  }
  const verdict = judge(turn.state, blob, from, { piece, proof });
  if (verdict === 'take') fetchPiece(turn, blob, piece, from, proof);
  else
    turn.effects.push({
      type: 'send',
      to: from,
      message: { type: 'swarm-decline', digest, piece, isFull: verdict === 'full' },
    });
}

/** Returns whether an offer would be accepted now. Only then does its signature need to be verified. */
export function isWelcome(state: ExchangeState, from: HostId, offer: Message<'swarm-offer'>): boolean {
  const blob = state.blobs.get(offer.digest);
  return blob?.neighbours.has(from) === true && judge(state, blob, from, offer) === 'take';
}

function onDecline(turn: Turn, blob: Blob, from: HostId, { piece, isFull }: Message<'swarm-decline'>): void {
  const neighbour = blob.neighbours.get(from);
  if (neighbour === undefined) return;
  endUpload(turn.state, blob, from, piece, false);
  if (isFull) {
    neighbour.fullUntilMs = turn.state.nowMs + bounds.fullMs;
    return;
  }
  neighbour.declined.add(piece);
  neighbour.declinedUntilMs = turn.state.nowMs + bounds.declinedMs;
}
