export interface SlotLimits {
  /** The limit on all bytes in flight. A larger transfer is allowed if it is the only one. */
  readonly bytes: number;
  readonly bytesPerPeer: number;
  readonly waiting: number;
}

interface Waiter {
  readonly peer: string;
  readonly bytes: number;
  readonly resolve: () => void;
}

/**
 * Limits the memory used by transfers in flight, in total and per peer, so that slow peers cannot use all of it. Transfers
 * wait in FIFO order, except that one whose peer is at its limit is skipped.
 */
export class ByteSlots {
  readonly #limits: SlotLimits;
  readonly #waiters = new Set<Waiter>();
  readonly #byPeer = new Map<string, number>();
  #bytes = 0;

  constructor(limits: SlotLimits) {
    this.#limits = limits;
  }

  /** Returns whether `take` would succeed without waiting. */
  hasCapacity(peer: string, bytes: number): boolean {
    return this.#waiters.size === 0 && this.#hasShare(peer, bytes) && this.#fits(bytes);
  }

  /**
   * Waits for capacity and reserves it.
   *
   * @returns a release function that must be called exactly once, or undefined if the queue is full
   * @throws the signal's reason
   */
  async take(peer: string, bytes: number, signal: AbortSignal): Promise<(() => void) | undefined> {
    signal.throwIfAborted();
    if (this.hasCapacity(peer, bytes)) this.#add(peer, bytes);
    else if (this.#waiters.size >= this.#limits.waiting) return undefined;
    else await this.#wait(peer, bytes, signal);
    return () => {
      this.#add(peer, -bytes);
      this.#serve();
    };
  }

  async #wait(peer: string, bytes: number, signal: AbortSignal): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const onAbort = () => {
      // If the capacity was already granted, keep it. The same signal aborts the transfer, and the caller then releases it.
      if (this.#waiters.delete(waiter)) reject(signal.reason);
    };
    const waiter: Waiter = { peer, bytes, resolve: resolve };
    this.#waiters.add(waiter);
    signal.addEventListener('abort', onAbort, { once: true });
    this.#serve();
    try {
      await promise;
    } finally {
      signal.removeEventListener('abort', onAbort);
    }
  }

  #fits(bytes: number): boolean {
    return this.#bytes === 0 || this.#bytes + bytes <= this.#limits.bytes;
  }

  #hasShare(peer: string, bytes: number): boolean {
    const ofPeer = this.#byPeer.get(peer) ?? 0;
    return ofPeer === 0 || ofPeer + bytes <= this.#limits.bytesPerPeer;
  }

  #serve(): void {
    for (const waiter of this.#waiters) {
      if (!this.#hasShare(waiter.peer, waiter.bytes)) continue;
      if (!this.#fits(waiter.bytes)) return;
      this.#waiters.delete(waiter);
      this.#add(waiter.peer, waiter.bytes);
      waiter.resolve();
    }
  }

  #add(peer: string, bytes: number): void {
    this.#bytes += bytes;
    const ofPeer = (this.#byPeer.get(peer) ?? 0) + bytes;
    if (ofPeer === 0) this.#byPeer.delete(peer);
    else this.#byPeer.set(peer, ofPeer);
  }
}
