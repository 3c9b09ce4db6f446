import type { Clock } from '../lib/clock.ts';
import { ChainWriter, type ChainWriterDeps } from './chain-writer.ts';
import { type Attempt, isAccepted, sanitize } from './core/attempt.ts';
import { Refusals } from './core/refusals.ts';

const SUMMARY_MS = 60_000;

/** Records what clients did on this host. */
export class AuditLog {
  readonly #clock: Clock;
  readonly #accepted: ChainWriter;
  readonly #refused: ChainWriter;
  // Separate limits keep an anonymous flood from hiding what users tried.
  readonly #anonymous = new Refusals();
  readonly #authenticated = new Refusals();
  #cancelSummary: (() => void) | undefined;
  #isStopped = false;

  constructor(deps: ChainWriterDeps) {
    this.#clock = deps.clock;
    this.#accepted = new ChainWriter('accepted', deps);
    this.#refused = new ChainWriter('refused', deps);
  }

  get dropped(): number {
    return this.#accepted.dropped + this.#refused.dropped;
  }

  /** Adds an entry without waiting for the disk. The attempt must not contain secrets. */
  record(untrusted: Attempt): void {
    if (this.#isStopped) return;
    const attempt = sanitize(untrusted);
    if (isAccepted(attempt)) {
      this.#accepted.add(attempt);
      return;
    }
    const refusals = attempt.actor === undefined ? this.#anonymous : this.#authenticated;
    if (refusals.admit(attempt, this.#clock.monotonicMs())) this.#refused.add(attempt);
    this.#cancelSummary ??= this.#clock.after(SUMMARY_MS, () => this.#summarize());
  }

  async flush(): Promise<void> {
    await Promise.all([this.#accepted.flush(), this.#refused.flush()]);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelSummary?.();
    this.#summarize();
    await Promise.all([this.#accepted.stop(), this.#refused.stop()]);
  }

  #summarize(): void {
    this.#cancelSummary = undefined;
    for (const refusals of [this.#anonymous, this.#authenticated]) {
      for (const summary of refusals.takeSummaries()) this.#refused.add(summary);
    }
  }
}
