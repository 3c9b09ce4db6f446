import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import { isName } from '../../../protocol/foundation/names.ts';
import { type Message, msg, verbatim } from '../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Clock } from '../lib/clock.ts';
import { Emitter } from '../lib/emitter.ts';
import type { Log } from '../lib/log.ts';
import { fullness } from '../mesh/core/records/capacity.ts';
import { type CatalogState, getRecord, observeFootprints, storedKeysUnder } from '../mesh/core/records/catalog.ts';
import { draft } from '../mesh/core/records/draft.ts';
import { type Footprint, type FootprintChange, footprintChange } from '../mesh/core/records/footprint.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import { isDeletionForgotten } from '../mesh/core/records/missed-deletions.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import type { MeshService } from '../mesh/mesh-service.ts';
import { type Catalog, catalogViewOf, type Stored, type Trace } from './catalog.ts';
import { deletedKey } from './core/deleted-records.ts';
import { affectsDeletedStacks, DELETED_STACK_PREFIX, firstFreeName, withDeletedStacks } from './core/deleted-stacks.ts';
import { type Reading, UNREADABLE_MARK, type Unreadable, UnreadableRecordError } from './core/reading.ts';
import { type AnyRecordKind, historyOf, type KeyPrefix, type RecordKey } from './core/record-kind.ts';
import { stackFieldsOf } from './core/stack-fields.ts';
import { firstNameOf, latestNameOf, STACK_PREFIX } from './core/stack-id.ts';
import { StackNames } from './core/stack-names.ts';
import type { Write } from './core/verdict.ts';
import { RecordIndex } from './record-index.ts';
import { createRecordValidator, type RecordValidator } from './record-validator.ts';
import { operationRecords } from './records.ts';
import { UnreadableKeys } from './unreadable-keys.ts';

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

const ABSENT = { state: 'absent' } as const;

/** Caches the result of reading each record version, so it is validated only once. */
type Values = WeakMap<CatalogRecord, Stored<unknown> | Unreadable>;
/** The cache for as long as no stack has been renamed. The members of a simulation share it. */
const plainValues: Values = new WeakMap();

/**
 * This member's catalog. It reads locally and commits through the mesh. Any member, running any agent version, may have written
 * a value, so each is validated. An invalid record is still stored and replicated, and is unreadable: see `core/reading.ts`.
 */
