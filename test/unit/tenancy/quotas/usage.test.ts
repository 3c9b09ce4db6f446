import { expect, it } from 'vitest';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { historyOf } from '../../../../agent/foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { reportCsv, reportRows } from '../../../../agent/tenancy/quotas/core/report.ts';
import {
  type Amounts,
  addUsage,
  DAY_MS,
  dayOf,
  expiredUsage,
  readUsage,
  type Span,
  shardOf,
} from '../../../../agent/tenancy/quotas/core/usage-days.ts';
import { usageRecords } from '../../../../agent/tenancy/quotas/records.ts';

const empty: CatalogView = { get: () => undefined, list: () => [], listReadable: () => [] };
const DAY = '2027-01-02';
const at = (seconds: number) => Date.parse(DAY) + seconds * 1_000;
const span = (from: number, to: number, team = 'red', app = 'shop/web'): Span => ({
  team,
  app,
  rates: [1, 2, 0],
  fromMs: at(from),
  toMs: at(to),
});
const usageWrites = (...args: Parameters<typeof addUsage>) => addUsage(...args).writes;
const add = (view: CatalogView, one: Span) => overlay(view, usageWrites(view, [one], one.toMs));
const rowsOf = (view: CatalogView, team = 'red', day = DAY) => readUsage(view, day, shardOf(team)).rows;

it('splits usage at midnight, and counts no second twice after a retry or a transfer', () => {
  const view = [span(-30, 60), span(-30, 60), span(-30, 100), span(-30, 110, 'blue')].reduce(add, empty);
  expect(rowsOf(view, 'red', '2027-01-01').get('red/shop/web')).toEqual([30, 60, 0]);
  expect(rowsOf(view).get('red/shop/web')).toEqual([100, 200, 0]);
  expect(rowsOf(view, 'blue').get('blue/shop/web')).toEqual([10, 20, 0]);
});

it('keeps the larger amount of both sides of a partition', () => {
  const key = `${historyOf(usageRecords.key(DAY, shardOf('red')))}1`;
  const lost = usageWrites(empty, [span(0, 100)], at(100)).map((write) => ({ ...write, key }));
  expect(rowsOf(overlay(add(empty, span(0, 20)), lost)).get('red/shop/web')).toEqual([100, 200, 0]);
});

it("limits the size of a record without losing the team's total", () => {
  const spans = Array.from({ length: 5_000 }, (_, index) => span(0, 1, 'red', `shop/app${index}`));
  const writes = usageWrites(empty, spans, at(1));
  expect(JSON.stringify(writes).length).toBeLessThan(33 * 1_024);
  expect([...rowsOf(overlay(empty, writes))].reduce((sum, [, [memory]]) => sum + memory, 0)).toBe(5_000);
});

it.each([8e15, Number.NaN, -1])('refuses only the span with the rate %d', (rate) => {
  const bad: Span = { ...span(0, 60, 'red', 'shop/bad'), rates: [1, rate, 0] };
  const { writes, refused } = addUsage(empty, [bad, span(0, 60)], at(60));
  expect([[...rowsOf(overlay(empty, writes))], refused]).toEqual([[['red/shop/web', [60, 120, 0]]], [bad]]);
});

it('keeps 400 days', () => {
  const keys = Array.from({ length: 401 }, (_, day) => usageRecords.key(dayOf(day * DAY_MS), 0));
  expect(expiredUsage(keys)).toEqual([{ key: 'usage/1970-01-01/0', value: undefined }]);
});

it('adds up and prices a month', () => {
  const amounts: Amounts = [1_024 * 3_600, 500 * 3_600, 1_024 * 86_400];
  const usage = ['red', 'red/shop/web'].map((name) => ({ day: DAY, name, amounts }));
  expect(reportRows(usage, 'team', { memoryGibHour: 1, cpuHour: 10, storageGibDay: 100 })).toEqual([
    { team: 'red', memoryGibHours: 2, cpuHours: 1, storageGibDays: 2, cost: 212 },
  ]);
});

it.each([
  ['=1+1', "'=1+1"],
  ['+1', "'+1"],
  ['-1', "'-1"],
  ['@A1', "'@A1"],
  ['\t=1', `"'\t=1"`],
  ['a",=1', '"a"",=1"'],
])('writes %j as text in a CSV file', (team, cell) => {
  const rows = [{ team, memoryGibHours: 1, cpuHours: 2, storageGibDays: 3 }];
  expect(reportCsv({ month: '2027-01', prices: {}, rows })).toContain(`\r\n2027-01,${cell},,,1,2,3,,,,,\r\n`);
});
