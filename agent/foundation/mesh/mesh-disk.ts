import { ShoalError } from '../../../protocol/errors.ts';
import { HostRecord } from '../../../protocol/schemas/foundation/host.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { validatorOf } from '../lib/validator-of.ts';
import { BatchWriter } from './batch-writer.ts';
import { START_STEP } from './core/membership/liveness.ts';
import type { CatalogState } from './core/records/catalog.ts';
import { markStored, newCatalog } from './core/records/catalog.ts';
import { decodeRecord, encodeRecord, loadRecord } from './core/records/codec.ts';
import type { DecodeHostRecord } from './core/records/host-records.ts';
import { HostRecordStore } from './core/records/host-records.ts';
import { EVICTION_PREFIX, MEMBER_PREFIX } from './core/records/keys.ts';
import type { CatalogRecord } from './core/records/record.ts';
import type { ReadRecord } from './core/records/record-table.ts';
import type { RetentionRule } from './core/records/retention.ts';
import { LastAddresses } from './last-addresses.ts';
import type { Store, StoreOp } from './store.ts';
import { forgetVector, VectorStore } from './vector-store.ts';

const CATALOG = 'catalog/';
const INCARNATION = 'mesh/incarnation';

/** The state loaded from disk, and the functions that persist changes to it. */
export interface LoadedMesh {
  readonly catalog: CatalogState;
  readonly hosts: HostRecordStore;
  readonly addresses: LastAddresses;
  /** Higher than in every previous run. */
  readonly startIncarnation: number;
  /** The wall clock time at startup. */
  readonly startedAtMs: number;
  persist(records: readonly CatalogRecord[], removed: readonly string[]): void;
  /** Call it when the catalog's version vector has advanced. */
  persistVector(): void;
  /** Resolves when everything passed to `persist` is synced, and rejects if the write fails. */
  flushed(): Promise<void>;
  /** Whether the last write failed. */
  isFailing(): boolean;
}

/** Loads the catalog and the members' addresses. Host records are not stored, because hosts republish them. */
export async function loadMesh(
  store: Store,
  clock: Clock,
  log: Log,
  retention: readonly RetentionRule[],
): Promise<LoadedMesh> {
  const nowMs = clock.nowMs();
  const catalog = newCatalog(retention, createRecordReader(store, CATALOG, log));
  const onDisk = retention.filter(({ isOnDisk }) => isOnDisk).map(({ prefix }) => CATALOG + prefix);
  const writer = new BatchWriter(store, clock, log, (op) => {
    if (op.type !== 'put' || !onDisk.some((prefix) => op.key.startsWith(prefix))) return;
    const decoded = decodeRecord(op.value);
    if (decoded.ok) markStored(catalog, decoded.record);
  });
  const vectorStore = new VectorStore(catalog, clock);
  await vectorStore.load(store);
  const { outdated, intact } = await loadCatalog(catalog, store, nowMs);
  vectorStore.checkCount(intact);
  const count = catalog.quarantine.list().length;
  if (count > 0) log.warn({ count }, 'stored records cannot be read');
  const startIncarnation = nextIncarnation(await store.get(INCARNATION), nowMs);
  const addresses = new LastAddresses(writer);
  await addresses.load(store, (hostId) => {
    const { records } = catalog;
    return records.has(MEMBER_PREFIX + hostId) && !records.has(EVICTION_PREFIX + hostId);
  });
  const disk: LoadedMesh = {
    catalog,
    hosts: new HostRecordStore(decodeHostRecord),
    addresses,
    startIncarnation,
    startedAtMs: nowMs,
    persist: (records, removed) => writer.add([...opsOf(records, removed), ...vectorStore.opsWithRecords()]),
    persistVector: () => writer.add(vectorStore.opsAfterComparison()),
    flushed: () => writer.flushed(),
    isFailing: () => writer.isFailing,
  };
  disk.persist([], outdated);
  const incarnation = new TextEncoder().encode(String(startIncarnation));
  writer.add([{ type: 'put', key: INCARNATION, value: incarnation }]);
  await writer.flushed().catch(unlessFull);
  return disk;
}

