import { expect, it } from 'vitest';
import type { ProxyStats } from '../../../../agent/traffic/ingress/core/proxy-state.ts';
import {
  addSample,
  newTransitions,
  ratesOf,
  type Sample,
  sumRates,
} from '../../../../agent/traffic/ingress/core/traffic.ts';

const statsOf = (requests: number, bootId = 'a', sequences: readonly number[] = []): ProxyStats => ({
  bootId,
  routes: [{ id: 'r', requests, errors: 0, fallbacks: 0, latencySumMs: requests, latencyBuckets: [requests] }],
  breakers: [],
  transitions: sequences.map((sequence) => ({ sequence, routeId: 'r', address: '10.0.0.2', state: 'open' })),
});

it('rates cover the last minute with a few samples, and start again when the proxy restarts', () => {
  let window: readonly Sample[] = [];
  // 100 requests per second for two minutes, then 10.
  for (let second = 0; second <= 200; second += 2) {
    const requests = Math.min(second, 120) * 90 + second * 10;
    window = addSample(window, { atMs: second * 1_000, stats: statsOf(requests) });
    expect(window.length).toBeLessThanOrEqual(8);
  }
  expect(ratesOf(window)).toMatchObject([{ requests: 10 }]);
  expect(ratesOf(addSample(window, { atMs: 202_000, stats: statsOf(5, 'b') }))).toEqual([]);
});

it('sums the hosts, and estimates percentiles from their merged histograms', () => {
  const fast = { id: 'r', requests: 50, errors: 0, latencySumMs: 100, latencyBuckets: [50] };
  const slow = { id: 'r', requests: 50, errors: 5, latencySumMs: 900, latencyBuckets: [0, 0, 50] };
  expect(sumRates([fast, slow])).toEqual({
    requestsPerSecond: 100,
    errorsPerSecond: 5,
    latencyMs: { mean: 10, p50: 5, p99: 24.7 },
  });
  expect(sumRates([])).toEqual({ requestsPerSecond: 0, errorsPerSecond: 0 });
});

it.each([
  { when: 'the agent has just started', previous: undefined, expected: [] },
  { when: 'some were seen', previous: statsOf(0, 'a', [1]), expected: [2] },
  { when: 'the proxy has restarted', previous: statsOf(0, 'old', [1, 2, 3]), expected: [1, 2] },
])('breaker transitions are reported once when $when', ({ previous, expected }) => {
  expect(newTransitions(previous, statsOf(0, 'a', [1, 2])).map(({ sequence }) => sequence)).toEqual(expected);
});
