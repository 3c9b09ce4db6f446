import { expect, it } from 'vitest';
import { FakeEngine } from '../../../agent/docker/engine-fake.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import { ImageFetcher } from '../../../agent/runtime/image-fetcher.ts';

it('does not pull an image if the caller aborts while an auction is looking it up', async () => {
  const clock = new FakeClock();
  const engine = new FakeEngine({ clock, registry: ['app:1'], pullMs: 1_000 });
  const fetcher = new ImageFetcher(engine, clock);
  const looked = fetcher.has('app:1');
  const cancel = new AbortController();
  const ensured = fetcher.ensure({ image: 'app:1' }, () => {}, cancel.signal).catch((error: unknown) => error);
  const reason = new Error('the container is not wanted any more');
  cancel.abort(reason);
  await looked;
  await clock.advance(5_000);
  expect(await ensured).toBe(reason);
  expect(await fetcher.has('app:1')).toBe(false);
});
