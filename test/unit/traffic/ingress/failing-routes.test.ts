import { expect, it } from 'vitest';
import { fairShare } from '../../../../agent/foundation/lib/core/fair-share.ts';
import { type ErrorHistory, nextHistory } from '../../../../agent/traffic/ingress/core/failing-routes.ts';

type Poll = readonly [requests: number, errors: number];
const times = (count: number, poll: Poll): Poll[] => Array(count).fill(poll);
const broken = times(10, [2, 2]);

it.each<[string, Poll[], boolean]>([
  ['one failed request per second', broken, true],
  ['a few failed requests to an idle site', times(9, [1, 1]), false],
  ['one burst of errors on an idle site', [[50, 50], ...times(10, [0, 0])], false],
  ['a minority of errors', times(30, [100, 40]), false],
  ['an outage after a long healthy time', [...times(30, [1_000, 1]), ...times(4, [1_000, 1_000])], true],
  ['successes after an outage', [...broken, ...times(6, [1, 0])], false],
  ['a partial recovery', [...broken, ...times(30, [100, 40])], true],
  ['half a minute without requests', [...broken, ...times(15, [0, 0])], true],
  ['a minute without requests', [...broken, ...times(31, [0, 0])], false],
])('whether a route is failing after %s', (_, polls, isFailing) => {
  let history: ErrorHistory | undefined;
  for (const [index, [requests, errors]] of polls.entries()) {
    const atMs = index * 2_000;
    history = nextHistory(history, { atMs, requests, errors, failures: { refused: errors } }, atMs);
  }
  expect(history?.reason).toBe(isFailing ? 'refused' : undefined);
});

it("one team's failing routes do not crowd out those of another", () => {
  expect(fairShare(['a1', 'a2', 'a3', 'b1'], (id) => id[0], 3)).toEqual(['a1', 'b1', 'a2']);
});
