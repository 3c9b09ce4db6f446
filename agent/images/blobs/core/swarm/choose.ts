import type { PieceSet } from '../pieces.ts';

/** The best piece to send to one peer, with the counts used to rank it. */
export interface Choice {
  readonly piece: number;
  /** How many times this host has sent it. */
  readonly sent: number;
  /** How many neighbours have it or are downloading it. */
  readonly availability: number;
}

/** This host's pieces, with the send count and the availability of each. */
export interface Copies {
  readonly have: PieceSet;
  readonly sent: Uint16Array;
  readonly availability: Uint16Array;
}

/** Ranks a piece that was already sent behind all unsent pieces, whatever their availability. */
const SENT_RANK = 0x1_00_00;

/** Pieces that a peer has, is downloading or has declined. */
export type Excluded = readonly PieceSet[];

/**
 * Selects the piece to send to one peer, or undefined if this host has none that it needs. Unsent pieces come first, so
 * that a seeder sends every piece once before any repeats. Then it selects rarest first. A host with the complete blob breaks
 * ties by lowest index, because Docker reads in order. Other hosts break ties randomly, so that they have different pieces
 * to share.
 */
export function choosePiece(copies: Copies, excluded: Excluded, rng: () => number): Choice | undefined {
  const { have, sent, availability } = copies;
  let best: number | undefined;
  let bestRank = Number.POSITIVE_INFINITY;
  let equals = 0;
  for (const piece of difference(have, excluded)) {
    const rank = rankOf(copies, piece);
    if (rank > bestRank) continue;
    equals = rank < bestRank ? 1 : equals + 1;
    // Reservoir sampling gives each tied piece the same chance.
    if (rank < bestRank || (!have.isFull && rng() * equals < 1)) best = piece;
    bestRank = rank;
  }
  return best === undefined ? undefined : { piece: best, sent: sent[best] ?? 0, availability: availability[best] ?? 0 };
}

/** A lower rank is sent first. */
const rankOf = ({ sent, availability }: Copies, piece: number): number =>
  (sent[piece] === 0 ? 0 : SENT_RANK) + (availability[piece] ?? 0);

/** Returns the pieces of `set` that are in none of the excluded sets. */
export function difference(set: PieceSet, excluded: Excluded): number[] {
  const pieces: number[] = [];
  for (let index = 0; index < set.bits.length; index++) {
    let byte = set.bits[index] ?? 0;
    for (const other of excluded) byte &= ~(other.bits[index] ?? 0);
    for (let bit = 0; byte !== 0; bit++, byte >>= 1) if ((byte & 1) === 1) pieces.push(index * 8 + bit);
  }
  return pieces;
}

/** A peer that needs a piece from this host. */
export interface Candidate<T> {
  readonly peer: T;
  readonly choice: Choice;
  /** The number of uploads to it in progress. */
  readonly uploads: number;
  /** The number of pieces that it has or is downloading. */
  readonly pieces: number;
}

/**
 * Selects the peer to send to. A peer that can take an unsent piece comes first. Next is the peer with the fewest pieces, so
 * that all peers soon have something to share and finish together. Ties are broken randomly.
 */
export function chooseCandidate<T>(candidates: readonly Candidate<T>[], rng: () => number): Candidate<T> | undefined {
  let best: Candidate<T> | undefined;
  let equals = 0;
  for (const candidate of candidates) {
    const order = best === undefined ? -1 : compareCandidates(candidate, best);
    if (order > 0) continue;
    equals = order < 0 ? 1 : equals + 1;
    if (order < 0 || rng() * equals < 1) best = candidate;
  }
  return best;
}

const compareCandidates = (a: Candidate<unknown>, b: Candidate<unknown>): number =>
  Math.min(a.choice.sent, 1) - Math.min(b.choice.sent, 1) || piecesSoon(a) - piecesSoon(b) || a.uploads - b.uploads;

/**
 * An upload in progress counts as two pieces. The peer may not have announced it yet, and several uploads to one peer compete
 * for its link while other peers have nothing to share.
 */
const piecesSoon = ({ pieces, uploads }: Candidate<unknown>): number => pieces + 2 * uploads;

/**
 * Returns whether a transfer has taken so much longer than the median that it should no longer block others.
 *
 * @param medianMs undefined until a transfer has finished
 * @param firstMs the timeout to use while there is no median
 */
export function isOverdue(
  sinceMs: number,
  medianMs: number | undefined,
  { factor, minMs }: AdaptiveTimeout,
  firstMs = factor * minMs,
): boolean {
  return sinceMs >= (medianMs === undefined ? firstMs : Math.max(minMs, factor * medianMs));
}

/** A timeout of `factor` times the median transfer time, and at least `minMs`. */
export interface AdaptiveTimeout {
  readonly factor: number;
  readonly minMs: number;
}
