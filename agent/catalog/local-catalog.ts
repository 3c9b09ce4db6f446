import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { type CatalogState, getRecord, listRecords } from '../mesh/core/records/catalog.ts';
import { draft } from '../mesh/core/records/draft.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { MeshService } from '../mesh/mesh-service.ts';
import type { Catalog, Stored } from './catalog.ts';
import type { AnyRecordKind, KeyPrefix, RecordKey } from './core/record-kind.ts';
import type { Write } from './core/verdict.ts';
import { createRecordValidator, type RecordValidator } from './record-validator.ts';

export interface LocalCatalogDeps {
  readonly mesh: Pick<MeshService, 'state' | 'commit'>;
  readonly recordKinds: readonly AnyRecordKind[];
  readonly clock: Clock;
  readonly log: Log;
}

/** By record, so a value is parsed and judged once per version. `undefined`: it does not fit. */
const values = new WeakMap<CatalogRecord, object | undefined>();

/**
 * The catalog of this member: reads from memory, commits through the mesh core. Values were written by any member of any
 * version, so each is checked once; one that does not fit is kept and passed on, but nobody here gets to see it.
 */
export class LocalCatalog implements Catalog {
  readonly #deps: LocalCatalogDeps;
  readonly #handlers = new Set<(keys: readonly string[]) => void>();
  readonly #validate: RecordValidator;
  #unreadable = 0;

  constructor(deps: LocalCatalogDeps) {
    this.#deps = deps;
    this.#validate = createRecordValidator(deps.recordKinds);
  }

  /** Versions of records met since the start whose value does not fit. */
  get unreadable(): number {
    return this.#unreadable;
  }

  /** Records held, tombstones and history included; at most `limits.catalogRecords`. */
  get size(): number {
    return this.#state.records.size;
  }

  get<T>(key: RecordKey<T>): Stored<T> | undefined {
    const record = getRecord(this.#state, key);
    return record === undefined ? undefined : this.#stored(record);
  }

  list<T>(prefix: KeyPrefix<T>): readonly Stored<T>[] {
    return listRecords(this.#state, prefix).flatMap((record) => this.#stored<T>(record) ?? []);
  }

  record(key: string): CatalogRecord | undefined {
    return this.#state.records.get(key);
  }

  draft(writes: readonly Write[]): readonly CatalogRecord[] {
    for (const { key, value } of writes) {
      const fault = value === undefined ? undefined : this.#validate(key, value);
      if (fault !== undefined) throw unstorable('invalid-request', key, fault);
    }
    const texts = writes.map(({ key, value, isFollowUp = false }) => ({
      ...{ key, isFollowUp },
      value: value === undefined ? undefined : JSON.stringify(value),
    }));
    const drafted = draft(this.#state, texts, this.#deps.mesh.state.self, this.#deps.clock.nowMs());
    if (!drafted.ok) {
      if (drafted.reason === 'full') throw new ShoalError('catalog-full', FULL);
      throw unstorable(drafted.reason === 'too-large' ? 'too-large' : 'invalid-request', drafted.key, drafted.reason);
    }
    return drafted.records;
  }

  async commit(records: readonly CatalogRecord[]): Promise<void> {
    await this.#deps.mesh.commit(records);
    const refused = records.find(({ key, hlc, deleted }) => {
      const held = this.record(key);
      // The deletion of what is not here may have been forgotten here.
      return held === undefined ? !deleted : held.hlc < hlc;
    });
    if (refused === undefined) return;
    throw new ShoalError('not-replicated', `A member could not take in ${refused.key}; compare the hosts' clocks.`);
  }

  onChange(handler: (keys: readonly string[]) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  /** The mesh core took in new versions of these keys. */
  changed(keys: readonly string[]): void {
    for (const handler of this.#handlers) handler(keys);
  }

  get #state(): CatalogState {
    return this.#deps.mesh.state.catalog;
  }

  #stored<T>(record: CatalogRecord): Stored<T> | undefined {
    const value = values.has(record) ? values.get(record) : this.#read(record);
    return value === undefined
      ? undefined
      : { key: record.key as RecordKey<T>, value: value as T, revision: record.hlc };
  }

  #read(record: CatalogRecord): object | undefined {
    const value = JSON.parse(record.value) as object;
    const fault = this.#validate(record.key, value);
    if (fault !== undefined) {
      this.#unreadable += 1;
      this.#deps.log.warn({ key: record.key, author: record.author }, 'a catalog record does not fit and is ignored');
      this.#deps.log.debug({ key: record.key, fault }, 'what is wrong with the record');
    }
    const read = fault === undefined ? value : undefined;
    values.set(record, read);
    return read;
  }
}

const FULL =
  'The catalog of this mesh is full, so nothing was changed. Delete images that nobody needs, or set retention rules for their repositories.';

const unstorable = (code: ErrorCode, key: string, why: string): ShoalError =>
  new ShoalError(code, `The record ${key} cannot be stored: ${why}.`);
