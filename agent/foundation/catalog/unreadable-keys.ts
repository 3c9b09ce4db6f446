import { formatMessage } from '../../../protocol/messages/message.ts';
import { compareText } from '../lib/core/order.ts';
import type { Log } from '../lib/log.ts';
import type { Unreadable } from './core/reading.ts';

/** How many records one listing reads, so that it never blocks the agent for long. */
const CHECKS_PER_LISTING = 5_000;
/** With more changes since the last listing, the search starts again instead of remembering them. */
const CHANGES_MAX = 50_000;

export interface UnreadableKeysDeps {
  readonly log: Log;
  readonly allKeys: () => string[];
  readonly check: (storedKey: string) => Unreadable | undefined;
}

/** Finds the unreadable records of a catalog, also those that nothing reads. It does no work until the first listing. */
export class UnreadableKeys {
  /** How often a record was found to be unreadable. */
  total = 0;
  readonly #deps: UnreadableKeysDeps;
  readonly #found = new Set<string>();
  readonly #changed = new Set<string>();
  /** What the search of all records has yet to read. Undefined until it starts. */
  #unsearched: string[] | undefined;

  constructor(deps: UnreadableKeysDeps) {
    this.#deps = deps;
  }

  /** Notes that a read has met an unreadable record. */
  note(storedKey: string, { key, cause }: Unreadable): void {
    if (this.#found.has(storedKey)) return;
    this.#found.add(storedKey);
    this.total += 1;
    this.#deps.log.warn({ key, cause: formatMessage(cause) }, 'a catalog record cannot be read');
  }

  changed(storedKeys: readonly string[]): void {
    if (this.#unsearched === undefined) return;
    for (const key of storedKeys) this.#changed.add(key);
    if (this.#changed.size <= CHANGES_MAX) return;
    this.#changed.clear();
    this.#unsearched = undefined;
  }

  list(): Unreadable[] {
    this.#unsearched ??= this.#deps.allKeys();
    const changed = this.#changed.values().take(CHECKS_PER_LISTING).toArray();
    const keys = new Set([...this.#found, ...changed, ...this.#unsearched.splice(0, CHECKS_PER_LISTING)]);
    const records: Unreadable[] = [];
    for (const key of keys) {
      const record = this.#deps.check(key);
      this.#changed.delete(key);
      if (record === undefined) this.#found.delete(key);
      else {
        this.note(key, record);
        records.push(record);
      }
    }
    return records.sort((a, b) => compareText(a.key, b.key));
  }
}
