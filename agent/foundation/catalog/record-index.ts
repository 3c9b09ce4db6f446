import type { Catalog, Stored } from './catalog.ts';
import { type Unreadable, UnreadableRecordError } from './core/reading.ts';
import type { KeyPrefix, RecordKey } from './core/record-kind.ts';

/**
 * A secondary index of the records under a prefix. It is built by its first read, and then reads only the records that change.
 * An unreadable record has no terms: call `requireAll` before you conclude that a term is unused.
 */
export class RecordIndex<T> {
  readonly #catalog: Pick<Catalog, 'read' | 'keys'>;
  readonly #prefix: KeyPrefix<T>;
  readonly #termsOf: (value: T) => readonly string[];
  readonly #keysByTerm = new Map<string, Set<RecordKey<T>>>();
  readonly #termsByKey = new Map<string, readonly string[]>();
  readonly #unreadable = new Map<string, Unreadable>();
  /** Undefined until the first read. */
  #stale: Set<string> | undefined;

  /**
   * Create an index before the watches that read it, so that it learns of a change first.
   *
   * @param termsOf returns what a record is found by. It must depend only on the value, and accept every value of the schema.
   */
  constructor(
    catalog: Pick<Catalog, 'read' | 'keys' | 'onChange'>,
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
    return [...(this.#keysByTerm.get(term) ?? [])].sort().flatMap((key) => {
      const reading = this.#catalog.read(key);
      return reading.state === 'present' ? reading.value : [];
    });
  }

  /** @throws UnreadableRecordError unless the index has every record under a prefix */
  requireAll(prefix: string = this.#prefix): void {
    this.#refresh();
    const first = this.#unreadable.values().find(({ key }) => key.startsWith(prefix));
    if (first !== undefined) throw new UnreadableRecordError(first);
  }

  /** Returns every term that some record has. */
  terms(): string[] {
    this.#refresh();
    return [...this.#keysByTerm.keys()];
  }

  #refresh(): void {
    this.#stale ??= new Set(this.#catalog.keys(this.#prefix));
    for (const key of this.#stale as Set<RecordKey<T>>) {
      const reading = this.#catalog.read(key);
      const terms = reading.state === 'present' ? this.#termsOf(reading.value.value) : [];
      if (reading.state === 'unreadable') this.#unreadable.set(key, reading);
      else this.#unreadable.delete(key);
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
