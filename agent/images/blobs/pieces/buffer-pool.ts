import type { Clock } from '../../../foundation/lib/clock.ts';

const MiB = 1_048_576;
/** The most memory that the pool keeps. Buffers released beyond this are left to the garbage collector. */
const KEPT_BYTES = 16 * MiB;
/** The pool is emptied after this long without use, so that an idle agent uses little memory. */
const IDLE_MS = 10_000;
const BYTES_MIN = 64 * 1_024;

/** A buffer from the pool. Release it only when nothing can use it any more. If in doubt, do not release it. */
export interface PooledBuffer {
  readonly bytes: Buffer;
  release(): void;
}

/**
 * Reuses piece buffers. The thread's heap is small, so allocating a buffer per piece triggers a full V8 garbage collection
 * twice a second.
 */
export class BufferPool {
  readonly #clock: Clock;
  #free: Buffer[] = [];
  #freeBytes = 0;
  #wasUsed = false;
  #cancelIdle: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns an uninitialised buffer of the given size. */
  take(bytes: number): PooledBuffer {
    this.#wasUsed = true;
    const capacity = capacityFor(bytes);
    const index = this.#free.findIndex((buffer) => buffer.length === capacity);
    const [reused] = index === -1 ? [] : this.#free.splice(index, 1);
    if (reused !== undefined) this.#freeBytes -= capacity;
    const buffer = reused ?? Buffer.allocUnsafeSlow(capacity);
    let isReleased = false;
    return {
      bytes: buffer.subarray(0, bytes),
      release: () => {
        if (!isReleased) this.#keep(buffer);
        isReleased = true;
      },
    };
  }

  /** The total size of the unused buffers in the pool. */
  get freeBytes(): number {
    return this.#freeBytes;
  }

  close(): void {
    this.#cancelIdle?.();
    this.#cancelIdle = undefined;
    this.#free = [];
    this.#freeBytes = 0;
  }

  #keep(buffer: Buffer): void {
    if (this.#freeBytes + buffer.length > KEPT_BYTES) return;
    this.#free.push(buffer);
    this.#freeBytes += buffer.length;
    this.#cancelIdle ??= this.#clock.after(IDLE_MS, () => this.#dropIfIdle());
  }

  #dropIfIdle(): void {
    this.#cancelIdle = undefined;
    if (!this.#wasUsed) {
      this.close();
      return;
    }
    this.#wasUsed = false;
    this.#cancelIdle = this.#clock.after(IDLE_MS, () => this.#dropIfIdle());
  }
}

/** Rounds up to a power of two. With few distinct sizes, buffers are reused more often. */
const capacityFor = (bytes: number): number => Math.max(BYTES_MIN, 2 ** Math.ceil(Math.log2(Math.max(1, bytes))));
