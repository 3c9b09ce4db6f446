import type { PieceSet } from '../pieces.ts';

/** What one peer could be sent, and how much sense it makes. */
export interface Choice {
  readonly piece: number;
  /** How often it left this host. */
  readonly sent: number;
  /** Neighbours that have or get it. */
  readonly spread: number;
}

/** What is known where, one number per piece. */
export interface Copies {
  readonly have: PieceSet;
  readonly sent: Uint16Array;
  readonly spread: Uint16Array;
}

/** Behind all that were never sent, however many neighbours have those. */
const SENT_RANK = 0x1_00_00;

/** Pieces that a peer has, gets or does not want now. */
export type Excluded = readonly PieceSet[];

/**
 * The piece to send to one peer: never sent ones first, so that the first copy of each leaves a seed before any second one,
 * then the rarest in sight. Of equal ones who has all sends the first, for the peer's engine reads in order; who still gets the
 * blob sends any, so that hosts which get it together have different ones to pass on. Undefined when it needs nothing that is here.
 */
export function choosePiece(copies: Copies, excluded: Excluded, rng: () => number): Choice | undefined {
  const { have, sent, spread } = copies;
  let best: number | undefined;
  let bestRank = Number.POSITIVE_INFINITY;
  let equals = 0;
  for (const piece of difference(have, excluded)) {
    const rank = rankOf(copies, piece);
    if (rank > bestRank) continue;
    equals = rank < bestRank ? 1 : equals + 1;
    // Each of the equal ones is kept with the same chance.
    if (rank < bestRank || (!have.isFull && rng() * equals < 1)) best = piece;
    bestRank = rank;
  }
  return best === undefined ? undefined : { piece: best, sent: sent[best] ?? 0, spread: spread[best] ?? 0 };
}

/** The lower, the more urgent to send. */
const rankOf = ({ sent, spread }: Copies, piece: number): number =>
  (sent[piece] === 0 ? 0 : SENT_RANK) + (spread[piece] ?? 0);

/** Pieces of one set that are in none of the others. */
export function difference(set: PieceSet, excluded: Excluded): number[] {
  const pieces: number[] = [];
  for (let index = 0; index < set.bits.length; index++) {
    let byte = set.bits[index] ?? 0;
    for (const other of excluded) byte &= ~(other.bits[index] ?? 0);
    for (let bit = 0; byte !== 0; bit++, byte >>= 1) if ((byte & 1) === 1) pieces.push(index * 8 + bit);
  }
  return pieces;
}

/** A peer that could be sent something. */
export interface Candidate<T> {
  readonly peer: T;
  readonly choice: Choice;
  /** Uploads to it now. */
  readonly uploads: number;
  /** Pieces that it has or gets. */
  readonly pieces: number;
}

/**
 * Whom to send to: where a first copy goes; else who has fewest pieces, so that all have something to pass on soon and end
 * together; else by chance.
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
 * One on its way from here counts for two: it may not be heard yet that the peer gets it, and several at once to one peer wait
 * for each other on its cable while others have nothing to pass on.
 */
const piecesSoon = ({ pieces, uploads }: Candidate<unknown>): number => pieces + 2 * uploads;

/**
 * Whether a transfer takes so much longer than usual that it should not hold up others.
 *
 * @param usualMs undefined while none is known
 * @param firstMs how long it may take while none are known
 */
export function isOverdue(
  sinceMs: number,
  usualMs: number | undefined,
  { factor, leastMs }: Patience,
  firstMs = factor * leastMs,
): boolean {
  return sinceMs >= (usualMs === undefined ? firstMs : Math.max(leastMs, factor * usualMs));
}

/** How many times the usual time, and how long at least. */
export interface Patience {
  readonly factor: number;
  readonly leastMs: number;
}
