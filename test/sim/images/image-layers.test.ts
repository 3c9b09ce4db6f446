import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import { onMesh, seeds } from '../framework/agent-scenario.ts';
import { pulling, pullingAsEngine, putUpstream, sha256, type TestImage, testImage } from './image-scenario.ts';

/**
 * Shows how soon images of several layers are on all hosts; `../images` has one blob at a time. These hosts compute in no time, and their
 * lines carry one piece after the other, so real ones take longer (`results/images.json`).
 */

const NAME = 'library/thing';
const REPOSITORY = `registry.test/${NAME}`;
const MB = 1_000_000;
/** 50 Mbit/s; messages wait behind pieces on a full line. */
const LINES = { linkBytesPerS: 6.25 * MB, latencyMs: 30 };
/** Trackers that have just started wait for others to say what they have. */
const SETTLE_MS = 5_000;

/** All hosts pull at once. How long the last one takes, over the time that the new layers take on one line. */
async function overBound(mesh: MemoryMesh, image: TestImage, firstNew = 0): Promise<number> {
  putUpstream(mesh, image, NAME, 'new');
  await mesh.advance(SETTLE_MS);
  const startMs = mesh.clock.monotonicMs();
  await mesh.settle(Promise.all(mesh.hosts.map((host) => pullingAsEngine(host, REPOSITORY, image, firstNew))));
  const newBytes = image.layers.slice(firstNew).reduce((sum, { length }) => sum + length, 0);
  return (mesh.clock.monotonicMs() - startMs) / ((1_000 * newBytes) / LINES.linkBytesPerS);
}

/** How often the upstream was asked for each layer. */
const getsOf = ({ upstream }: MemoryMesh, { layers }: TestImage): number[] =>
  layers.map(sha256).map((digest) => upstream.requests.filter(({ name }) => name.endsWith(digest)).length);

describe.each(seeds(1))('eight hosts (seed %i)', (seed) => {
  it('get 40 small layers within 1.25 x the bound, each once from the upstream', async () => {
    await onMesh({ hosts: 8, seed, ...LINES }, async (mesh) => {
      const image = testImage(`thing-${seed}`, ...new Array<number>(40).fill(MB));
      expect(await overBound(mesh, image)).toBeLessThanOrEqual(1.25);
      expect(getsOf(mesh, image)).toEqual(new Array(40).fill(1));
    });
  });

  it('get the new layers of a next version within 1.25 x the bound, and the shared one not again', async () => {
    await onMesh({ hosts: 8, seed, ...LINES }, async (mesh) => {
      putUpstream(mesh, testImage(`thing-${seed}`, MB), NAME, 'old');
      await mesh.settle(Promise.all(mesh.hosts.map((host) => pulling(host, REPOSITORY, 'old'))));
      const next = testImage(`thing-${seed}`, MB, 20 * MB, 20 * MB);
      expect(await overBound(mesh, next, 1)).toBeLessThanOrEqual(1.25);
      expect(getsOf(mesh, next)).toEqual([1, 1, 1]);
    });
  });
});
