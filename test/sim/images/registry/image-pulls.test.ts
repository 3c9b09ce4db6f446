import { expect, it, vi } from 'vitest';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB, onMesh } from '../../framework/agent-scenario.ts';
import { pulling, push, putUpstream, sha256, testImage } from './image-scenario.ts';

/** Tests how a host prefetches and finishes layers while Docker reads them. */

const repository = 'registry.test/library/thing';

/** Makes Docker on the first host start reading the base layer of an image with layers of these sizes. */
async function readBottom(mesh: MemoryMesh, signal: AbortSignal, ...layerBytes: readonly number[]) {
  const image = testImage('thing', ...layerBytes);
  putUpstream(mesh, image, 'library/thing', '1');
  const { services, layers } = mesh.host(1);
  const digests = image.layers.map(sha256);
  await mesh.settle(services.registry.resolve(repository, '1', signal));
  for (const bottom of digests.slice(0, 1)) await mesh.settle(services.registry.wantBlob(repository, bottom, signal));
  return () => digests.map((digest) => layers.stat(digest));
}

it('a few small layers are prefetched immediately, and more as pieces arrive', async () => {
  await onMesh({ hosts: 1, linkBytesPerS: MiB }, async (mesh) => {
    const stored = await readBottom(mesh, new AbortController().signal, ...new Array<number>(8).fill(MiB));
    const begun = () => stored().filter((layer) => layer !== undefined);
    await mesh.advance(100);
    expect(begun()).toHaveLength(4);
    await mesh.until('the bottom layer', () => stored()[0]?.isComplete === true);
    expect(begun()).toHaveLength(8);
  });
});

it('a large base layer gets the link first, and the next layer starts before it finishes', async () => {
  await onMesh({ hosts: 1, linkBytesPerS: 8 * MiB }, async (mesh) => {
    const stored = await readBottom(mesh, new AbortController().signal, 24 * MiB, 24 * MiB, MiB);
    await mesh.until('the second layer to begin', () => stored()[1] !== undefined);
    const [bottom, , top] = stored();
    expect(bottom?.heldBytes).toBeGreaterThanOrEqual(8 * MiB);
    expect(bottom?.isComplete).toBe(false);
    expect(top).toBeUndefined();
    await mesh.until('all layers', () => stored().every((layer) => layer?.isComplete));
  });
});

it('a fully downloaded layer is not cancelled when its reader leaves before it is synced to disk', async () => {
  await onMesh({ hosts: 3, linkBytesPerS: MiB }, async (mesh) => {
    const { layers } = mesh.host(1);
    const reader = new AbortController();
    const stored = await readBottom(mesh, reader.signal, 2 * MiB);
    const complete = layers.complete.bind(layers);
    vi.spyOn(layers, 'complete').mockImplementation(async (...blob) => {
      reader.abort();
      await pause(mesh.clock, 1_000, new AbortController().signal);
      return complete(...blob);
    });
    const fail = vi.spyOn(layers, 'fail');
    await mesh.until('the layer', () => stored()[0]?.isComplete === true);
    expect(fail).not.toHaveBeenCalled();
  });
});

it.each([
  { who: 'an engine', reader: 'engine', stored: [true, true] },
  { who: 'another client', reader: undefined, stored: [true, false] },
] as const)(
  'after $who reads the manifest of a new version, its layers are stored: $stored',
  async ({ reader, stored }) => {
    await onMesh({ hosts: 1 }, async (mesh) => {
      const host = mesh.host(1);
      const next = testImage('thing', MiB, MiB);
      putUpstream(mesh, testImage('thing', MiB), 'library/thing', '1');
      putUpstream(mesh, next, 'library/thing', '2');
      await mesh.settle(pulling(host, repository, '1'));
      await mesh.settle(host.services.registry.manifest(repository, next.digest, new AbortController().signal, reader));
      await mesh.advance(4_000);
      expect(next.layers.map((bytes) => host.layers.stat(sha256(bytes))?.isComplete === true)).toEqual(stored);
    });
  },
);

it('a member that was suspected before it was first seen can pull a pushed image at once', async () => {
  await onMesh({ hosts: 2 }, async (mesh) => {
    mesh.kill(2);
    await mesh.advance(30_000);
    await push(mesh, 1, testImage('web', ...new Array<number>(8).fill(100)), 'shop/web', '1');
    // After a restart, h1 knows h2 only from the catalog, like a host that has joined but is still being installed.
    mesh.kill(1);
    await mesh.restart(1);
    await mesh.advance(2_000);
    await mesh.restart(2);
    await mesh.advance(1_000);
    const startedMs = mesh.clock.monotonicMs();
    await mesh.settle(pulling(mesh.host(2), 'shop/web', '1'));
    // A slower pull has waited for h1's periodic announcement.
    expect(mesh.clock.monotonicMs() - startedMs).toBeLessThan(1_500);
  });
});
