import type { Catalog, Stored } from './catalog.ts';
import type { KeyPrefix, RecordKey } from './core/record-kind.ts';

/** A secondary index of the records under a prefix. It is built by its first read, and then reads only the records that change. */
export class RecordIndex<T> {
  readonly #catalog: Pick<Catalog, 'get' | 'keys'>;
  readonly #prefix: KeyPrefix<T>;
  readonly #termsOf: (value: T) => readonly string[];
  readonly #keysByTerm = new Map<string, Set<RecordKey<T>>>();
  readonly #termsByKey = new Map<string, readonly string[]>();
  /** Undefined until the first read. */
  #stale: Set<string> | undefined;

  /**
   * Create an index before the watches that read it, so that it learns of a change first.
   *
   * @param termsOf returns what a record is found by. It must depend only on the value, and accept every value of the schema.
   */
  constructor(
    catalog: Pick<Catalog, 'get' | 'keys' | 'onChange'>,
    prefix: KeyPrefix<T>,
    termsOf: (value: T) => readonly string[],
  ) {
    this.#catalog = catalog;
    this.#prefix = prefix;
    this.#termsOf = termsOf;
    catalog.onChange((keys) => {
      for (const key of keys) if (key.startsWith(prefix)) this.#stale?.add(key);
    });
  }

  /** Returns the records that have a term, sorted by key. */
  get(term: string): Stored<T>[] {
    this.#refresh();
    return [...(this.#keysByTerm.get(term) ?? [])].sort().flatMap((key) => this.#catalog.get(key) ?? []);
  }

  /** Returns every term that some record has. */
  terms(): string[] {
    this.#refresh();
    return [...this.#keysByTerm.keys()];
  }

  #refresh(): void {
    this.#stale ??= new Set(this.#catalog.keys(this.#prefix));
    for (const key of this.#stale as Set<RecordKey<T>>) {
      const stored = this.#catalog.get(key);
      const terms = stored === undefined ? [] : this.#termsOf(stored.value);
      for (const term of this.#termsByKey.get(key) ?? []) {
        const keys = this.#keysByTerm.get(term);
        if (keys?.delete(key) && keys.size === 0) this.#keysByTerm.delete(term);
      }
      for (const term of terms)
        this.#keysByTerm.set(term, (this.#keysByTerm.get(term) ?? new Set<RecordKey<T>>()).add(key));
      if (terms.length === 0) this.#termsByKey.delete(key);
      else this.#termsByKey.set(key, terms);
      this.#stale.delete(key);
    }
  }
}
