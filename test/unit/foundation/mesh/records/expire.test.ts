import { describe, expect, it } from 'vitest';
import { retentionRules } from '../../../../../agent/daemon/modules.ts';
import { retrySlotRecords } from '../../../../../agent/foundation/catalog/records.ts';
import { newCatalog } from '../../../../../agent/foundation/mesh/core/records/catalog.ts';
import { expire } from '../../../../../agent/foundation/mesh/core/records/expire.ts';
import { merge, wants } from '../../../../../agent/foundation/mesh/core/records/merge.ts';
import type { CatalogRecord } from '../../../../../agent/foundation/mesh/core/records/record.ts';
import { floorOfTombstones, RETENTION_STEP_MS } from '../../../../../agent/foundation/mesh/core/records/retention.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { bert, catalogOf, NOW_MS, record, stamp } from './records.ts';

const cases: { name: string; fields: Partial<CatalogRecord>; keptMs: number | undefined }[] = [
  { name: 'a live stack', fields: { key: 'stacks/a' }, keptMs: undefined },
  { name: 'a tombstone', fields: { key: 'stacks/a', deleted: true, value: '' }, keptMs: limits.tombstoneMs },
  { name: 'an event', fields: { key: 'events/ev_1' }, keptMs: limits.eventRetentionMs },
  { name: 'an idempotency key', fields: { key: 'idempotency/abc' }, keptMs: limits.idempotencyMs },
  {
    name: 'an automatically generated idempotency key',
    fields: { key: retrySlotRecords.key('a') },
    keptMs: limits.retryMs,
  },
  {
    name: 'a running operation',
    fields: { key: 'operations/op_1', value: '{"state":"running"}' },
    keptMs: undefined,
  },
  { name: "a conflict's loser", fields: { key: `history/stacks/a/${stamp(NOW_MS)}` }, keptMs: limits.tombstoneMs },
  { name: 'an eviction', fields: { key: `evictions/${bert}` }, keptMs: undefined },
];

describe('expiry by age', () => {
  it.each(cases)('$name is kept for $keptMs ms, and is not accepted again afterwards', ({ fields, keptMs }) => {
    const old = record(fields);
    const state = catalogOf(old);
    const beforeMs = NOW_MS + (keptMs ?? 10 * limits.tombstoneMs);
    expect(expire(state, beforeMs)).toEqual({ changed: [], removed: [] });
    if (keptMs === undefined) return;
    const afterMs = beforeMs + RETENTION_STEP_MS + 1;
    expect(expire(state, afterMs).removed).toEqual([old.key]);
    expect(state.records.size).toBe(0);
    expect(state.losers.size).toBe(0);
    expect(state.tree.root()).toBe(newCatalog(retentionRules).tree.root());
    expect(merge(state, [old], afterMs)).toMatchObject({ changed: [], expired: 1 });
  });

  it('happens at the same time on every member', () => {
    const event = record({ key: 'events/ev_1' });
    const stepMs = Math.ceil((NOW_MS + limits.eventRetentionMs + 1) / RETENTION_STEP_MS) * RETENTION_STEP_MS;
    expect(expire(catalogOf(event), stepMs - 1).removed).toEqual([]);
    expect(expire(catalogOf(event), stepMs).removed).toEqual([event.key]);
  });

  it('leaves a tombstone for an operation, so that a member that was offline cannot restore it', () => {
    const fields = { key: 'operations/op_1', hlc: stamp(NOW_MS - 5), value: '{"state":"running"}' };
    const running = record(fields);
    const state = catalogOf(record({ key: running.key, value: '{"state":"failed"}', ancestors: [running.hlc] }));
    const root = state.tree.root();
    const afterMs = NOW_MS + limits.operationRetentionMs + RETENTION_STEP_MS + 1;
    const { changed, removed } = expire(state, afterMs);
    expect([changed, removed]).toMatchObject([[{ key: running.key, deleted: true, value: '' }], []]);
    expect(state.tree.root()).toBe(root);
    expect(merge(state, [running], afterMs).changed).toEqual([]);
    expect(expire(state, NOW_MS + limits.tombstoneMs + RETENTION_STEP_MS + 1).removed).toEqual([running.key]);
  });

  it('removes expired records from the disk at startup', () => {
    const state = newCatalog(retentionRules);
    const afterMs = NOW_MS + limits.idempotencyMs + RETENTION_STEP_MS + 1;
    const { expired, removed } = merge(state, [record({ key: 'idempotency/abc' })], afterMs, 'disk');
    expect([expired, removed]).toEqual([1, ['idempotency/abc']]);
    expect(state.records.size).toBe(0);
  });
});

describe('too many tombstones', () => {
  const hour = (n: number) => n * RETENTION_STEP_MS;
  const nowMs = hour(100) + 1;

  it.each([
    { name: 'exactly at the limit', hours: [1, 2, 3], floorMs: 0 },
    { name: 'one too many', hours: [3, 1, 2, 4], floorMs: hour(2) },
    { name: 'the surplus ends within an hour', hours: [1, 2, 2, 3, 4], floorMs: hour(3) },
    { name: 'all within the last hour', hours: [99, 99, 99, 99], floorMs: hour(99) },
  ])('$name', ({ hours, floorMs }) => {
    const stampsMs = hours.map((n) => hour(n) + 5);
    expect(floorOfTombstones(stampsMs, 3, nowMs)).toBe(floorMs);
  });

  it('are removed and not accepted again, while live records stay', () => {
    const old = { hlc: stamp(NOW_MS - hour(2)) };
    const tombstone = record({ key: 'tags/a/1', deleted: true, value: '', ...old });
    const state = catalogOf(
      tombstone,
      record({ key: 'tags/a/2', ...old }),
      record({ key: 'tags/a/3', deleted: true, value: '' }),
    );
    state.tombstoneFloorMs = NOW_MS - hour(1);
    expect(expire(state, NOW_MS).removed).toEqual([tombstone.key]);
    expect(merge(state, [tombstone], NOW_MS)).toMatchObject({ changed: [], expired: 1 });
  });
});

describe('too many events', () => {
  const events = Array.from({ length: limits.events + 10 }, (_, i) =>
    record({ key: `events/ev_${(i * 7_919) % 100_000}`, hlc: stamp(NOW_MS + i) }),
  );

  it('keeps the newest and does not accept the dropped ones again', () => {
    const state = catalogOf(...events.toReversed());
    const dropped = expire(state, NOW_MS).removed;
    const oldest = events.slice(0, 10);
    expect([...dropped].sort()).toEqual(oldest.map(({ key }) => key).sort());
    expect(merge(state, oldest, NOW_MS)).toMatchObject({ changed: [], expired: 10 });
    for (const { key, hlc } of oldest) expect(wants(state, key, hlc, NOW_MS)).toBe(false);
    expect(expire(state, NOW_MS).removed).toEqual([]);
  });

  it('converges for members that received them in different orders and expired them at different times', () => {
    const [a, b] = [newCatalog(retentionRules), newCatalog(retentionRules)];
    merge(a, events, NOW_MS);
    expire(a, NOW_MS);
    merge(b, events.slice(5), NOW_MS);
    expire(b, NOW_MS);
    merge(b, events.slice(0, 5), NOW_MS);
    expire(b, NOW_MS);
    expect(b.tree.root()).toBe(a.tree.root());
  });
});
