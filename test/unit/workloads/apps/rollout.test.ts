import { describe, expect, it } from 'vitest';
import { advance, type ObservedRollout, startRollout } from '../../../../agent/workloads/apps/core/rollout/rollout.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Rollout } from '../../../../protocol/schemas/workloads/rollout.ts';

const TOO_LONG_MS = 3_600_000;

describe('replicas of a batch that miss the deadline', () => {
  const begun = startRollout({ from: { version: 1, replicas: 4 }, replicas: 4, policy: { batch: 2 }, nowMs: 0 });
  const reverting = problemOf('timeout', verbatim('too late'));
  const observed: ObservedRollout = {
    replicas: 4,
    proven: 1,
    onLostHosts: 0,
    batchMs: TOO_LONG_MS,
    noProgressMs: TOO_LONG_MS,
    nowMs: TOO_LONG_MS,
  };

  it.each<{ name: string; rollout: Rollout; expected: 'fail' | 'stay' }>([
    { name: 'fail the rollout if they were never proven', rollout: { ...begun, proven: 1 }, expected: 'fail' },
    {
      name: 'are waited for if they were proven and then lost their host',
      rollout: { ...begun, proven: 2 },
      expected: 'stay',
    },
    {
      name: 'are waited for until the progress deadline if the rollout is reverting',
      rollout: { ...begun, proven: 1, reverting, progressDeadlineMs: 2 * TOO_LONG_MS },
      expected: 'stay',
    },
    {
      name: 'fail a revert after the progress deadline',
      rollout: { ...begun, proven: 2, reverting },
      expected: 'fail',
    },
  ])('$name', ({ rollout, expected }) => {
    expect(advance(rollout, observed, 'op_1').kind).toBe(expected);
  });
});
