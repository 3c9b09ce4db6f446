import { createHash } from 'node:crypto';
import { newCatalog } from '../../agent/core/catalog/catalog.ts';
import { encodeRecord, loadCatalog } from '../../agent/core/catalog/codec.ts';
import { expire } from '../../agent/core/catalog/expire.ts';
import { formatHlc } from '../../agent/core/catalog/hlc.ts';
import { keys } from '../../agent/core/catalog/keys.ts';
import type { CatalogRecord } from '../../agent/core/catalog/record.ts';
import type { Digest } from '../../protocol/digest.ts';
import { type HostId, newId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { round, table, writeResults } from './lib/results.ts';

/** What the past costs a member whose catalog remembers all it can of deleted images and of events: where the growth in a soak ends. */
const NOW_MS = Date.now();
const author = '12D3KooW'.padEnd(52, 'a') as HostId;
const stamp = (ageMs: number) => formatHlc({ ms: NOW_MS - ageMs, counter: 0, author });
const digestOf = (index: number) => `sha256:${createHash('sha256').update(`${index}`).digest('hex')}` as Digest;

function tombstone(index: number): CatalogRecord {
  const key = keys.manifest('team/app', digestOf(index));
  return { key, hlc: stamp(index), author, deleted: true, value: '', ancestors: [stamp(index + 1)] };
}

function event(index: number): CatalogRecord {
  const id = newId('event', NOW_MS - index, Math.random);
  const at = new Date(NOW_MS - index).toISOString();
  const value = {
    kind: 'image.pushed',
    message: `team/app@${digestOf(index)}`,
    actor: 'admin',
    id,
    at,
    source: author,
  };
  return {
    key: keys.event(id),
    hlc: stamp(index),
    author,
    deleted: false,
    value: JSON.stringify(value),
    ancestors: [],
  };
}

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

function measure(count: number, make: (index: number) => CatalogRecord) {
  const disk = Array.from({ length: count }, (_, index) => [`${index}`, encodeRecord(make(index))] as const);
  const before = heapBytes();
  const catalog = newCatalog();
  const loadMs = timeMs(() => loadCatalog(catalog, disk, NOW_MS));
  const bytes = heapBytes() - before;
  const hourlyMs = timeMs(() => expire(catalog, NOW_MS));
  const records = catalog.records.size;
  if (records !== disk.length) throw new Error(`The catalog holds ${records} of ${disk.length} records.`);
  return { records, bytesEach: round(bytes / records), heapMiB: round(bytes / 1024 ** 2, 1), loadMs, hourlyMs };
}

const results = { tombstones: measure(limits.tombstones, tombstone), events: measure(limits.events, event) };
process.env.BENCH_COMMAND = 'node --expose-gc scripts/bench/catalog-sim.ts';
writeResults('catalog-sim', results);
table('at their limits', results);
