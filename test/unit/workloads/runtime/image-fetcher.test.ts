import { expect, it, vi } from 'vitest';
import { FakeEngine } from '../../../../agent/foundation/docker/engine-fake.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { ImageFetcher } from '../../../../agent/workloads/runtime/image-fetcher.ts';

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

it.each([
  ['ghcr.io/a/b', 1],
  ['shop/app', 0],
  ['shop.team.shoal/ghcr.io/a/b', 0],
])("without the host's registry, Docker pulls %s directly %i times", async (image, pulls) => {
  const clock = new FakeClock();
  const engine = new FakeEngine({ clock });
  const pull = vi.spyOn(engine, 'pull').mockRejectedValue(new Error('offline'));
  const none = () => undefined;
  const fetcher = new ImageFetcher(engine, clock, { engineReference: none, engineLogin: none, progressOf: none });
  const wanted = { image, resolvedImage: `${image}@sha256:${'a'.repeat(64)}` };
  const ensured = fetcher.ensure(wanted, none, new AbortController().signal);
  await expect(ensured).rejects.toThrow(pulls === 0 ? 'SHOAL_REGISTRY_LISTEN' : 'offline');
  expect(pull).toHaveBeenCalledTimes(pulls);
});
