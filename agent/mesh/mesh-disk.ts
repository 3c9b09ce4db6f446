import { Compile } from 'typebox/compile';
import { ShoalError } from '../../protocol/errors.ts';
import { HostRecord } from '../../protocol/schemas/host.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { BatchWriter } from './batch-writer.ts';
import { START_STEP } from './core/membership/liveness.ts';
import { type CatalogState, newCatalog } from './core/records/catalog.ts';
import { encodeRecord, loadRecord } from './core/records/codec.ts';
import { type DecodeHostRecord, HostRecordStore } from './core/records/host-records.ts';
import { keys } from './core/records/keys.ts';
import type { CatalogRecord } from './core/records/record.ts';
import { LastAddresses } from './last-addresses.ts';
import type { Store, StoreOp } from './store.ts';

const CATALOG = 'catalog/';
const INCARNATION = 'mesh/incarnation';

const hostRecord = Compile(HostRecord);

/** What the mesh core starts from, and where its changes go. */
export interface LoadedMesh {
  readonly catalog: CatalogState;
  readonly hosts: HostRecordStore;
  readonly addresses: LastAddresses;
  /** Above that of every earlier start. */
  readonly startIncarnation: number;
  /** Wall clock at the start. Milliseconds. */
  readonly startedAtMs: number;
  persist(records: readonly CatalogRecord[], removed: readonly string[]): void;
  /** Resolves when everything persisted so far is synced; rejects when that failed. */
  flushed(): Promise<void>;
  /** Whether the last write failed. */
  isFailing(): boolean;
}

/** Reads the catalog from the store. Of host records only the addresses are stored: their hosts tell the rest again. */
export async function loadMesh(store: Store, clock: Clock, log: Log): Promise<LoadedMesh> {
  const nowMs = clock.nowMs();
  const writer = new BatchWriter(store, clock, log);
  const catalog = await loadCatalog(store, writer, nowMs);
  const count = catalog.quarantine.list().length;
  if (count > 0) log.warn({ count }, 'stored records cannot be read');
  const startIncarnation = nextIncarnation(await store.get(INCARNATION), nowMs);
  const addresses = new LastAddresses(writer);
  await addresses.load(store, (hostId) => {
    const { records } = catalog;
    return records.has(keys.member(hostId)) && !records.has(keys.eviction(hostId));
  });
  const disk: LoadedMesh = {
    catalog,
    hosts: new HostRecordStore(decodeHostRecord),
    addresses,
    startIncarnation,
    startedAtMs: nowMs,
    persist: (records, removed) => writer.add(opsOf(records, removed)),
    flushed: () => writer.flushed(),
    isFailing: () => writer.isFailing,
  };
  const incarnation = new TextEncoder().encode(String(startIncarnation));
  writer.add([{ type: 'put', key: INCARNATION, value: incarnation }]);
  await writer.flushed().catch(unlessFull);
  return disk;
}

/** One entry at a time: all at once take several times the memory of the catalog, and the process would never give it back. */
async function loadCatalog(store: Store, writer: BatchWriter, nowMs: number): Promise<CatalogState> {
  const catalog = newCatalog();
  for await (const [key, bytes] of store.entries(CATALOG)) {
    const outdated = loadRecord(catalog, key.slice(CATALOG.length), bytes, nowMs);
    writer.add(opsOf([], outdated));
  }
  return catalog;
}

/** The catalog's records of a joiner, or of a new mesh, before its agent ever ran. */
export const storeRecords = (store: Store, records: readonly CatalogRecord[]): Promise<void> =>
  store.write(opsOf(records, []));

const opsOf = (records: readonly CatalogRecord[], removed: readonly string[]): StoreOp[] => [
  ...records.map((record): StoreOp => ({ type: 'put', key: CATALOG + record.key, value: encodeRecord(record) })),
  ...removed.map((key): StoreOp => ({ type: 'del', key: CATALOG + key })),
];

/** Time alone would do, were clocks never set back. */
function nextIncarnation(stored: Uint8Array | undefined, nowMs: number): number {
  const before = stored === undefined ? 0 : Number(new TextDecoder().decode(stored));
  return Math.max(nowMs, (Number.isSafeInteger(before) ? before : 0) + START_STEP);
}

/** A host whose disk is full starts all the same: its containers would count as lost. The writer goes on trying. */
function unlessFull(error: unknown): void {
  if (!(error instanceof ShoalError && error.code === 'not-stored')) throw error;
}

export const decodeHostRecord: DecodeHostRecord = (payload) => {
  try {
    const value: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(payload));
    if (hostRecord.Check(value)) return { ok: true, value };
    const [first] = hostRecord.Errors(value);
    return {
      ok: false,
      reason: `${first?.instancePath ?? ''} ${first?.message ?? 'is not a host record'}`.slice(0, 256),
    };
  } catch {
    return { ok: false, reason: 'not JSON' };
  }
};
