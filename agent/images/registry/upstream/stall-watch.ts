import type { Clock } from '../../../foundation/lib/clock.ts';

/** A download has stalled if it delivers less than `STALL_BYTES` in this time. A very slow download blocks pulls just like a dead one. */
const STALL_MS = 15_000;
/** A caching proxy may send the headers at once, and the body only when it has the whole blob. */
const FIRST_BYTE_MS = 60_000;
const STALL_BYTES = 64 * 1_024;

/** Detects a stalled download. Only the time spent waiting for the network counts. */
export class StallWatch {
  readonly #clock: Clock;
  readonly #cancel: () => void;
  #sinceMs: number;
  #bytes = 0;
  #hasBegun = false;
  #heldSinceMs: number | undefined;

  constructor(clock: Clock, onStall: (timeoutMs: number) => void) {
    this.#clock = clock;
    this.#sinceMs = clock.monotonicMs();
    this.#cancel = clock.every(STALL_MS / 5, () => {
      const timeoutMs = this.#hasBegun ? STALL_MS : FIRST_BYTE_MS;
      if (this.#heldSinceMs !== undefined || clock.monotonicMs() - this.#sinceMs < timeoutMs) return;
      this.stop();
      onStall(timeoutMs);
    });
  }

  /** Records received bytes and pauses the timer until `release`, while we process them. */
  hold(bytes: number): void {
    this.#heldSinceMs = this.#clock.monotonicMs();
    if (!this.#hasBegun) this.#sinceMs = this.#heldSinceMs;
    this.#hasBegun = true;
    this.#bytes += bytes;
  }

  release(): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#bytes >= STALL_BYTES) {
      this.#bytes = 0;
      this.#sinceMs = nowMs;
    } else {
      this.#sinceMs += nowMs - (this.#heldSinceMs ?? nowMs);
    }
    this.#heldSinceMs = undefined;
  }

  stop(): void {
    this.#cancel();
  }
}
