import { expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { Prefetch } from '../../../../agent/images/registry/prefetch.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { blob, factsOf, digestOf as layer, recordOf } from './fixtures.ts';

const LAYERS = [0, 1, 2, 3];
const record = recordOf(factsOf(9, { layers: LAYERS.map((number) => blob(number)) }));
const { repository, digest: manifest } = record;
const { signal: staying } = new AbortController();

/** Creates a host that has served a manifest and holds the given layers. The other layers never arrive. */
function hostWith(...held: readonly number[]) {
  const clock = new FakeClock();
  const wanted = new Map<Digest, AbortSignal>();
  const never = new Promise<void>(() => {});
  const prefetch = new Prefetch({
    swarm: {
      download: ({ digest }, signal) => {
        wanted.set(digest, signal);
        return { opened: never, done: never };
      },
      progressOf: () => undefined,
    },
    localIndex: { sizeOf: (digest) => (held.map(layer).includes(digest) ? 1 : undefined) },
    clock,
    log: silentLog,
  });
  prefetch.manifestServed(record);
  return { prefetch, clock, coming: () => LAYERS.filter((number) => wanted.get(layer(number))?.aborted === false) };
}

it('keeps prefetching for one client when the request of another is aborted and fails', async () => {
  const { prefetch, clock, coming } = hostWith();
  const other = new AbortController();
  prefetch.reading(repository, layer(0), staying);
  const left = prefetch.reading(repository, layer(0), other.signal);
  other.abort();
  left();
  await clock.advance(60_000);
  expect(coming()).toEqual([1, 2, 3]);
});

it.each([
  { image: 'a new version of a stored image', held: [0, 1], begun: [2, 3] },
  { image: 'an image with no stored layers', held: [], begun: [] },
  { image: 'an image whose base layer is not stored', held: [1], begun: [] },
  { image: 'a fully stored image', held: LAYERS, begun: [] },
])('when Docker reads the manifest of $image, layers $begun are prefetched', ({ held, begun }) => {
  const { prefetch, coming } = hostWith(...held);
  prefetch.pulling(manifest, staying);
  expect(coming()).toEqual(begun);
});

it('keeps prefetching during a slow manifest download, and stops if Docker does not request the layers', async () => {
  const { prefetch, clock, coming } = hostWith(0, 1);
  const left = prefetch.pulling(manifest, staying);
  await clock.advance(60_000);
  expect(coming()).toEqual([2, 3]);
  left();
  await clock.advance(60_000);
  expect(coming()).toEqual([]);
});
