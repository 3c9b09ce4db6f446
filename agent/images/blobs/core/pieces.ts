const KiB = 1024;
const MiB = 1024 * KiB;
const PIECE_BYTES_MIN = 256 * KiB;
const PIECE_BYTES_MAX = 4 * MiB;
/** The target number of pieces per blob. */
const PIECES_WANTED = 256;
/** The maximum number of pieces. Very large blobs get larger pieces instead. */
const PIECES_MAX = 16_384;

/**
 * Returns the piece size of a blob: the power of two nearest to `sizeBytes / 256`, clamped to between 256 KiB and 4 MiB. Only
 * blobs over 64 GiB get larger pieces. N hosts take (1 + log2(N) / pieces) times as long as one (Mundinger, Weber and Weiss,
 * 2008), so too few pieces are slow, while too many cost extra messages. It depends only on the size, so all members agree.
 */
export function pieceBytesOf(sizeBytes: number): number {
  const wanted = 2 ** Math.round(Math.log2(Math.max(1, sizeBytes / PIECES_WANTED)));
  let bytes = Math.min(PIECE_BYTES_MAX, Math.max(PIECE_BYTES_MIN, wanted));
  while (sizeBytes / bytes > PIECES_MAX) bytes *= 2;
  return bytes;
}

/** Returns the number of pieces in a blob. An empty blob has one empty piece. */
export const pieceCountOf = (sizeBytes: number): number => Math.max(1, Math.ceil(sizeBytes / pieceBytesOf(sizeBytes)));

/** Returns the byte range `[start, end)` of a piece. */
export function pieceRange(sizeBytes: number, piece: number): { readonly start: number; readonly end: number } {
  const pieceBytes = pieceBytesOf(sizeBytes);
  const start = piece * pieceBytes;
  return { start, end: Math.min(sizeBytes, start + pieceBytes) };
}

/** A bitfield of pieces. Piece 0 is the least significant bit of the first byte. */
export class PieceSet {
  readonly count: number;
  readonly bits: Uint8Array;
  #size = 0;

  constructor(count: number, bits?: Uint8Array) {
    this.count = count;
    this.bits = new Uint8Array(Math.ceil(count / 8));
    if (bits === undefined) return;
    for (let piece = 0; piece < count; piece++) {
      if (((bits[piece >> 3] ?? 0) >> (piece & 7)) & 1) this.add(piece);
    }
  }

  static full(count: number): PieceSet {
    const all = new PieceSet(count);
    for (let piece = 0; piece < count; piece++) all.add(piece);
    return all;
  }

  get size(): number {
    return this.#size;
  }

  get isFull(): boolean {
    return this.#size === this.count;
  }

  has(piece: number): boolean {
    // Check the range first, because bit shifts truncate numbers to 32 bits.
    if (!(piece >= 0 && piece < this.count)) return false;
    return (((this.bits[piece >> 3] ?? 0) >> (piece & 7)) & 1) === 1;
  }

  /** Adds a piece and returns whether it is new. Indexes that are out of range are ignored. */
  add(piece: number): boolean {
    if (!Number.isInteger(piece) || piece < 0 || piece >= this.count || this.has(piece)) return false;
    this.bits[piece >> 3] = (this.bits[piece >> 3] ?? 0) | (1 << (piece & 7));
    this.#size += 1;
    return true;
  }

  delete(piece: number): boolean {
    if (!this.has(piece)) return false;
    this.bits[piece >> 3] = (this.bits[piece >> 3] ?? 0) & ~(1 << (piece & 7));
    this.#size -= 1;
    return true;
  }

  *[Symbol.iterator](): Generator<number> {
    for (let piece = 0; piece < this.count; piece++) if (this.has(piece)) yield piece;
  }
}
