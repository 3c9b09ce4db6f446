/** A chunk of a process's output. */
export interface Output {
  readonly stream: 'stdout' | 'stderr';
  readonly bytes: Uint8Array;
}

const SMALL_BYTES = 4 * 1024;

/** Keeps the most recent output of a session, addressed by offset. It holds at most `maxBytes`, but always keeps the newest chunk. */
export class ReplayBuffer {
  readonly #maxBytes: number;
  #chunks: Output[] = [];
  #start = 0;
  #end = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** The offset of the oldest byte in the buffer. */
  get start(): number {
    return this.#start;
  }

  /** The offset after the newest byte, which is the total size of the output so far. */
  get end(): number {
    return this.#end;
  }

  add({ stream, bytes }: Output): void {
    this.#append(stream, bytes);
    this.#end += bytes.length;
    while (this.#chunks.length > 1 && this.#end - this.#start > this.#maxBytes) {
      const first = this.#chunks.shift();
      if (first === undefined) break;
      this.#start += first.bytes.length;
    }
  }

  /** Merges small chunks, such as echoed keystrokes. One object per keystroke would use far more memory than the data. */
  #append(stream: Output['stream'], bytes: Uint8Array): void {
    const last = this.#chunks.at(-1);
    if (last?.stream !== stream || last.bytes.length + bytes.length > SMALL_BYTES) {
      this.#chunks.push({ stream, bytes });
      return;
    }
    const joined = new Uint8Array(last.bytes.length + bytes.length);
    joined.set(last.bytes);
    joined.set(bytes, last.bytes.length);
    this.#chunks[this.#chunks.length - 1] = { stream, bytes: joined };
  }

  /** Returns up to `maxBytes` of one stream from `offset`, or undefined if the offset is outside the buffer. */
  at(offset: number, maxBytes: number): Output | undefined {
    let chunkStart = this.#start;
    for (const { stream, bytes } of this.#chunks) {
      const within = offset - chunkStart;
      if (within >= 0 && within < bytes.length) return { stream, bytes: bytes.subarray(within, within + maxBytes) };
      chunkStart += bytes.length;
    }
    return undefined;
  }
}
