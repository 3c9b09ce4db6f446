import { expect, it } from 'vitest';
import { type AppStart, nextAttempt } from '../../../../agent/stacks/deploys/core/next-attempt.ts';

const starting = { is: 'starting' } as const;
const checked = (sinceMs: number): AppStart => ({ is: 'ready', sinceMs, isChecked: true });
const unchecked = (sinceMs: number): AppStart => ({ is: 'ready', sinceMs, isChecked: false });
const exited = (beganMs: number, attempt = 1) => ({ is: 'exited', attempt, beganMs }) as const;

it.each<[string, ReturnType<typeof exited>, AppStart[], string]>([
  ['is alone', exited(50_000), [], 'never'],
  ['began when the others were up', exited(50_000), [checked(50_000), unchecked(20_000)], 'never'],
  ['began before another was up', exited(50_000), [checked(55_000)], 'now'],
  ['may need one that is starting', exited(50_000), [starting], 'wait'],
  ['may need one that nothing checks', exited(50_000), [unchecked(35_000)], 'wait'],
  ['may be needed by one that is starting', exited(50_000), [checked(55_000), starting], 'now'],
  ['has exited together with another', exited(50_000), [exited(50_000), checked(10_000)], 'never'],
  ['may need one that gets another attempt', exited(50_000), [exited(5_000), checked(10_000)], 'wait'],
  ['has one attempt left', exited(50_000, 5), [checked(55_000), starting], 'wait'],
  ['has none left', exited(50_000, 6), [checked(55_000)], 'never'],
])('decides the next attempt of an app that %s', (_, own, others, expected) => {
  expect(nextAttempt(own, others, 60_000)).toBe(expected);
});
