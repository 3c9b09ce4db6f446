import { limits } from '../../../../../protocol/limits.ts';

/** A rejected record. It is listed so that operators can see it, and does not affect other records. */
export interface Quarantined {
  /** The record's key and timestamp, truncated. */
  readonly what: string;
  readonly reason: string;
  readonly atMs: number;
}

const WHAT_LENGTH_MAX = 512;

/** Keeps the most recent `limits.quarantine` rejected records, without duplicates. */
export class Quarantine {
  readonly #entries = new Map<string, Quarantined>();

  add(what: string, reason: string, atMs: number): Quarantined {
    const entry = { what: what.slice(0, WHAT_LENGTH_MAX), reason, atMs };
    this.#entries.delete(entry.what);
    this.#entries.set(entry.what, entry);
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= limits.quarantine) break;
      this.#entries.delete(oldest);
    }
    return entry;
  }

  remove(what: string): void {
    this.#entries.delete(what);
  }

  get(what: string): Quarantined | undefined {
    return this.#entries.get(what);
  }

  /** Returns the entries, oldest first. */
  list(): readonly Quarantined[] {
    return [...this.#entries.values()];
  }
}
