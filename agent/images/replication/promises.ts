import type { Digest } from '../../../protocol/digest.ts';
import type { Clock } from '../../lib/clock.ts';

/** Longer than a command takes to commit and reach all members by gossip. */
const PROMISE_MS = 60_000;

/** Short leases that protect local blobs from garbage collection while a manifest that references them may be about to arrive. */
export class Promises {
  readonly #clock: Clock;
  /** When each lease expires, in monotonic time. By then, this host has received the manifest record. */
  readonly #promisedUntilMs = new Map<Digest, number>();
  /** The same for new replicas. Unlike other leases, these end early if a user deletes the blob. */
  readonly #copiedUntilMs = new Map<Digest, number>();
  #sweptAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  promise(digest: Digest, keptMs = PROMISE_MS): void {
    this.#keep(digest, this.#promisedUntilMs, keptMs);
  }

  copied(digest: Digest): void {
    this.#keep(digest, this.#copiedUntilMs, PROMISE_MS);
  }

  forgetCopy(digest: Digest): void {
    this.#copiedUntilMs.delete(digest);
  }

  has(digest: Digest): boolean {
    const untilMs = Math.max(this.#promisedUntilMs.get(digest) ?? 0, this.#copiedUntilMs.get(digest) ?? 0);
    return untilMs > this.#clock.monotonicMs();
  }

  #keep(digest: Digest, untilMsOf: Map<Digest, number>, keptMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#sweptAtMs >= PROMISE_MS) this.#sweep(nowMs);
    untilMsOf.set(digest, Math.max(untilMsOf.get(digest) ?? 0, nowMs + keptMs));
  }

  #sweep(nowMs: number): void {
    this.#sweptAtMs = nowMs;
    for (const untilMsOf of [this.#promisedUntilMs, this.#copiedUntilMs]) {
      for (const [digest, untilMs] of untilMsOf) if (untilMs <= nowMs) untilMsOf.delete(digest);
    }
  }
}
