import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { formatMessage, type Message, msg, verbatim } from '../../../protocol/messages/message.ts';
import type { Clock } from '../lib/clock.ts';
import { Emitter } from '../lib/emitter.ts';
import type { Log } from '../lib/log.ts';
import { fullness } from '../mesh/core/records/capacity.ts';
import { type CatalogState, getRecord, observeFootprints } from '../mesh/core/records/catalog.ts';
import { draft } from '../mesh/core/records/draft.ts';
import { type FootprintChange, footprintChange } from '../mesh/core/records/footprint.ts';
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
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly log: Log;
  readonly isWorkerHost?: boolean | undefined;
  /** Returns the writes that later modules add to a batch. */
  readonly extraWrites?: (writes: readonly Write[]) => readonly Write[];
  /** Decides whether the values that a batch deletes are kept. */
  readonly canKeepDeleted?: (copies: readonly Write[]) => boolean;
}

/** From this fullness on, deleted values are not kept, so that deleting frees capacity. */
const KEEP_DELETED_BELOW = 0.8;

/** Caches the parsed value of each record version, so it is validated only once. `undefined` marks an invalid value. */
const values = new WeakMap<CatalogRecord, Stored<unknown> | undefined>();

/**
 * This member's catalog. It reads locally and commits through the mesh. Any member, running any agent version, may have written
 * a value, so each is validated. An invalid record is still stored and replicated, but reads treat it as absent.
 */
export class LocalCatalog implements Catalog {
  readonly #deps: LocalCatalogDeps;
  readonly #changes = new Emitter<[keys: readonly string[]]>();
  readonly #validate: RecordValidator;
  /** The deleted value for each tombstone drafted here. It spreads by gossip, because it may be too large for a command's response. */
  readonly #deletedValues = new WeakMap<CatalogRecord, readonly CatalogRecord[]>();
  /** The timestamps of the invalid records that were reported, by key. */
  readonly #invalid = new Map<string, string>();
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
    const record = getRecord(this.#state, key) ?? this.record(key);
    return record === undefined || record.deleted ? undefined : this.#stored(record);
  }

  list<T>(prefix: KeyPrefix<T>): readonly Stored<T>[] {
    return this.keys(prefix).flatMap((key) => this.get(key as RecordKey<T>) ?? []);
  }

  keys(prefix: KeyPrefix<unknown>): readonly string[] {
    return this.#state.index.scan(prefix);
  }

  fullness(): number {
    return fullness(this.#state);
  }

  /** A record that the disk cannot deliver is an error. If it counted as absent, garbage collection would delete its blobs. */
  record(key: string): CatalogRecord | undefined {
    const { records } = this.#state;
    if (!records.has(key)) return undefined;
    const record = records.get(key);
    if (record === undefined) throw new ShoalError('not-ready', msg('catalog.read-failed', { key }));
    return record;
  }

  /** Reports the space that every record takes, and from then on every change. */
  observeFootprints(observer: (change: FootprintChange) => void): void {
    observeFootprints(this.#state, observer);
  }

  /** Returns how a write would change the space that its key takes. */
  changeOf({ key, value }: Write): FootprintChange {
    return footprintChange(this.#state, key, value && JSON.stringify(value));
  }

  draft(requested: readonly Write[]): readonly CatalogRecord[] {
    const writes = [...requested, ...(this.#deps.extraWrites?.(requested) ?? [])];
    for (const { key, value } of writes) {
      // This throws if the previous version, which becomes an ancestor, cannot be read.
      this.record(key);
      const violation = value === undefined ? undefined : this.#validate(key, value);
      if (violation !== undefined) throw unstorable('invalid-request', key, violation);
    }
    const texts = writes.map(({ key, value, isFollowUp = false }) => ({
      key,
      isFollowUp,
      value: value === undefined ? undefined : JSON.stringify(value),
    }));
    const drafted = draft(this.#state, texts, this.#deps.mesh.state.self, this.#deps.clock.nowMs());
    if (!drafted.ok) {
      if (drafted.reason === 'full') throw new ShoalError('catalog-full', msg('catalog.full'));
      if (drafted.reason === 'too-large') throw unstorable('too-large', drafted.key, msg('catalog.record-too-large'));
      throw unstorable('invalid-request', drafted.key, verbatim(drafted.reason));
    }
    const final = new Set(writes.flatMap(({ key, isFinal }) => (isFinal === true ? key : [])));
    this.#keepDeleted(drafted.records.filter(({ key, deleted }) => deleted && !final.has(key)));
    return drafted.records;
  }

  /** A value that cannot be kept, for example in a full catalog, does not prevent its deletion. */
  #keepDeleted(tombstones: readonly CatalogRecord[]): void {
    const { recordKinds, mesh, clock, canKeepDeleted } = this.#deps;
    const copies = tombstones.flatMap((tombstone) => {
      const key = deletedKey(tombstone);
      const stored = recordKinds.some((kind) => kind.owns(key))
        ? this.get(tombstone.key as RecordKey<object>)
        : undefined;
      return stored === undefined ? [] : { tombstone, key, value: stored.value };
    });
    if (copies.length === 0 || this.fullness() >= KEEP_DELETED_BELOW || canKeepDeleted?.(copies) === false) return;
    for (const { tombstone, key, value } of copies) {
      const drafted = draft(this.#state, [{ key, value: JSON.stringify(value) }], mesh.state.self, clock.nowMs());
      if (drafted.ok) this.#deletedValues.set(tombstone, drafted.records);
    }
  }

  async commit(records: readonly CatalogRecord[]): Promise<void> {
    // The uplink writes its own versions of these records, which may not be part of the worker's view.
    if (this.#deps.isWorkerHost) return this.#deps.mesh.commit(records);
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
    return this.#changes.on(handler);
  }

  /** Notifies the change handlers that the mesh merged new versions of these keys. */
  changed(keys: readonly string[]): void {
    this.#changes.emit(keys);
  }

  get #state(): CatalogState {
    return this.#deps.mesh.state.catalog;
  }

  #stored<T>(record: CatalogRecord): Stored<T> | undefined {
    if (values.has(record)) return values.get(record) as Stored<T> | undefined;
    const value = this.#read(record);
    const stored = value && { key: record.key as RecordKey<T>, value: value as T, revision: record.hlc };
    // A record from the disk is a new object on every read, so caching it would only delay its garbage collection.
    if (!this.#state.records.isInMemory(record.key)) return stored;
    // A copy, for the reason given in `loadRecord`.
    values.set(record, stored && { ...stored });
    return this.#stored(record);
  }

  #read(record: CatalogRecord): object | undefined {
    const value = JSON.parse(record.value) as object;
    const violation = this.#validate(record.key, value);
    if (violation !== undefined && this.#invalid.get(record.key) !== record.hlc) {
      if (this.#invalid.size >= limits.catalogRecords) this.#invalid.clear();
      this.#invalid.set(record.key, record.hlc);
      this.#unreadable += 1;
      this.#deps.log.warn({ key: record.key, author: record.author }, 'ignoring an invalid catalog record');
      this.#deps.log.debug({ key: record.key, reason: formatMessage(violation) }, 'catalog record failed validation');
    }
    return violation === undefined ? value : undefined;
  }
}

const unstorable = (code: ErrorCode, key: string, reason: Message): ShoalError =>
  new ShoalError(code, msg('catalog.record-invalid', { key, reason }));
