import { expect, it } from 'vitest';
import { BriefPauses } from '../../../agent/docker/brief-pauses.ts';
import { FakeEngine } from '../../../agent/docker/engine-fake.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';

const db = { engineId: '1', name: 'db', labels: {} };

it.each([
  ['repeats a failed check after the pause that interrupted it', db, ['check', 'resumed', 'check']],
  ["counts a check that failed during another container's pause", { ...db, name: 'web' }, ['check', 'resumed']],
])('%s', async (_, paused, expected) => {
  const clock = new FakeClock({ seed: 1 });
  const pauses = new BriefPauses(new FakeEngine({ clock }));
  const steps: string[] = [];
  const check = () => {
    steps.push('check');
    return new Promise<boolean>((resolve) => clock.after(1_000, () => resolve(false)));
  };
  const result = pauses.undisturbed(({ name }) => name === 'db', check, Boolean);
  {
    using _hidden = pauses.hide([paused]);
    await clock.advance(5_000);
    steps.push('resumed');
  }
  await clock.advance(5_000);
  expect([await result, steps]).toEqual([false, expected]);
});
