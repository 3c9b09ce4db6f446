/** @module-tag long */
import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh, seeds } from '../../framework/agent-scenario.ts';
import { pulling, pullingAsEngine, putUpstream, sha256, type TestImage, testImage } from './image-scenario.ts';

/**
 * Measures how fast multi-layer images reach all hosts. The swarm simulations cover one blob at a time. Simulated hosts use no
 * CPU time and their links send one piece after another, so real hosts are slower.
 */

const NAME = 'library/thing';
const REPOSITORY = `registry.test/${NAME}`;
const MB = 1_000_000;
/** 50 Mbit/s links. On a saturated link, messages queue behind pieces. */
const LINKS = { linkBytesPerS: 6.25 * MB, latencyMs: 30 };
/** Trackers that have just started wait this long for announcements. */
const SETTLE_MS = 5_000;

/** Pulls on all hosts at once. Returns the time of the slowest host divided by the time of a single download of the new layers. */
async function slowdown(mesh: MemoryMesh, image: TestImage, firstNew = 0): Promise<number> {
  putUpstream(mesh, image, NAME, 'new');
  await mesh.advance(SETTLE_MS);
  const startMs = mesh.clock.monotonicMs();
  await mesh.settle(Promise.all(mesh.hosts.map((host) => pullingAsEngine(host, REPOSITORY, image, firstNew))));
  const newBytes = image.layers.slice(firstNew).reduce((sum, { length }) => sum + length, 0);
  return (mesh.clock.monotonicMs() - startMs) / ((1_000 * newBytes) / LINKS.linkBytesPerS);
}

/** Returns the number of upstream requests for each layer. */
const getsOf = ({ upstream }: MemoryMesh, { layers }: TestImage): number[] =>
  layers.map(sha256).map((digest) => upstream.requests.filter(({ name }) => name.endsWith(digest)).length);

describe.each(seeds(1))('eight hosts (seed %i)', (seed) => {
  it('pull 40 small layers within 1.25x the time of a single download, fetching each from the upstream once', async () => {
    await onMesh({ hosts: 8, seed, ...LINKS }, async (mesh) => {
      const image = testImage(`thing-${seed}`, ...new Array<number>(40).fill(MB));
      expect(await slowdown(mesh, image)).toBeLessThanOrEqual(1.25);
      expect(getsOf(mesh, image)).toEqual(new Array(40).fill(1));
    });
  });

  it('pull the new layers of the next version within 1.25x the time of a single download, and reuse the shared layer', async () => {
    await onMesh({ hosts: 8, seed, ...LINKS }, async (mesh) => {
      putUpstream(mesh, testImage(`thing-${seed}`, MB), NAME, 'old');
      await mesh.settle(Promise.all(mesh.hosts.map((host) => pulling(host, REPOSITORY, 'old'))));
      const next = testImage(`thing-${seed}`, MB, 20 * MB, 20 * MB);
      expect(await slowdown(mesh, next, 1)).toBeLessThanOrEqual(1.25);
      expect(getsOf(mesh, next)).toEqual([1, 1, 1]);
    });
  });
});
