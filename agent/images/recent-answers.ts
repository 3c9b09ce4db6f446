/** Answers that nobody asked for during one such period are gone after the next. Longer than any round that asks for all of them. */
const PERIOD_MS = 5 * 60_000;

/** Remembers answers for as long as they are asked for, so that those about things long gone need no word to be forgotten. */
export class RecentAnswers<K, V> {
  readonly #monotonicMs: () => number;
  readonly #max: number;
  #now = new Map<K, V>();
  #before: ReadonlyMap<K, V> = new Map();
  #sinceMs = Number.NEGATIVE_INFINITY;

  /** @param max answers of one period; with more of them the next one begins early */
  constructor(monotonicMs: () => number, max: number) {
    this.#monotonicMs = monotonicMs;
    this.#max = max;
  }

  /** What was answered before, or else what `answer` says now. */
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
