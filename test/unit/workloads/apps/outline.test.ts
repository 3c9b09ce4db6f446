import { describe, expect, it } from 'vitest';
import { outlineRollout } from '../../../../agent/workloads/apps/core/rollout/outline.ts';
import { type Start, startRollout } from '../../../../agent/workloads/apps/core/rollout/rollout.ts';

describe('the outline of a rollout', () => {
  const outline = (replicas: number, change: Partial<Start> = {}) => {
    const start = { from: { version: 3, replicas }, replicas, policy: {}, nowMs: 0, ...change };
    return outlineRollout(
      startRollout(start),
      Array.from({ length: replicas }, (_, replica) => replica),
    );
  };

  it.each<{ name: string; replicas: number; change?: Partial<Start>; batches: number[][]; why: RegExp[] }>([
    {
      name: 'a quarter of the replicas at a time',
      replicas: 8,
      batches: [
        [0, 1],
        [2, 3],
        [4, 5],
        [6, 7],
      ],
      why: [/rolling: 2 of 8 replicas at a time/, /start first/, /rolls back to v3 .* within 5 min/],
    },
    {
      name: 'a smaller last batch',
      replicas: 5,
      change: { policy: { batch: 3, onFailure: 'pause' } },
      batches: [
        [0, 1, 2],
        [3, 4],
      ],
      why: [/3 of 5/, /pauses/],
    },
    {
      name: 'a canary',
      replicas: 4,
      change: { canary: { count: 1 }, policy: { batch: 2 } },
      batches: [[0], [1, 2], [3]],
      why: [/canary #0 first, then the rollout waits/],
    },
    {
      name: 'blue-green with hold',
      replicas: 3,
      change: { policy: { strategy: 'blue-green' }, hold: true },
      batches: [[0, 1, 2]],
      why: [/3 new replicas start beside/, /until you continue/],
    },
    {
      name: 'old containers first',
      replicas: 2,
      change: { policy: { maxSurge: 0 } },
      batches: [[0], [1]],
      why: [/stop first: no extra replicas are allowed \(maxSurge 0\); at most 1 unavailable/],
    },
    {
      name: 'the only replica stops first',
      replicas: 1,
      change: { policy: { maxSurge: 0 } },
      batches: [[0]],
      why: [/the app is down until a replacement is ready/],
    },
  ])('$name', ({ replicas, change, batches, why }) => {
    const planned = outline(replicas, change);
    expect(planned.batches).toEqual(batches);
    for (const sentence of why) expect(planned.why.join('\n')).toMatch(sentence);
  });
});
