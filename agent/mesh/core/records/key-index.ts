/** Returns the record kind, which is the first segment of a key: `apps` for `apps/shop/web`. */
export const familyOf = (key: string): string => {
  const slash = key.indexOf('/');
  return slash < 0 ? key : key.slice(0, slash);
};

interface Family {
  readonly present: Set<string>;
  /** Sorted as of the last read. Keys added since are at the end, and keys removed since are still present. */
  sorted: string[];
  isStale: boolean;
}

/** A sorted index of keys, with one array per record kind. It sorts on the next read, so a bulk load sorts once. */
export class KeyIndex {
  readonly #families = new Map<string, Family>();

  add(key: string): void {
    const name = familyOf(key);
    let family = this.#families.get(name);
    if (family === undefined) {
      family = { present: new Set(), sorted: [], isStale: false };
      this.#families.set(name, family);
    }
    if (family.present.has(key)) return;
    const last = family.sorted.at(-1);
    if (last !== undefined && key <= last) family.isStale = true;
    family.present.add(key);
    family.sorted.push(key);
  }

  remove(key: string): void {
    const family = this.#families.get(familyOf(key));
    if (family?.present.delete(key)) family.isStale = true;
  }

  /**
   * Returns the keys under `prefix` in order. The prefix must include the record kind, as in `apps/` or `apps/shop/`.
   */
  scan(prefix: string): readonly string[] {
    const family = this.#families.get(familyOf(prefix));
    if (family === undefined) return [];
    if (family.isStale) refresh(family);
    const start = lowerBound(family.sorted, prefix);
    let end = start;
    while (family.sorted[end]?.startsWith(prefix)) end += 1;
    return family.sorted.slice(start, end);
  }

  /** The total number of keys. */
  get total(): number {
    return [...this.#families.values()].reduce((sum, { present }) => sum + present.size, 0);
  }

  /** Returns the number of keys of one record kind. */
  size(family: string): number {
    return this.#families.get(family)?.present.size ?? 0;
  }
}

/** Sorts a nearly sorted array in linear time (TimSort). Also drops removed keys and duplicates of re-added ones. */
function refresh(family: Family): void {
  family.sorted.sort();
  family.sorted = family.sorted.filter((key, i, all) => key !== all[i - 1] && family.present.has(key));
  family.isStale = false;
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
