import type { Attempt } from './attempt.ts';

/** This many different refusals can be recorded at once. After that, one more is recorded per `REFILL_MS`. */
const BURST = 1_000;
const REFILL_MS = 60_000;

/** Limits how many entries refused requests can cause. Those that get no entry of their own are counted. */
export class Refusals {
  readonly #repeats = new Map<string, Attempt>();
  #overflow: Attempt | undefined;
  #budget = BURST;
  #filledAtMs = 0;

  /** Returns true if the attempt gets its own entry. Otherwise it is part of the next summaries. */
  admit(attempt: Attempt, monotonicMs: number): boolean {
    this.#budget = Math.min(BURST, this.#budget + (monotonicMs - this.#filledAtMs) / REFILL_MS);
    this.#filledAtMs = monotonicMs;
    const key = JSON.stringify(attempt);
    const known = this.#repeats.get(key);
    if (known !== undefined) {
      this.#repeats.set(key, { ...known, count: (known.count ?? 0) + 1 });
      return false;
    }
    if (this.#budget < 1) {
      this.#overflow = merge(this.#overflow ?? attempt, attempt);
      return false;
    }
    this.#budget -= 1;
    this.#repeats.set(key, attempt);
    return true;
  }

  /** Returns the summaries of what was counted since the last call. */
  takeSummaries(): Attempt[] {
    const summaries = [...this.#repeats.values()].filter(({ count }) => count !== undefined);
    if (this.#overflow !== undefined) summaries.push(this.#overflow);
    this.#repeats.clear();
    this.#overflow = undefined;
    return summaries;
  }
}

/** Counts one more attempt. A field in which the attempts differ becomes `*`. */
function merge(summary: Attempt, attempt: Attempt): Attempt {
  const common = <K extends keyof Attempt>(field: K) => (summary[field] === attempt[field] ? attempt[field] : '*');
  return {
    actor: common('actor'),
    source: common('source'),
    action: common('action'),
    target: common('target'),
    result: summary.result === 'denied' ? 'denied' : attempt.result,
    code: common('code'),
    count: (summary.count ?? 0) + 1,
  };
}
