import { createHash, type Hash } from 'node:crypto';
import type { PieceSet } from '../core/pieces.ts';

/**
 * Hashes a blob incrementally while its pieces arrive in any order, so that the digest is ready soon after the last piece.
 * A piece that extends the contiguous prefix is hashed from memory. Pieces that arrived early are read back from disk.
 */
export class PrefixHash {
  readonly #algorithm: string;
  #hash: Hash;
  readonly #have: PieceSet;
  readonly #readBack: (piece: number, take: (chunk: Uint8Array) => void) => Promise<void>;
  #next = 0;
  #reading: Promise<void> | undefined;
  #whole: string | undefined;

  /** @param readBack streams the data of a stored piece, in order */
  constructor(
    algorithm: string,
    have: PieceSet,
    readBack: (piece: number, take: (chunk: Uint8Array) => void) => Promise<void>,
  ) {
    this.#algorithm = algorithm;
    this.#hash = createHash(algorithm);
    this.#have = have;
    this.#readBack = readBack;
  }

  /** Reports a newly stored piece. The buffer is not retained. */
  offer(piece: number, bytes: Uint8Array): void {
    if (piece === this.#next && this.#reading === undefined) {
      this.#hash.update(bytes);
      this.#next++;
    }
    if (this.#have.has(this.#next)) void this.#follow().catch(() => undefined);
  }

  /** Returns the hash of the whole blob in hex. All pieces must be present. @throws any error of `readBack` */
  async whole(): Promise<string> {
    if (!this.#have.isFull) throw new Error('pieces are missing');
    while (this.#next < this.#have.count) await this.#follow();
    this.#whole ??= this.#hash.digest('hex');
    return this.#whole;
  }

  #follow(): Promise<void> {
    this.#reading ??= this.#hashStoredPieces().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #hashStoredPieces(): Promise<void> {
    while (this.#have.has(this.#next)) {
      const piece = this.#next;
      try {
        await this.#readBack(piece, (chunk) => this.#hash.update(chunk));
        this.#next = piece + 1;
      } catch (error) {
        // The hash may contain part of a piece, so start again.
        this.#hash = createHash(this.#algorithm);
        this.#next = 0;
        throw error;
      }
    }
  }
}
