import { retentionRules } from '../../agent/daemon/modules.ts';
import { newCatalog } from '../../agent/foundation/mesh/core/records/catalog.ts';
import { encodeRecord, loadRecord } from '../../agent/foundation/mesh/core/records/codec.ts';
import { expire } from '../../agent/foundation/mesh/core/records/expire.ts';
import type { CatalogRecord } from '../../agent/foundation/mesh/core/records/record.ts';
import { pastEvents, pastTombstones } from './lib/past-records.ts';
import { round, table, writeResults } from './lib/results.ts';

/** Measures the memory and time that a catalog needs for its maximum number of tombstones and events. Growth in a soak test ends there. */
const NOW_MS = Date.now();

function heapBytes(): number {
  if (globalThis.gc === undefined) throw new Error('Run it with node --expose-gc.');
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}

function timeMs(work: () => unknown): number {
  const startMs = performance.now();
  work();
  return round(performance.now() - startMs);
}

/** Encodes the records in a separate call, so that none of them is still on the stack when the heap is measured. */
const onDisk = (make: (nowMs: number) => readonly CatalogRecord[]) =>
  make(NOW_MS).map((record, index) => [`${index}`, encodeRecord(record)] as const);

function measure(disk: ReturnType<typeof onDisk>) {
  const before = heapBytes();
  const catalog = newCatalog(retentionRules);
  const loadMs = timeMs(() => {
    for (const [name, bytes] of disk) loadRecord(catalog, name, bytes, NOW_MS);
  });
  const bytes = heapBytes() - before;
  const hourlyMs = timeMs(() => expire(catalog, NOW_MS));
  const records = catalog.records.size;
  if (records !== disk.length) throw new Error(`The catalog holds ${records} of ${disk.length} records.`);
  return { records, bytesEach: round(bytes / records), heapMiB: round(bytes / 1024 ** 2, 1), loadMs, hourlyMs };
}

const results = { tombstones: measure(onDisk(pastTombstones)), events: measure(onDisk(pastEvents)) };
process.env.BENCH_COMMAND = 'node --expose-gc scripts/bench/catalog-sim.ts';
writeResults('catalog-sim', results);
table('at their limits', results);
