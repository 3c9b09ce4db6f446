import type { Digest } from '../../../../protocol/digest.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';

/** Longer than a command takes to commit and reach all members by gossip. */
const LEASE_MS = 60_000;

/** Short leases that protect local blobs from garbage collection while a manifest that references them may be about to arrive. */
export class BlobLeases {
  readonly #clock: Clock;
  /** When each lease expires, in monotonic time. By then, this host has received the manifest record. */
  readonly #leasedUntilMs = new Map<Digest, number>();
  /** The same for new replicas. Unlike other leases, these end early if a user deletes the blob. */
  readonly #copiedUntilMs = new Map<Digest, number>();
  #sweptAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  lease(digest: Digest, durationMs = LEASE_MS): void {
    this.#extend(digest, this.#leasedUntilMs, durationMs);
  }

  copied(digest: Digest): void {
    this.#extend(digest, this.#copiedUntilMs, LEASE_MS);
  }

  forgetCopy(digest: Digest): void {
    this.#copiedUntilMs.delete(digest);
  }

  has(digest: Digest): boolean {
    const untilMs = Math.max(this.#leasedUntilMs.get(digest) ?? 0, this.#copiedUntilMs.get(digest) ?? 0);
    return untilMs > this.#clock.monotonicMs();
  }

  #extend(digest: Digest, untilMsOf: Map<Digest, number>, durationMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#sweptAtMs >= LEASE_MS) this.#sweep(nowMs);
    untilMsOf.set(digest, Math.max(untilMsOf.get(digest) ?? 0, nowMs + durationMs));
  }

  #sweep(nowMs: number): void {
    this.#sweptAtMs = nowMs;
    for (const untilMsOf of [this.#leasedUntilMs, this.#copiedUntilMs]) {
      for (const [digest, untilMs] of untilMsOf) if (untilMs <= nowMs) untilMsOf.delete(digest);
    }
  }
}
