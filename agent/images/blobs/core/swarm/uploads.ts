import type { HostId } from '../../../../../protocol/ids.ts';
import { type Candidate, type Choice, chooseCandidate, choosePiece, isOverdue } from './choose.ts';
import { peerLimits, slowestSharedMs } from './limits.ts';
import { removeNeighbour } from './neighbours.ts';
import { type Blob, isSmallSwarm, type Neighbour, type PeerState, type Step } from './peer-state.ts';
import { isIgnored, strike } from './penalties.ts';

/** Offers pieces while slots are free. */
export function fillSlots(step: Step): void {
  const { state, effects } = step;
  while (state.uploads.length < peerLimits.uploadsMax && slotsHeld(state) < state.uploadSlots) {
    const next = nextOffer(step);
    if (next === undefined) return;
    const { blob, neighbour, choice } = next;
    const { digest, sizeBytes } = blob;
    const { piece } = choice;
    const proof = blob.isComplete ? undefined : blob.proofs.get(piece);
    state.uploads.push({ digest, to: neighbour.hostId, piece, startedAtMs: state.nowMs });
    blob.sent[piece] = (blob.sent[piece] ?? 0) + 1;
    state.offerCount += 1;
    blob.servedAt = state.offerCount;
    if (choice.sent === 0) neighbour.firstCopyAt = state.offerCount;
    blob.neededAtMs = state.nowMs;
    effects.push({
      type: 'offer',
      to: neighbour.hostId,
      digest,
      sizeBytes,
      piece,
      sha256: blob.sha256[piece] ?? '',
      proof,
    });
  }
}

/** Counts the uploads that hold a slot. Overdue uploads continue without one. */
function slotsHeld(state: PeerState): number {
  const { nowMs, blobs, uploads } = state;
  return uploads.filter(({ digest, startedAtMs }) => {
    const blob = blobs.get(digest);
    if (blob === undefined) return false;
    // Until the first upload finishes, the link may be slow rather than the peer. More uploads would make that worse.
    return !isOverdue(nowMs - startedAtMs, blob.uploadTimes.medianMs, peerLimits.slotTimeout, Number.POSITIVE_INFINITY);
  }).length;
}

interface Next {
  readonly blob: Blob;
  readonly neighbour: Neighbour;
  readonly choice: Choice;
}

/** Serves blobs round-robin, so that a popular blob does not starve the others. */
function nextOffer(step: Step): Next | undefined {
  const blobs = [...step.state.blobs.values()].filter(({ neighbours, have }) => neighbours.size > 0 && have.size > 0);
  for (const blob of blobs.sort((a, b) => a.servedAt - b.servedAt)) {
    const candidate = chooseCandidate(nextInLine(step.state, blob, candidatesOf(step, blob)), step.rng);
    if (candidate === undefined || !shouldSend(step.state, blob, candidate)) continue;
    return { blob, neighbour: candidate.peer, choice: candidate.choice };
  }
  return undefined;
}

/**
 * A seeder hands out first copies round-robin. Each receiver forwards its piece to the others, so two in a row would compete
 * for one host's upload bandwidth (Li, Chou, Zhang 2005, Mutualcast). Returns all candidates if there is no first copy to send.
 */
function nextInLine(state: PeerState, blob: Blob, candidates: Candidate<Neighbour>[]): Candidate<Neighbour>[] {
  const receivers = blob.isSeeder ? candidates.filter(({ choice }) => choice.sent === 0) : [];
  if (receivers.length === 0) return candidates;
  const busySeeders = busySeedersOf(state, blob);
  const free = receivers.filter(({ peer }) => !busySeeders.has(peer.hostId));
  const line = free.length > 0 ? free : receivers;
  const longestAgo = Math.min(...line.map(({ peer }) => peer.firstCopyAt));
  return line.filter(({ peer }) => peer.firstCopyAt === longestAgo);
}

/** Returns the neighbours to skip because they are busy as seeders of other blobs. Returns none if too few others would remain. */
function busySeedersOf({ blobs }: PeerState, blob: Blob): ReadonlySet<HostId> {
  const fetches = [...blobs.values()].flatMap((other) => (other === blob ? [] : other.fetches));
  const signers = new Set(fetches.map(({ proof }) => proof.maker).filter((maker) => blob.neighbours.has(maker)));
  return 2 * signers.size < blob.neighbours.size ? signers : new Set();
}

/** While a seeder downloads from the upstream, it sends repeats only if it has no other upload, so that they do not delay first copies. */
function shouldSend(state: PeerState, blob: Blob, { choice }: Candidate<Neighbour>): boolean {
  const isFetching = blob.isSeeder && !blob.have.isFull;
  return !isFetching || choice.sent === 0 || state.uploads.length === 0;
}

function candidatesOf({ state, rng }: Step, blob: Blob): Candidate<Neighbour>[] {
  const candidates: Candidate<Neighbour>[] = [];
  for (const neighbour of blob.neighbours.values()) {
    if (state.nowMs < neighbour.fullUntilMs || isIgnored(state, blob, neighbour.hostId)) continue;
    const toPeer = state.uploads.filter(({ to }) => to === neighbour.hostId);
    if (toPeer.length >= peerLimits.uploadsPerPeer) continue;
    const { have, getting, declined } = neighbour;
    const offered = toPeer.filter(({ digest }) => digest === blob.digest).map(({ piece }) => piece);
    // Temporarily count the offered pieces as downloading, so that they are not selected again.
    const fresh = offered.filter((piece) => getting.add(piece));
    const choice = choosePiece(blob, [have, getting, declined], rng);
    for (const piece of fresh) getting.delete(piece);
    if (choice !== undefined)
      candidates.push({ peer: neighbour, choice, uploads: toPeer.length, pieces: have.size + getting.size });
  }
  return candidates;
}

function slotsAfter(slots: number, blob: Blob, tookMs: number): number {
  const { min, max, maxInSmallSwarm, fastMs, slowMs } = peerLimits.uploadSlots;
  if (tookMs < fastMs) return Math.min(isSmallSwarm(blob) ? maxInSmallSwarm : max, slots + 1);
  return tookMs > slowMs ? Math.max(min, slots - 1) : slots;
}

/** Frees an upload's slot. A successful upload also adjusts the number of slots. */
export function endUpload(state: PeerState, blob: Blob, to: string, piece: number, isSent: boolean): void {
  const upload = state.uploads.find((one) => one.digest === blob.digest && one.to === to && one.piece === piece);
  if (upload === undefined) return;
  state.uploads = state.uploads.filter((one) => one !== upload);
  if (!isSent) {
    blob.sent[piece] = Math.max(0, (blob.sent[piece] ?? 0) - 1);
    return;
  }
  const tookMs = state.nowMs - upload.startedAtMs;
  state.uploadSlots = slotsAfter(state.uploadSlots, blob, tookMs);
  blob.uploadTimes.add(tookMs);
}

/** Drops the uploads that got no reply in time. */
export function expireUploads(step: Step): void {
  const { state } = step;
  for (const { digest, to, piece, startedAtMs } of [...state.uploads]) {
    const blob = state.blobs.get(digest);
    if (blob === undefined || state.nowMs - startedAtMs < peerLimits.uploadMs + slowestSharedMs(blob.sizeBytes))
      continue;
    endUpload(state, blob, to, piece, false);
    if (strike(step, blob, to)) removeNeighbour(step, blob, to);
  }
}
