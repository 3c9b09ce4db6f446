/** Reads a stream in pieces of a chosen size. Disposing it closes the stream. */
export class ByteReader {
  readonly #source: AsyncIterator<Uint8Array> | Iterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array();

  constructor(source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>) {
    this.#source = Symbol.asyncIterator in source ? source[Symbol.asyncIterator]() : source[Symbol.iterator]();
  }

  /** Returns the next `sizeBytes`, or fewer at the end of the stream. */
  async read(sizeBytes: number): Promise<Buffer> {
    const result = Buffer.alloc(sizeBytes);
    let filled = 0;
    while (filled < sizeBytes && (this.#rest.length > 0 || (await this.#refill()))) {
      const part = this.#take(sizeBytes - filled);
      result.set(part, filled);
      filled += part.length;
    }
    return result.subarray(0, filled);
  }

  /** Returns up to `maxBytes` without copying them. The result is empty only at the end of the stream. */
  async readSome(maxBytes: number): Promise<Uint8Array> {
    await this.#refill();
    return this.#take(maxBytes);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#source.return?.();
  }

  /** Returns false at the end of the stream. */
  async #refill(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#source.next();
      if (next.done) return false;
      this.#rest = next.value;
    }
    return true;
  }

  #take(maxBytes: number): Uint8Array {
    const part = this.#rest.subarray(0, maxBytes);
    this.#rest = this.#rest.subarray(part.length);
    return part;
  }
}
