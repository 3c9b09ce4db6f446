import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { KeyPrefix, RecordKey } from './core/record-kind.ts';
import type { CatalogView, Write } from './core/verdict.ts';

/** A record as services read it: parsed, with its stamp as revision. */
export interface Stored<T> {
  readonly key: RecordKey<T>;
  readonly value: T;
  /** The catalog stamp; an ETag for people, `ifMatch` for writers. */
  readonly revision: string;
}

/** This member's copy of what people want. Reads are local and immediate; writes go through the record's steward. */
export interface Catalog {
  get<T>(key: RecordKey<T>): Stored<T> | undefined;
  /** In key order. */
  list<T>(prefix: KeyPrefix<T>): readonly Stored<T>[];
  /** The record as it travels; also a tombstone. */
  record(key: string): CatalogRecord | undefined;
  /** Stamps writes with this member's clock; changes nothing yet. */
  draft(writes: readonly Write[]): readonly CatalogRecord[];
  /** Merges the records, syncs them to disk and gossips them. Resolves when they are on this member's disk. */
  commit(records: readonly CatalogRecord[]): Promise<void>;
  onChange(handler: (keys: readonly string[]) => void): () => void;
}

/** Presents a catalog in the form that pure decisions read. */
export const catalogViewOf = (catalog: Pick<Catalog, 'get' | 'list'>): CatalogView => ({
  get: (key) => catalog.get(key)?.value,
  list: (prefix) => catalog.list(prefix),
});
