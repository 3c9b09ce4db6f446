import { expect, it } from 'vitest';
import { VirtualClock } from '../../../agent/ports/clock-virtual.ts';
import { silentLog } from '../../../agent/ports/log.ts';
import { Prefetch } from '../../../agent/services/images/prefetch.ts';
import type { Digest } from '../../../protocol/digest.ts';
import type { ManifestRecord } from '../../../protocol/schemas/image.ts';

const repository = 'team/app';
const manifest = `sha256:${'f'.repeat(64)}` as Digest;
const layer = (number: number) => `sha256:${String(number).repeat(64)}` as Digest;
const LAYERS = [0, 1, 2, 3];
const { signal: staying } = new AbortController();

/** A host that has told of an image and holds these of its layers; the others never arrive. */
function hostWith(...held: readonly number[]) {
  const clock = new VirtualClock();
  const wanted = new Map<Digest, AbortSignal>();
  const never = new Promise<void>(() => {});
  const prefetch = new Prefetch({
    swarm: {
      want: ({ digest }, signal) => {
        wanted.set(digest, signal);
        return { opened: never, done: never };
      },
      progressOf: () => undefined,
    },
    holdings: { sizeOf: (digest) => (held.map(layer).includes(digest) ? 1 : undefined) },
    clock,
    log: silentLog,
  });
  const [config, ...layers] = [9, ...LAYERS].map((number) => ({ digest: layer(number), sizeBytes: 1 }));
  prefetch.told({ digest: manifest, repository, config, layers } as ManifestRecord);
  return { prefetch, clock, coming: () => LAYERS.filter((number) => wanted.get(layer(number))?.aborted === false) };
}

it('layers keep coming for one client when the request of another is aborted, and fails for that', async () => {
  const { prefetch, clock, coming } = hostWith();
  const other = new AbortController();
  prefetch.reading(repository, layer(0), staying);
  const left = prefetch.reading(repository, layer(0), other.signal);
  other.abort();
  left();
  await clock.advance(60_000);
  expect(coming()).toEqual([1, 2, 3]);
});
