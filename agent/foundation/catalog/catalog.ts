import type { HostId } from '../../../protocol/ids.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { Reading, Unreadable } from './core/reading.ts';
import type { KeyPrefix, RecordKey } from './core/record-kind.ts';
import type { StackNames } from './core/stack-names.ts';
import type { CatalogView, Write } from './core/verdict.ts';

/** A parsed and validated catalog record. */
export interface Stored<T> {
  readonly key: RecordKey<T>;
  readonly value: T;
  /** The record's hybrid logical clock timestamp. The API serves it as `ETag` and compares it with `If-Match`. */
  readonly revision: string;
}

/** Shows that a host had a record at some time, in milliseconds since the Unix epoch. */
export interface Trace {
  readonly hostId: HostId;
  readonly atMs: number;
}

/** This member's copy of the desired state. Reads are local and synchronous. Writes go through the record's steward. */
export interface Catalog {
  read<T>(key: RecordKey<T>): Reading<Stored<T>>;
  /** Returns undefined only if the record is absent. @throws UnreadableRecordError */
  get<T>(key: RecordKey<T>): Stored<T> | undefined;
  /** Returns all records under a prefix, sorted by key. @throws UnreadableRecordError */
  list<T>(prefix: KeyPrefix<T>): readonly Stored<T>[];
  /** Leaves out the unreadable records. Never conclude from it that something is unused, free or allowed. */
  listReadable<T>(prefix: KeyPrefix<T>): readonly Stored<T>[];
  /** Returns the unreadable records of known kinds, sorted by key. A large catalog is searched over several calls. */
  unreadable(): readonly Unreadable[];
  /** The number of times that a record was found to be unreadable since the agent started. */
  readonly unreadableTotal: number;
  /** Returns the sorted keys under a prefix, also of unreadable records, without reading their values, which may be on disk. */
  keys(prefix: KeyPrefix<unknown>): readonly string[];
  /** Returns the running operations, oldest first, without reading the finished ones. */
  runningOperations(): readonly OperationRecord[];
  /** Returns how full the catalog is. From 1 on, it refuses new images, versions, files and secrets. */
  fullness(): number;
  /** Translates raw records, which have the IDs of stacks. Everything else here takes and returns their names. */
  readonly stackNames: StackNames;
  /** Returns the raw record as it is replicated, which may be a tombstone. Read its key and value through `stackNames`. */
  record(key: string): CatalogRecord | undefined;
  /**
   * Checks whether a record was deleted, as opposed to not having arrived yet. A tombstone proves that. Once the tombstone is gone, a
   * trace of the record does, such as a container that a host has created for an app.
   */
  isDeleted(key: string, trace: Trace): boolean;
  /** Validates writes and turns them into timestamped records. Nothing changes until they are committed. @throws UnreadableRecordError */
  draft(writes: readonly Write[]): readonly CatalogRecord[];
  /** Merges the records, syncs them to disk and gossips them. Resolves when they are on this member's disk. */
  commit(records: readonly CatalogRecord[]): Promise<void>;
  onChange(handler: (keys: readonly string[]) => void): () => void;
}

/** Presents a catalog in the form that pure decisions read. */
export const catalogViewOf = (
  catalog: Pick<Catalog, 'get' | 'list' | 'listReadable'> &
    Pick<CatalogView, 'keys' | 'runningOperations'> &
    Partial<Pick<Catalog, 'stackNames'>>,
): CatalogView => ({
  get: (key) => catalog.get(key)?.value,
  list: (prefix) => catalog.list(prefix),
  listReadable: (prefix) => catalog.listReadable(prefix),
  keys: catalog.keys?.bind(catalog),
  stackIdOf: (name) => catalog.stackNames?.idOf(name) ?? name,
  runningOperations: catalog.runningOperations?.bind(catalog),
});
