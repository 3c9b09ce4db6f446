import { expect, it } from 'vitest';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import {
  classifyHistory,
  type HistoryRecord,
  overCount,
} from '../../../../agent/tenancy/quotas/shares/core/old-history.ts';
import { limits } from '../../../../protocol/limits.ts';

const HOUR_MS = 3_600_000;
const NOW_MS = 1_000 * HOUR_MS;
/** Each stack belongs to the team of the same name. */
const view = {
  get: (key: string) => ({ team: key.split('/').at(-1) }),
  list: () => [],
  listReadable: () => [],
} as CatalogView;

function record(key: string, hours: number, fields: HistoryRecord['fields']): HistoryRecord {
  const ageMs = hours * HOUR_MS;
  return {
    key,
    value: JSON.stringify(fields),
    fields,
    ageMs,
    writtenAtMs: NOW_MS - ageMs,
    sizeBytes: 1,
    isOnDisk: false,
  };
}
const operation = (id: string, hours: number, fields = {}) =>
  record(`operations/${id}`, hours, { id, state: 'succeeded', stack: 'red', ...fields });

it('keeps the last hour, and whatever a running operation or a host still reads', () => {
  const createdAt = new Date(NOW_MS - 5 * HOUR_MS).toISOString();
  const { old } = classifyHistory([
    operation('new', 0.9),
    operation('old', 1.1),
    operation('drain', 9, { state: 'running' }),
    operation('move', 8, { input: { drainId: 'drain' } }),
    record('idempotency/drain', 9, { result: { operationId: 'drain' } }),
    record('idempotency/old', 2, { result: { operationId: 'old' } }),
    operation('stack', 5, { state: 'running', stack: 'blue', input: {}, createdAt }),
    operation('service', 4, { stack: 'blue' }),
    operation('snapshot', 0, { state: 'running', stack: 'blue', input: {}, createdAt: new Date(NOW_MS).toISOString() }),
    operation('push', 5, { state: 'running', input: {}, paused: {}, createdAt }),
    operation('preheat', 20, { kind: 'preheat' }),
    operation('restore', 20, { kind: 'volume-restore', problem: {} }),
  ]);
  expect(overCount(view, old, limits.requestHistoryRecords)).toEqual([]);
  expect(overCount(view, old, limits.requestHistoryRecords + 1).sort()).toEqual(['idempotency/old', 'operations/old']);
});

it("deletes the oldest of a flood, and not another team's older operation", () => {
  const flood = Array.from({ length: limits.requestHistoryRecords }, (_, index) =>
    operation(`${index}`, 20 - index / 1e3),
  );
  const { old } = classifyHistory([operation('other', 100, { stack: 'blue' }), ...flood]);
  expect(overCount(view, old, old.length)).toEqual(flood.slice(0, 1_001).map(({ key }) => key));
});