export class LocalCatalog implements Catalog {
  readonly #deps: LocalCatalogDeps;
  readonly #changes = new Emitter<[keys: readonly string[]]>();
  readonly #validate: RecordValidator;
  /** The deleted value for each tombstone drafted here. It spreads by gossip, because it may be too large for a command's response. */
  readonly #deletedValues = new WeakMap<CatalogRecord, readonly CatalogRecord[]>();
  readonly #unreadable: UnreadableKeys;
  /** The name in each stack's record, by ID. */
  readonly #stacks = new Map<string, string>();
  readonly #running = new RecordIndex(this, operationRecords.prefix(), ({ state }) =>
    state === 'running' ? [state] : [],
  );
  #stackNames: StackNames;
  #values = plainValues;

  constructor(deps: LocalCatalogDeps) {
    this.#deps = deps;
    this.#validate = createRecordValidator(deps.recordKinds);
    this.#stackNames = new StackNames(deps.recordKinds);
    this.#unreadable = new UnreadableKeys({
      log: deps.log,
      allKeys: () => [...this.#state.damaged, ...this.#state.index.all()],
      check: (storedKey) => this.#check(storedKey),
    });
    this.#readStacks([STACK_PREFIX, DELETED_STACK_PREFIX].flatMap((prefix) => storedKeysUnder(this.#state, prefix)));
  }

  get stackNames(): StackNames {
    return this.#stackNames;
  }

  get unreadableTotal(): number {
    return this.#unreadable.total;
  }

  /** The number of records, including tombstones and conflict history. At most `limits.catalogRecords`. */
  get size(): number {
    return this.#state.records.size;
  }

  read<T>(key: RecordKey<T>): Reading<Stored<T>> {
    const found = this.#find(key);
    if (found === undefined) return ABSENT;
    return 'state' in found ? found : { state: 'present', value: found };
  }

  get<T>(key: RecordKey<T>): Stored<T> | undefined {
    const found = this.#find(key);
    if (found === undefined || !('state' in found)) return found;
    const standIn = this.#standInAt(key);
    if (standIn === undefined) throw new UnreadableRecordError(found);
    return standIn;
  }

  list<T>(prefix: KeyPrefix<T>): readonly Stored<T>[] {
    return this.keys(prefix).flatMap((key) => this.get(key as RecordKey<T>) ?? []);
  }

  listReadable<T>(prefix: KeyPrefix<T>): readonly Stored<T>[] {
    return this.keys(prefix).flatMap((key) => {
      const found = this.#find(key as RecordKey<T>);
      return (found !== undefined && 'state' in found ? this.#standInAt(key as RecordKey<T>) : found) ?? [];
    });
  }

  unreadable(): readonly Unreadable[] {
    return this.#unreadable.list();
  }

  keys(prefix: KeyPrefix<unknown>): readonly string[] {
    const names = this.#stackNames;
    const keys = storedKeysUnder(this.#state, names.keyById(prefix));
    return names.isEmpty ? keys : keys.flatMap((key) => names.keyByName(key) ?? []).sort();
  }

  runningOperations(): readonly OperationRecord[] {
    return this.#running.get('running').map(({ value }) => value);
  }

  fullness(): number {
    return fullness(this.#state);
  }

  record(key: string): CatalogRecord | undefined {
    return this.#recordAt(this.#stackNames.keyById(key));
  }

  isDeleted(key: string, { hostId, atMs }: Trace): boolean {
    return this.record(key)?.deleted ?? isDeletionForgotten(this.#state.vector, hostId, atMs);
  }

  /** A record that the disk cannot deliver is an error. If it counted as absent, garbage collection would delete its blobs. */
  #recordAt(key: string): CatalogRecord | undefined {
    const { records } = this.#state;
    if (!records.has(key)) return undefined;
    const record = records.get(key);
    if (record === undefined) throw new ShoalError('not-ready', msg('catalog.read-failed', { key }));
    return record;
  }

  /** Reports the space that every record takes, and from then on every change. Call it again when `stackNames` changes. */
  observeFootprints(observer: (change: FootprintChange) => void): void {
    observeFootprints(this.#state, (change) => observer(this.#byName(change)));
  }

  /** Returns how a write would change the space that its key takes. */
  changeOf(write: Write): FootprintChange {
    const { key, value } = this.#textOf(write);
    return this.#byName(footprintChange(this.#state, key, value));
  }

  #byName(change: FootprintChange): FootprintChange {
    const names = this.#stackNames;
    if (names.isEmpty) return change;
    const key = names.keyByName(change.key) ?? change.key;
    const named = (side: Footprint | undefined) =>
      side && { ...side, key, value: side.value && JSON.stringify(names.valueOf({ ...side, value: side.value })) };
    return { ...change, key, before: named(change.before), after: named(change.after) };
  }

  /** Returns a write as it is stored. */
  #textOf({ key, value, isFollowUp = false, isDecisive = false }: Write) {
    const names = this.#stackNames;
    const stored = names.isEmpty ? value : names.byId(names.schemaOf(key), value);
    return { key: names.keyById(key), isFollowUp, isDecisive, value: stored && JSON.stringify(stored) };
  }

  /** A stack's record must keep its ID. It may have a new name, which renames the stack. */
  #violationOf(key: string, value: { readonly id?: unknown; readonly name?: unknown }): Message | undefined {
    if (!key.startsWith(STACK_PREFIX)) return this.#validate(key, value);
    const hasOwnId = this.#stackNames.keyById(key) === `${STACK_PREFIX}${value.id}`;
    return this.#validate(`${STACK_PREFIX}${value.name}`, value) ?? (hasOwnId ? undefined : msg('catalog.wrong-key'));
  }

  draft(requested: readonly Write[]): readonly CatalogRecord[] {
    // Modules cannot tell what belongs to an unreadable record, and must not keep it from being deleted.
    const extended = requested.filter(({ value, replacesUnreadable }) => value !== undefined || !replacesUnreadable);
    const writes = [...requested, ...(this.#deps.extraWrites?.(extended) ?? [])];
    for (const { key, value, replacesUnreadable } of writes) {
      // This throws if the disk cannot deliver the previous version, which becomes an ancestor.
      this.record(key);
      const unreadable = replacesUnreadable ? undefined : this.#check(this.#stackNames.keyById(key));
      if (unreadable !== undefined) throw new UnreadableRecordError(unreadable);
      const violation = value === undefined ? undefined : this.#violationOf(key, value);
      if (violation !== undefined) throw unstorable('invalid-request', key, violation);
    }
    const texts = writes.map((write) => this.#textOf(write));
    const drafted = draft(this.#state, texts, this.#deps.mesh.state.self, this.#deps.clock.nowMs());
    if (!drafted.ok) {
      if (drafted.reason === 'full') throw new ShoalError('catalog-full', msg('catalog.full'));
      if (drafted.reason === 'too-large') throw unstorable('too-large', drafted.key, msg('catalog.record-too-large'));
      throw unstorable('invalid-request', drafted.key, verbatim(drafted.reason));
    }
    const final = new Set(
      writes.flatMap(({ key, isFinal }) => (isFinal === true ? this.#stackNames.keyById(key) : [])),
    );
    this.#keepDeleted(drafted.records.filter(({ key, deleted }) => deleted && !final.has(key)));
    return drafted.records;
  }

  /** A value that cannot be kept, for example in a full catalog, does not prevent its deletion. */
  #keepDeleted(tombstones: readonly CatalogRecord[]): void {
    const { recordKinds, mesh, clock, canKeepDeleted } = this.#deps;
    const copies = tombstones.flatMap((tombstone) => {
      const { hlc } = tombstone;
      const original = this.#stackNames.keyByName(tombstone.key) ?? tombstone.key;
      const key = deletedKey({ key: original, hlc });
      const reading = recordKinds.some((kind) => kind.owns(key)) ? this.read(original as RecordKey<object>) : ABSENT;
      return reading.state === 'present' ? { tombstone, key, value: reading.value.value } : [];
    });
    if (copies.length === 0 || this.fullness() >= KEEP_DELETED_BELOW || canKeepDeleted?.(copies) === false) return;
    for (const { tombstone, ...copy } of copies) {
      const drafted = draft(this.#state, [this.#textOf(copy)], mesh.state.self, clock.nowMs());
      if (drafted.ok) this.#deletedValues.set(tombstone, drafted.records);
    }
  }

  async commit(records: readonly CatalogRecord[]): Promise<void> {
    // The uplink writes its own versions of these records, which may not be part of the worker's view.
    if (this.#deps.isWorkerHost) return this.#deps.mesh.commit(records);
    await this.#deps.mesh.commit([...records, ...records.flatMap((record) => this.#deletedValues.get(record) ?? [])]);
    const refused = records.find(({ key, hlc, deleted }) => {
      const held = this.#recordAt(key);
      // A tombstone may be absent because it has already been garbage-collected here.
      return held === undefined ? !deleted : held.hlc < hlc;
    });
    if (refused === undefined) return;
    throw new ShoalError('not-replicated', msg('catalog.record-not-merged', { key: refused.key }));
  }

  onChange(handler: (keys: readonly string[]) => void): () => void {
    return this.#changes.on(handler);
  }

  /** Notifies the change handlers that the mesh merged new versions of these raw keys. Returns the keys that they were given. */
  changed(storedKeys: readonly string[]): readonly string[] {
    const before = this.#stackNames;
    this.#unreadable.changed(storedKeys);
    this.#readStacks(storedKeys);
    const after = this.#stackNames;
    const keys = before === after && after.isEmpty ? storedKeys : this.#affectedKeys(storedKeys, before, after);
    this.#changes.emit(keys);
    return keys;
  }

  /** A rename also affects each record that has the stack in its key or value, under the old and the new key. */
  #affectedKeys(storedKeys: readonly string[], before: StackNames, after: StackNames): string[] {
    const ids = before === after ? [] : after.differencesTo(before);
    const isAffected = (key: string) => {
      if (before.keyByName(key) !== after.keyByName(key)) return true;
      const schema = after.schemaOf(key);
      const json = schema && stackFieldsOf(schema).length > 0 ? getRecord(this.#state, key)?.value : undefined;
      return ids.some((id) => json?.includes(`"${id}"`));
    };
    const all = [...storedKeys, ...(ids.length > 0 ? this.#state.index.all().filter(isAffected) : [])];
    return [...new Set(all.flatMap((key) => [before, after].flatMap((names) => names.keyByName(key) ?? [])))];
  }

  /** Follows the stacks' records among these raw keys. A worker translates nothing, because its view has names. */
  #readStacks(storedKeys: readonly string[]): void {
    if (this.#deps.isWorkerHost) return;
    let hasChanged = storedKeys.some(affectsDeletedStacks);
    const read = (key: string) => JSON.parse(getRecord(this.#state, key)?.value || '{}');
    for (const storedKey of storedKeys) {
      const key = parseHistoryKey(storedKey)?.of ?? storedKey;
      if (!key.startsWith(STACK_PREFIX)) continue;
      const id = key.slice(STACK_PREFIX.length);
      const keys = [key, ...this.#state.index.scan(historyOf(key as RecordKey<unknown>))];
      const [stack, ...lost] = keys.map(read);
      const wanted = latestNameOf(stack, lost);
      const isNamed = stack.id === id && typeof wanted === 'string' && isName(wanted);
      const name = isNamed ? wanted : this.#nameOfUnreadableStack(id);
      hasChanged ||= name !== this.#stacks.get(id);
      if (name === undefined) this.#stacks.delete(id);
      else this.#stacks.set(id, name);
    }
    if (!hasChanged) return;
    const names = new StackNames(this.#deps.recordKinds, withDeletedStacks(this.#stacks, catalogViewOf(this)));
    if (names.differencesTo(this.#stackNames).length === 0) return;
    this.#stackNames = names;
    this.#values = names.isEmpty ? plainValues : new WeakMap();
  }

  /** A stack whose record does not say its name keeps the one that it had, so that its other records stay where they were. */
  #nameOfUnreadableStack(id: string): string | undefined {
    const key = STACK_PREFIX + id;
    if (getRecord(this.#state, key) === undefined && !this.#state.damaged.has(key)) return undefined;
    const taken = new Set(this.#stacks.values());
    return this.#stacks.get(id) ?? firstFreeName(id, firstNameOf(id), (name) => taken.has(name));
  }

  get #state(): CatalogState {
    return this.#deps.mesh.state.catalog;
  }

  #find<T>(key: RecordKey<T>): Stored<T> | Unreadable | undefined {
    const storedKey = this.#stackNames.keyById(key);
    const record = getRecord(this.#state, storedKey) ?? this.#recordAt(storedKey);
    if (record === undefined) return this.#damageAt(storedKey);
    if (record.deleted) return undefined;
    const found = this.#cached(record) as Stored<T> | Unreadable | undefined;
    if (found !== undefined && 'state' in found) this.#unreadable.note(storedKey, found);
    return found;
  }

  #cached(record: CatalogRecord): Stored<unknown> | Unreadable | undefined {
    const known = this.#values.get(record);
    if (known !== undefined) return known;
    const parsed = this.#parse(record);
    // A record from the disk is a new object on every read, so caching it would only delay its garbage collection.
    if (parsed === undefined || !this.#state.records.isInMemory(record.key)) return parsed;
    // A copy, for the reason given in `loadRecord`.
    this.#values.set(record, { ...parsed });
    return this.#values.get(record);
  }

  /** Returns undefined for what a deleted stack has left behind, if its name now leads to another stack. */
  #parse(record: CatalogRecord): Stored<unknown> | Unreadable | undefined {
    const key = this.#stackNames.keyByName(record.key) as RecordKey<unknown> | undefined;
    if (key === undefined) return undefined;
    if (record.value === UNREADABLE_MARK) return { state: 'unreadable', key, cause: msg('catalog.record-withheld') };
    const value = this.#stackNames.valueOf(record);
    const cause = this.#validate(key, value);
    return cause === undefined ? { key, value, revision: record.hlc } : { state: 'unreadable', key, cause };
  }

  #standInAt<T>(key: RecordKey<T>): Stored<T> | undefined {
    const value = this.#deps.recordKinds
      .find((kind) => kind.standIn !== undefined && kind.owns(key))
      ?.standIn?.({
        id: key.slice(key.lastIndexOf('/') + 1),
        hasWritten: (hostId) => Iterator.from(this.#state.records.allLive()).some(({ author }) => author === hostId),
      });
    return value === undefined ? undefined : { key, value: value as T, revision: this.record(key)?.hlc ?? '' };
  }

  #damageAt(storedKey: string): Unreadable | undefined {
    const key = this.#state.damaged.has(storedKey) ? this.#stackNames.keyByName(storedKey) : undefined;
    return key === undefined ? undefined : { state: 'unreadable', key, cause: msg('catalog.record-damaged') };
  }

  /** Reads a record without caching its value. A kind that only a newer member knows is not this member's to judge. */
  #check(storedKey: string): Unreadable | undefined {
    if (this.#stackNames.schemaOf(storedKey) === undefined) return undefined;
    const record = getRecord(this.#state, storedKey);
    const found = record === undefined ? this.#damageAt(storedKey) : (this.#values.get(record) ?? this.#parse(record));
    return found !== undefined && 'state' in found ? found : undefined;
  }
}

const unstorable = (code: ErrorCode, key: string, reason: Message): ShoalError =>
  new ShoalError(code, msg('catalog.record-invalid', { key, reason }));
