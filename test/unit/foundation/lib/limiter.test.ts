import { expect, it } from 'vitest';
import { Limiter } from '../../../../agent/foundation/lib/limiter.ts';

it('limits concurrency, queues in order, and rejects tasks when the queue is full', async () => {
  const limiter = new Limiter(1, 1);
  const { promise, resolve } = Promise.withResolvers<string>();
  const first = limiter.run(() => promise);
  const second = limiter.run(async () => 'second');
  await expect(limiter.run(async () => 'third')).rejects.toMatchObject({ code: 'rate-limited' });
  resolve('first');
  expect(await Promise.all([first, second])).toEqual(['first', 'second']);
  expect(await limiter.run(async () => 'later')).toBe('later');
});

it("runs a team's tasks while those of another team hang and fill its queue", async () => {
  const limiter = new Limiter(2, 1);
  for (let n = 0; n < 3; n++) void limiter.run(() => new Promise(() => {}), 'red');
  await expect(limiter.run(async () => 0, 'red')).rejects.toMatchObject({ code: 'rate-limited' });
  expect(await Promise.all([1, 2].map((n) => limiter.run(async () => n, 'blue')))).toEqual([1, 2]);
});
