import { type PieceSet, pieceBytesOf, pieceRange } from '../core/pieces.ts';

/**
 * Tracks which pieces of a blob have arrived, and lets readers wait for the rest. The last piece of a partial blob is
 * held back until the digest is verified. The disk store and the fake share this class, so their readers behave alike.
 */
export class BlobProgress {
  readonly sizeBytes: number;
  readonly have: PieceSet;
  #isComplete: boolean;
  #isChecked = false;
  #readers = 0;
  #failures = 0;
  #failure: Error | undefined;
  /** The download failed and has not been retried since. */
  #isFailed = false;
  #end: Error | undefined;
  readonly #waiting = new Set<() => void>();

  constructor(sizeBytes: number, have: PieceSet, isComplete: boolean) {
    this.sizeBytes = sizeBytes;
    this.have = have;
    this.#isComplete = isComplete;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  get isBeingRead(): boolean {
    return this.#readers > 0;
  }

  /** The total size of the stored pieces. */
  get heldBytes(): number {
    if (this.have.isFull) return this.sizeBytes;
    const lastPiece = this.have.count - 1;
    const { start, end } = pieceRange(this.sizeBytes, lastPiece);
    const pieceBytes = pieceBytesOf(this.sizeBytes);
    return this.have.has(lastPiece) ? (this.have.size - 1) * pieceBytes + end - start : this.have.size * pieceBytes;
  }

  /** Keeps the blob from being evicted while `action` runs. */
  async whileRead<T>(action: () => Promise<T>): Promise<T> {
    this.#readers++;
    try {
      return await action();
    } finally {
      this.#readers--;
    }
  }

  /** Yields consecutive ranges `[start, end)` of at most `chunkBytes`, each as soon as it is readable. */
  async *walk(
    range: { readonly start: number; readonly end: number },
    chunkBytes: number,
    signal: AbortSignal,
  ): AsyncGenerator<{ readonly start: number; readonly end: number }> {
    const failures = this.#failures;
    this.#readers++;
    try {
      let start = range.start;
      while (start < range.end) {
        signal.throwIfAborted();
        if (this.#end !== undefined) throw failures === this.#failures ? this.#end : this.#failure;
        const end = this.#readableEnd(start, Math.min(range.end, start + chunkBytes));
        if (end > start) {
          yield { start, end };
          start = end;
        } else {
          // This includes a failure that happened before the reader started, or while it was reading earlier pieces.
          if (this.#isFailed || failures !== this.#failures) throw this.#failure;
          await this.#change(signal);
        }
      }
    } finally {
      this.#readers--;
    }
  }

  /** Marks a piece as stored. Returns whether it is new. */
  add(piece: number): boolean {
    const isNew = this.have.add(piece);
    if (isNew) this.#wake();
    return isNew;
  }

  /** Marks the digest as verified, so that readers get the last piece without waiting for the fsync. */
  checked(): void {
    this.#isChecked = true;
    this.#wake();
  }

  /** Marks the blob as verified and durably stored. */
  complete(): void {
    for (let piece = 0; piece < this.have.count; piece++) this.have.add(piece);
    this.#isComplete = true;
    this.#wake();
  }

  /** Clears a failure because the download is starting again, so that new readers wait for pieces. */
  clearFailure(): void {
    this.#isFailed = false;
  }

  /** Fails every reader that has to wait for a piece, until `clearFailure` is called. */
  fail(error: Error): void {
    this.#isFailed = true;
    this.#failures++;
    this.#failure = error;
    this.#wake();
  }

  /** Fails all readers because the blob was removed. */
  end(error: Error): void {
    this.#end = error;
    this.#wake();
  }

  /** Returns the end of the part of `[start, end)` that is readable now. */
  #readableEnd(start: number, end: number): number {
    if (this.#isComplete || this.#isChecked) return end;
    const pieceBytes = pieceBytesOf(this.sizeBytes);
    let piece = Math.floor(start / pieceBytes);
    while (piece * pieceBytes < end && this.have.has(piece) && piece < this.have.count - 1) piece++;
    return Math.min(end, Math.max(start, piece * pieceBytes));
  }

  #wake(): void {
    for (const wake of [...this.#waiting]) wake();
  }

  #change(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        this.#waiting.delete(wake);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      this.#waiting.add(wake);
      signal.addEventListener('abort', wake);
    });
  }
}
