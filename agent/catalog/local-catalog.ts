import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import { formatMessage, type Message, msg, verbatim } from '../../protocol/messages/message.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { type CatalogState, getRecord, listRecords } from '../mesh/core/records/catalog.ts';
import { draft } from '../mesh/core/records/draft.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { MeshService } from '../mesh/mesh-service.ts';
import type { Catalog, Stored } from './catalog.ts';
import { deletedKey } from './core/deleted-records.ts';
import type { AnyRecordKind, KeyPrefix, RecordKey } from './core/record-kind.ts';
import type { Write } from './core/verdict.ts';
import { createRecordValidator, type RecordValidator } from './record-validator.ts';

export interface LocalCatalogDeps {
  readonly mesh: Pick<MeshService, 'state' | 'commit'>;
  readonly recordKinds: readonly AnyRecordKind[];
  readonly clock: Clock;
  readonly log: Log;
}

/** Caches the parsed value of each record version, so it is validated only once. `undefined` marks an invalid value. */
const values = new WeakMap<CatalogRecord, object | undefined>();

/**
 * This member's catalog. It reads from memory and commits through the mesh. Any member, running any agent version, may have written
 * a value, so each is validated. An invalid record is still stored and replicated, but reads treat it as absent.
 */
export class LocalCatalog implements Catalog {
  readonly #deps: LocalCatalogDeps;
  readonly #handlers = new Set<(keys: readonly string[]) => void>();
  readonly #validate: RecordValidator;
  readonly #extensions: ((writes: readonly Write[]) => readonly Write[])[] = [];
  /** The deleted value for each tombstone drafted here. It spreads by gossip, because it may be too large for a command's response. */
  readonly #deletedValues = new WeakMap<CatalogRecord, readonly CatalogRecord[]>();
  #unreadable = 0;

  constructor(deps: LocalCatalogDeps) {
    this.#deps = deps;
    this.#validate = createRecordValidator(deps.recordKinds);
  }

  /** The number of invalid record versions read since the agent started. */
  get unreadable(): number {
    return this.#unreadable;
  }

  /** The number of records, including tombstones and conflict history. At most `limits.catalogRecords`. */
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

  /** Lets a later module add its own writes to every batch that this member drafts. */
  extendWrites(extension: (writes: readonly Write[]) => readonly Write[]): void {
    this.#extensions.push(extension);
  }

  draft(requested: readonly Write[]): readonly CatalogRecord[] {
    const writes = [...requested, ...this.#extensions.flatMap((extension) => extension(requested))];
    for (const { key, value } of writes) {
      const violation = value === undefined ? undefined : this.#validate(key, value);
      if (violation !== undefined) throw unstorable('invalid-request', key, violation);
    }
    const texts = writes.map(({ key, value, isFollowUp = false }) => ({
      ...{ key, isFollowUp },
      value: value === undefined ? undefined : JSON.stringify(value),
    }));
    const drafted = draft(this.#state, texts, this.#deps.mesh.state.self, this.#deps.clock.nowMs());
    if (!drafted.ok) {
      if (drafted.reason === 'full') throw new ShoalError('catalog-full', msg('catalog.full'));
      if (drafted.reason === 'too-large') throw unstorable('too-large', drafted.key, msg('catalog.record-too-large'));
      throw unstorable('invalid-request', drafted.key, verbatim(drafted.reason));
    }
    const final = new Set(writes.flatMap(({ key, isFinal }) => (isFinal === true ? key : [])));
    for (const record of drafted.records) if (record.deleted && !final.has(record.key)) this.#keepDeleted(record);
    return drafted.records;
  }

  /** A value that cannot be kept, for example in a full catalog, does not prevent its deletion. */
  #keepDeleted(tombstone: CatalogRecord): void {
    const { recordKinds, mesh, clock } = this.#deps;
    const key = deletedKey(tombstone);
    const stored = recordKinds.some((kind) => kind.owns(key))
      ? this.get(tombstone.key as RecordKey<object>)
      : undefined;
    if (stored === undefined) return;
    const drafted = draft(this.#state, [{ key, value: JSON.stringify(stored.value) }], mesh.state.self, clock.nowMs());
    if (drafted.ok) this.#deletedValues.set(tombstone, drafted.records);
  }

  async commit(records: readonly CatalogRecord[]): Promise<void> {
    await this.#deps.mesh.commit([...records, ...records.flatMap((record) => this.#deletedValues.get(record) ?? [])]);
    const refused = records.find(({ key, hlc, deleted }) => {
      const held = this.record(key);
      // A tombstone may be absent because it has already been garbage-collected here.
      return held === undefined ? !deleted : held.hlc < hlc;
    });
    if (refused === undefined) return;
    throw new ShoalError('not-replicated', msg('catalog.record-not-merged', { key: refused.key }));
  }

  onChange(handler: (keys: readonly string[]) => void): () => void {
    this.#handlers.add(handler);
    return () => this.#handlers.delete(handler);
  }

  /** Notifies the change handlers that the mesh merged new versions of these keys. */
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
    const violation = this.#validate(record.key, value);
    if (violation !== undefined) {
      this.#unreadable += 1;
      this.#deps.log.warn({ key: record.key, author: record.author }, 'ignoring an invalid catalog record');
      this.#deps.log.debug({ key: record.key, reason: formatMessage(violation) }, 'catalog record failed validation');
    }
    const read = violation === undefined ? value : undefined;
    values.set(record, read);
    return read;
  }
}

const unstorable = (code: ErrorCode, key: string, reason: Message): ShoalError =>
  new ShoalError(code, msg('catalog.record-invalid', { key, reason }));
