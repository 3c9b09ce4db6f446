/** Buffers shell input until the session acknowledges it, so that it can be sent again after a broken connection. */
export class PendingInput {
  #chunks: Uint8Array[] = [];
  #start = 0;
  #heldBytes = 0;
  /** True once stdin has ended. */
  isEnded = false;

  /** The number of bytes that have not been acknowledged. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  add(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.#heldBytes += bytes.length;
  }

  /** Drops all input before `offset`, which the session has acknowledged. */
  arrived(offset: number): void {
    while (this.#start < offset) {
      const first = this.#chunks[0];
      if (first === undefined) return;
      const bytes = Math.min(first.length, offset - this.#start);
      if (bytes === first.length) this.#chunks.shift();
      else this.#chunks[0] = first.subarray(bytes);
      this.#start += bytes;
      this.#heldBytes -= bytes;
    }
  }

  get rest(): readonly Uint8Array[] {
    return this.#chunks;
  }
}
