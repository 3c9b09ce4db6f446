import { expect, it } from 'vitest';
import { fairShare } from '../../../../agent/foundation/lib/core/fair-share.ts';
import { type ErrorHistory, intervalOf, nextHistory } from '../../../../agent/traffic/ingress/core/failing-routes.ts';
import type { FailureReason } from '../../../../agent/traffic/ingress/core/proxy-state.ts';

type Poll = readonly [requests: number, errors: number];
const times = (count: number, poll: Poll): Poll[] => Array(count).fill(poll);
const broken = times(10, [2, 2]);

it.each<[string, Poll[], boolean, FailureReason?]>([
  ['one failed request per second', broken, true],
  ['a few failed requests to an idle site', times(9, [1, 1]), false, 'status'],
  ['a few refused requests to an idle site', times(4, [1, 1]), true],
  ['one burst of errors on an idle site', [[50, 50], ...times(10, [0, 0])], false],
  ['a minority of errors', times(30, [100, 40]), false],
  ['an outage after a long healthy time', [...times(30, [1_000, 1]), ...times(4, [1_000, 1_000])], true],
  ['successes after an outage', [...broken, ...times(6, [1, 0])], false],
  ['a partial recovery', [...broken, ...times(30, [100, 40])], true],
  ['half a minute without requests', [...broken, ...times(15, [0, 0])], true],
  ['a minute without requests', [...broken, ...times(31, [0, 0])], false],
])('whether a route is failing after %s', (_, polls, isFailing, reason = 'refused') => {
  let history: ErrorHistory | undefined;
  for (const [index, [requests, errors]] of polls.entries()) {
    const atMs = index * 2_000;
    history = nextHistory(history, { atMs, requests, errors, failures: { [reason]: errors } }, atMs);
  }
  expect(history?.reason).toBe(isFailing ? 'refused' : undefined);
});

it("one team's failing routes do not crowd out those of another", () => {
  expect(fairShare(['a1', 'a2', 'a3', 'b1'], (id) => id[0], 3)).toEqual(['a1', 'b1', 'a2']);
});

it.each([
  [10, 'timeout'],
  [4, undefined],
])('with %i of 10 visitors giving up, the reason is %s', (abandoned, reason) => {
  const counters = { id: 'web', requests: 10, abandoned, errors: 0, fallbacks: 0, latencySumMs: 0, latencyBuckets: [] };
  let history: ErrorHistory | undefined;
  for (const atMs of [0, 5_000, 10_000]) history = nextHistory(history, intervalOf(undefined, counters, atMs), atMs);
  expect(history?.reason).toBe(reason);
});
