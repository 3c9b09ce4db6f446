import { expect, it } from 'vitest';
import { newAccessToken } from '../../../../agent/foundation/access/api-token.ts';
import { Credentials } from '../../../../agent/foundation/access/credentials.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { Passwords } from '../../../../agent/foundation/users/passwords.ts';

it('lets addresses take turns to verify passwords', async () => {
  const passwords = new Passwords();
  const order: string[] = [];
  await Promise.all(
    ['a', 'a', 'b'].map((address) => passwords.verify('x', '', address).then(() => order.push(address))),
  );
  expect(order).toEqual(['a', 'b', 'a']);
});

it('waits for a new token although another address sends many forged ones', async () => {
  const clock = new FakeClock();
  const catalog = {
    get: () => undefined,
    record: () => undefined,
    list: () => [],
    listReadable: () => [],
    onChange: () => () => {},
  };
  const credentials = new Credentials({ catalog, clock, mesh: { mayLackDeletions: () => false } });
  const refused: string[] = [];
  for (const address of [...Array(200).fill('a'), 'b'])
    void credentials
      .authenticateWhenKnown(newAccessToken(clock.nowMs()).token, address)
      .then(() => refused.push(address));
  await clock.advance(100);
  expect(refused).toEqual(Array(200 - 64).fill('a'));
});
