import { expect, it } from 'vitest';
import { callAs, callingTeam } from '../../../../agent/foundation/lib/calling-team.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';

const red = { teams: ['red'], isAdmin: false, teamCount: 2 };

it('counts a request for its team, but not a controller that it wakes', () =>
  callAs(red, async () => {
    const ofTimer = await new Promise((resolve) => systemClock.after(0, () => resolve(callingTeam())));
    expect([ofTimer, callingTeam()]).toEqual([undefined, 'red']);
  }));

it('stops counting background work when the request ends', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const { later } = await callAs(red, async () => ({ later: promise.then(callingTeam) }));
  resolve();
  expect(await later).toBeUndefined();
});
