/** Returns the record kind, which is the first segment of a key: `apps` for `apps/shop/web`. */
export const kindOf = (key: string): string => {
  const slash = key.indexOf('/');
  return slash < 0 ? key : key.slice(0, slash);
};

interface KindIndex {
  readonly present: Set<string>;
  /** Sorted as of the last read. Keys added since are at the end, and keys removed since are still present. */
  sorted: string[];
  isStale: boolean;
}

/** A sorted index of keys, with one array per record kind. It sorts on the next read, so a bulk load sorts once. */
export class KeyIndex {
  readonly #kinds = new Map<string, KindIndex>();
  #total = 0;

  add(key: string): void {
    const name = kindOf(key);
    let kind = this.#kinds.get(name);
    if (kind === undefined) {
      kind = { present: new Set(), sorted: [], isStale: false };
      this.#kinds.set(name, kind);
    }
    if (kind.present.has(key)) return;
    const last = kind.sorted.at(-1);
    if (last !== undefined && key <= last) kind.isStale = true;
    this.#total += 1;
    kind.present.add(key);
    kind.sorted.push(key);
  }

  remove(key: string): void {
    const kind = this.#kinds.get(kindOf(key));
    if (!kind?.present.delete(key)) return;
    this.#total -= 1;
    kind.isStale = true;
  }

  /**
   * Returns the keys under `prefix` in order. The prefix must include the record kind, as in `apps/` or `apps/shop/`.
   */
  scan(prefix: string): readonly string[] {
    const kind = this.#kinds.get(kindOf(prefix));
    if (kind === undefined) return [];
    if (kind.isStale) refresh(kind);
    const start = lowerBound(kind.sorted, prefix);
    let end = start;
    while (kind.sorted[end]?.startsWith(prefix)) end += 1;
    return kind.sorted.slice(start, end);
  }

  /** Yields all keys, in no particular order. */
  *all(): Generator<string> {
    for (const { present } of this.#kinds.values()) yield* present;
  }

  /** The total number of keys. */
  get total(): number {
    return this.#total;
  }

  /** Returns the number of keys of one record kind. */
  size(kind: string): number {
    return this.#kinds.get(kind)?.present.size ?? 0;
  }
}

/** Sorts a nearly sorted array in linear time (TimSort). Also drops removed keys and duplicates of re-added ones. */
function refresh(kind: KindIndex): void {
  kind.sorted.sort();
  kind.sorted = kind.sorted.filter((key, i, all) => key !== all[i - 1] && kind.present.has(key));
  kind.isStale = false;
}

/** Returns the index of the first key that is not less than `prefix`. */
function lowerBound(keys: readonly string[], prefix: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] ?? '') < prefix) low = middle + 1;
    else high = middle;
  }
  return low;
}
