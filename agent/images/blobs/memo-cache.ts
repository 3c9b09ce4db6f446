/** An entry that is not read for a whole period is dropped. */
const PERIOD_MS = 5 * 60_000;

/** Caches computed values in two generations. Entries that are no longer read expire, so callers never have to delete them. */
export class MemoCache<K, V> {
  readonly #monotonicMs: () => number;
  readonly #max: number;
  #current = new Map<K, V>();
  #previous: ReadonlyMap<K, V> = new Map();
  #sinceMs = Number.NEGATIVE_INFINITY;

  /** @param max the size limit of one generation. When it is reached, the next period starts early. */
  constructor(monotonicMs: () => number, max: number) {
    this.#monotonicMs = monotonicMs;
    this.#max = max;
  }

  /** Returns the cached value, or calls `compute` and caches its result. */
  get(key: K, compute: () => V): V {
    const nowMs = this.#monotonicMs();
    if (nowMs - this.#sinceMs >= PERIOD_MS || this.#current.size >= this.#max) {
      this.#previous = this.#current;
      this.#current = new Map();
      this.#sinceMs = nowMs;
    }
    const known = this.#current.get(key);
    if (known !== undefined) return known;
    const value = this.#previous.get(key) ?? compute();
    this.#current.set(key, value);
    return value;
  }

  clear(): void {
    this.#current.clear();
    this.#previous = new Map();
  }
}
