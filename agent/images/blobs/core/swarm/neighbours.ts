import type { HostId } from '../../../../../protocol/ids.ts';
import type { SwarmMessage } from '../../../../foundation/mesh/core/swarm-messages.ts';
import { PieceSet } from '../pieces.ts';
import { flush } from './announcements.ts';
import { isOverdue } from './choose.ts';
import { isHeldBack } from './distance.ts';
import { firstPieceMs, peerLimits } from './limits.ts';
import { type Blob, gettingOf, type HaveUpdate, type Neighbour, type PeerState, type Step } from './peer-state.ts';
import { isIgnored } from './penalties.ts';

/** Adds a neighbour with no known pieces. */
export function addNeighbour(blob: Blob, hostId: HostId, nowMs: number): Neighbour {
  const { count } = blob.have;
  const neighbour: Neighbour = {
    hostId,
    have: new PieceSet(count),
    getting: new PieceSet(count),
    declined: new PieceSet(count),
    declinedUntilMs: 0,
    fullUntilMs: 0,
    firstCopyAt: 0,
    isPresumedDead: false,
    pendingUpdates: new Map(),
    announced: new PieceSet(count),
    sentThisTick: 0,
    announcedAtMs: nowMs,
    helloAtMs: nowMs,
  };
  blob.neighbours.set(hostId, neighbour);
  return neighbour;
}

const holdsOrGets = ({ have, getting }: Neighbour, piece: number): boolean => have.has(piece) || getting.has(piece);

/** Records a neighbour's update for one piece and adjusts the piece's availability. */
export function recordUpdate(blob: Blob, neighbour: Neighbour, piece: number, update: HaveUpdate): void {
  if (piece >= blob.have.count) return;
  const before = holdsOrGets(neighbour, piece);
  if (update === 'got') neighbour.have.add(piece);
  if (update === 'getting') neighbour.getting.add(piece);
  else neighbour.getting.delete(piece);
  const after = holdsOrGets(neighbour, piece);
  if (before !== after) blob.availability[piece] = (blob.availability[piece] ?? 0) + (after ? 1 : -1);
}

/** Forgets everything that the neighbour has announced. */
export function clearPieces(blob: Blob, neighbour: Neighbour): void {
  for (let piece = 0; piece < blob.have.count; piece++) {
    if (holdsOrGets(neighbour, piece)) blob.availability[piece] = Math.max(0, (blob.availability[piece] ?? 0) - 1);
    neighbour.have.delete(piece);
    neighbour.getting.delete(piece);
    neighbour.declined.delete(piece);
  }
  neighbour.fullUntilMs = 0;
}

/** Removes a neighbour and the offers made to it. Fetches from it are left to finish. */
export function removeNeighbour(step: Step, blob: Blob, hostId: HostId): void {
  const neighbour = blob.neighbours.get(hostId);
  blob.pendingHellos.delete(hostId);
  if (neighbour === undefined) return;
  clearPieces(blob, neighbour);
  blob.neighbours.delete(hostId);
  const { state } = step;
  for (const upload of state.uploads) {
    if (upload.digest !== blob.digest || upload.to !== hostId) continue;
    blob.sent[upload.piece] = Math.max(0, (blob.sent[upload.piece] ?? 0) - 1);
  }
  state.uploads = state.uploads.filter(({ digest, to }) => digest !== blob.digest || to !== hostId);
}

/** Disconnects when both sides have all pieces. It flushes announcements first, or the neighbour would wait forever. */
export function dropIfDone(step: Step, blob: Blob, neighbour: Neighbour): void {
  if (!blob.isComplete || !neighbour.have.isFull) return;
  flush(step, blob, neighbour);
  removeNeighbour(step, blob, neighbour.hostId);
}

const helloOf = (blob: Blob, isReply: boolean): SwarmMessage => ({
  type: 'swarm-hello',
  digest: blob.digest,
  sizeBytes: blob.sizeBytes,
  have: new Uint8Array(blob.have.bits),
  getting: gettingOf(blob),
  isReply,
});

/** Sends a hello with this host's full state, which replaces any pending announcements. */
export function sendHello(step: Step, blob: Blob, to: HostId, isReply: boolean): void {
  const neighbour = blob.neighbours.get(to);
  if (neighbour !== undefined) {
    neighbour.pendingUpdates.clear();
    neighbour.announced = new PieceSet(blob.have.count, blob.have.bits);
    for (const piece of gettingOf(blob)) neighbour.announced.add(piece);
    neighbour.helloAtMs = step.state.nowMs;
  }
  step.effects.push({ type: 'send', to, message: helloOf(blob, isReply) });
}

export const sendBye = (step: Step, blob: Pick<Blob, 'digest'>, to: HostId): void => {
  step.effects.push({ type: 'send', to, message: { type: 'swarm-bye', digest: blob.digest } });
};

/** Returns whether the neighbour has or is downloading a piece that this host lacks. */
export function isUseful(blob: Blob, { have, getting }: Neighbour): boolean {
  return have.bits.some((byte, index) => ((byte | (getting.bits[index] ?? 0)) & ~(blob.have.bits[index] ?? 0)) !== 0);
}

/** Returns whether pieces have stopped arriving. */
export const hasStopped = ({ nowMs }: PeerState, { progressAtMs, fetchTimes, sizeBytes }: Blob): boolean =>
  isOverdue(nowMs - progressAtMs, fetchTimes.medianMs, peerLimits.stuckTimeout, firstPieceMs(sizeBytes));

/** Sends hellos to new peers, nearest first and otherwise in the given order, up to the neighbour limit. */
export function connectTo(step: Step, blob: Blob, peers: readonly HostId[]): void {
  const { state } = step;
  const isStuck = hasStopped(state, blob);
  const limit = isStuck ? peerLimits.neighbours : peerLimits.neighboursWanted;
  const all = [...new Set([...peers, ...blob.heldBack])].slice(0, peerLimits.neighbours);
  blob.heldBack = [];
  for (const peer of all.sort((a, b) => state.distanceOf(a) - state.distanceOf(b))) {
    if (
      peer === state.self ||
      blob.neighbours.has(peer) ||
      blob.pendingHellos.has(peer) ||
      isIgnored(state, blob, peer)
    )
      continue;
    if (isHeldBack(state, blob, peer)) {
      blob.heldBack.push(peer);
      continue;
    }
    if (blob.neighbours.size + blob.pendingHellos.size >= limit && !(isStuck && dropUseless(step, blob))) return;
    blob.pendingHellos.set(peer, state.nowMs);
    sendHello(step, blob, peer, false);
  }
}

/** Drops a random neighbour that has no useful pieces. Returns whether there was one. */
function dropUseless(step: Step, blob: Blob): boolean {
  const useless = [...blob.neighbours.values()].filter((neighbour) => !isUseful(blob, neighbour));
  const one = useless[Math.floor(step.rng() * useless.length)];
  if (one === undefined) return false;
  removeNeighbour(step, blob, one.hostId);
  sendBye(step, blob, one.hostId);
  return true;
}
