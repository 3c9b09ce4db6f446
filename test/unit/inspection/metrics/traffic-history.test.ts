import { afterEach, expect, it, vi } from 'vitest';
import { mergeTraffic, requestsBetween } from '../../../../agent/inspection/metrics/core/traffic-history.ts';
import { rangeOf } from '../../../../agent/inspection/metrics/routes/range-of.ts';

afterEach(() => vi.useRealTimers());

const range = { sinceMs: 0, untilMs: 30_000, stepMs: 10_000 };
const point = (atMs: number, bucket: number, requests: number, errors = 0) => [
  atMs,
  10_000,
  errors,
  ...Array.from({ length: 12 }, (_, index) => (index === bucket ? requests : 0)),
];
const host = (name: string, ...points: number[][]) => ({ name, points, routes: [] });

it('computes percentiles from the histograms of all hosts and steps', () => {
  const merged = mergeTraffic(
    [host('h1', point(0, 0, 980)), host('h2', point(0, 7, 20, 5), point(10_000, 0, 9_000))],
    range,
  );
  expect(merged).toMatchObject({ requestsPerS: [100, 900], errorsPerS: [0.5, 0], p99Ms: [750, 4.95] });
  expect(merged.total).toMatchObject({ requests: 10_000, errors: 5, p99Ms: expect.closeTo(4.96) });
});

it('tells a step without requests from one that the serving hosts did not measure', () => {
  const idle = host('idle', [0, 10_000], [10_000, 10_000], [20_000, 10_000]);
  const busy = host('busy', point(0, 0, 10), [20_000, 10_000]);
  expect(mergeTraffic([idle, busy], range)).toMatchObject({
    atMs: [0, 20_000],
    requestsPerS: [1, 0],
    p50Ms: [2.5, null],
    partial: [],
  });
  const other = host('other', point(0, 0, 10), [10_000, 10_000], [20_000, 10_000]);
  expect(mergeTraffic([idle, busy, other], range).partial).toEqual(['busy']);
});

it.each([
  ['grow', 'a', 15, 5],
  ['start again with the proxy', 'b', 15, 15],
  ['start again with the route', 'a', 3, 3],
])('counts the new requests when the counters %s', (_, bootId, requests, expected) => {
  const stats = (bootId: string, requests: number) => ({
    bootId,
    routes: [{ id: 'r', requests, errors: 0, fallbacks: 0, latencySumMs: 0, latencyBuckets: [requests] }],
    breakers: [],
    transitions: [],
  });
  expect(requestsBetween(stats('a', 10), stats(bootId, requests))).toEqual([['r', [0, expected]]]);
});

it.each([
  [{}, 30_000, undefined],
  [{ since: '10m' }, 5_000, undefined],
  [{ since: '2030-01-22T14:00:00Z', until: '2030-01-22T14:05:00Z' }, 300_000, undefined],
  [{ since: '30d' }, 3_600_000, undefined],
  [{ since: '90d' }, 3_600_000, '2030-01-01T00:00:00Z'],
  [{ since: '1h', step: '5s' }, 5_000, '2030-01-30T23:49:55Z'],
  [{ since: '7d', step: '5m' }, 300_000, '2030-01-27T12:45:00Z'],
])('chooses the step of %j, and labels what is not available', (query, stepMs, from) => {
  vi.setSystemTime('2030-01-31T00:00:00Z');
  const { range, label } = rangeOf(query);
  expect([range.stepMs, label.availableFromMs]).toEqual([stepMs, from && Date.parse(from)]);
});

it.each([
  [{ until: '31d' }, /no longer kept/],
  [{ until: '1h', step: '5s' }, /longer step/],
  [{ since: '1h', until: '2h' }, /is empty/],
  [{ since: '2999-01-01' }, /is empty/],
  [{ since: 'Tuesday' }, /since.* is not a valid time/],
])('refuses the range %j', (query, message) => expect(() => rangeOf(query)).toThrow(message));