/** Creates the function that reads offloaded records, which are stored under `prefix`. */
function createRecordReader(store: Store, prefix: string, log: Log): ReadRecord {
  return (key, hlc) => {
    try {
      const bytes = store.getSync(prefix + key) ?? new Uint8Array();
      const decoded = decodeRecord(bytes);
      return decoded.ok && decoded.record.hlc === hlc ? decoded.record : undefined;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      log.debug({ key, error }, 'could not read a record from the disk');
      return undefined;
    }
  };
}

/**
 * Loads one record at a time. Reading all at once needs several times the memory, which the process never releases.
 *
 * @returns the keys to delete from the disk, and the number of records that were intact
 */
async function loadCatalog(catalog: CatalogState, store: Store, nowMs: number) {
  const outdated: string[] = [];
  let intact = 0;
  for await (const [key, bytes] of store.entries(CATALOG)) {
    const removed = loadRecord(catalog, key.slice(CATALOG.length), bytes, nowMs);
    if (removed === undefined) continue;
    outdated.push(...removed);
    intact += 1;
  }
  return { outdated, intact };
}

/** Stores the initial catalog of a joining host or a new mesh, before the agent's first start. */
export const storeRecords = (store: Store, records: readonly CatalogRecord[]): Promise<void> =>
  store.write(opsOf(records, []));

/** Iterates over the stored catalog, including tombstones and unknown kinds, as it was when the iteration began. */
export async function* storedRecords(store: Store): AsyncGenerator<CatalogRecord> {
  for await (const [, bytes] of store.entries(CATALOG)) {
    const decoded = decodeRecord(bytes);
    if (decoded.ok) yield decoded.record;
  }
}

/** Replaces the stored catalog atomically. The agent must not be running. */
export async function replaceRecords(store: Store, records: readonly CatalogRecord[]): Promise<void> {
  const removed = new Set(await Array.fromAsync(store.entries(CATALOG), ([key]) => key.slice(CATALOG.length)));
  for (const { key } of records) removed.delete(key);
  await store.write([...opsOf(records, [...removed]), forgetVector]);
}

const opsOf = (records: readonly CatalogRecord[], removed: readonly string[]): StoreOp[] => [
  ...records.map((record): StoreOp => ({ type: 'put', key: CATALOG + record.key, value: encodeRecord(record) })),
  ...removed.map((key): StoreOp => ({ type: 'del', key: CATALOG + key })),
];

/** Uses the wall clock, or the stored incarnation plus `START_STEP` if that is higher (the clock was set back). */
function nextIncarnation(stored: Uint8Array | undefined, nowMs: number): number {
  const before = stored === undefined ? 0 : Number(new TextDecoder().decode(stored));
  return Math.max(nowMs, (Number.isSafeInteger(before) ? before : 0) + START_STEP);
}

/** Lets the agent start on a full disk, or its containers would be considered lost. The writer keeps retrying. */
function unlessFull(error: unknown): void {
  if (!(error instanceof ShoalError && error.code === 'not-stored')) throw error;
}

export const decodeHostRecord: DecodeHostRecord = (payload) => {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(payload));
    if (validatorOf(HostRecord).Check(value)) return { ok: true, value };
    const [first] = validatorOf(HostRecord).Errors(value);
    return {
      ok: false,
      reason: `${first?.instancePath ?? ''} ${first?.message ?? 'is not a host record'}`.slice(0, 256),
    };
  } catch {
    return { ok: false, reason: 'not JSON' };
  }
};

const PAGE = { records: 512, bytes: 256 * 1024 };

/** Reads the stored catalog records that follow a key, in key order. The page after the last record is empty. */
export async function readRecordPage(store: Store, afterKey: string): Promise<CatalogRecord[]> {
  const records: CatalogRecord[] = [];
  let sizeBytes = 0;
  for await (const [, bytes] of store.entries(CATALOG, CATALOG + afterKey)) {
    const decoded = decodeRecord(bytes);
    if (!decoded.ok) continue;
    records.push(decoded.record);
    sizeBytes += bytes.length;
    if (records.length === PAGE.records || sizeBytes >= PAGE.bytes) break;
  }
  return records;
}

/** Reads the entries that other modules store after the catalog. @throws ShoalError internal if they are damaged */
export async function checkLocalState(store: Store): Promise<void> {
  for await (const _entry of store.entries('', `${CATALOG}\uffff`));
}
