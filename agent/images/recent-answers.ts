/** An entry that is not read for a whole period is dropped. The period is longer than any loop that reads all entries. */
const PERIOD_MS = 5 * 60_000;

/** Caches computed values in two generations. Entries that are no longer read expire, so callers never have to delete them. */
export class RecentAnswers<K, V> {
  readonly #monotonicMs: () => number;
  readonly #max: number;
  #now = new Map<K, V>();
  #before: ReadonlyMap<K, V> = new Map();
  #sinceMs = Number.NEGATIVE_INFINITY;

  /** @param max the size limit of one generation. When it is reached, the next period starts early. */
  constructor(monotonicMs: () => number, max: number) {
    this.#monotonicMs = monotonicMs;
    this.#max = max;
  }

  /** Returns the cached value, or calls `compute` and caches its result. */
  of(key: K, answer: () => V): V {
    const nowMs = this.#monotonicMs();
    if (nowMs - this.#sinceMs >= PERIOD_MS || this.#now.size >= this.#max) {
      this.#before = this.#now;
      this.#now = new Map();
      this.#sinceMs = nowMs;
    }
    const known = this.#now.get(key);
    if (known !== undefined) return known;
    const given = this.#before.get(key) ?? answer();
    this.#now.set(key, given);
    return given;
  }

  clear(): void {
    this.#now.clear();
    this.#before = new Map();
  }
}
