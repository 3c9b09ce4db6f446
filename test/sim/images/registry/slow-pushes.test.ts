/** @module-tag long */
import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB, onMesh } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  blobsOf,
  descriptorOf,
  MANIFEST_TYPE,
  namedBy,
  pulling,
  push,
  pushingBlob,
  putUpstream,
  replicaCountOf,
  sha256,
  type TestImage,
  testImage,
} from './image-scenario.ts';

/** Copying this many bytes takes longer than unreferenced blobs are kept. */
const LARGE_BYTES = 80 * MiB;
const SLOW = { hosts: 3, linkBytesPerS: MiB / 8 } as const;

const minutes = (count: number): number => count * 60_000;

const isSafe = (mesh: MemoryMesh, image: TestImage): boolean =>
  blobsOf(image).every((digest) => replicaCountOf(mesh, digest) >= 2);

/** Advances the clock until a task that takes many minutes has finished. */
async function ended(mesh: MemoryMesh, task: Promise<unknown>): Promise<void> {
  let isOver = false;
  const over = () => {
    isOver = true;
  };
  task.then(over, over);
  await mesh.until('the task to finish', () => isOver, minutes(40));
  await task;
}

const putManifest = (mesh: MemoryMesh, { manifest: bytes, digest, mediaType }: TestImage) =>
  mesh.host(1).services.registry.putManifest({ repository: 'team/app', tag: '1', digest, mediaType, bytes }, asAdmin);

describe('a push over slow links', () => {
  it('keeps all its blobs when the last layer takes longer to replicate than unreferenced blobs are kept', async () => {
    await onMesh(SLOW, async (mesh) => {
      const image = testImage('slow', MiB / 4, LARGE_BYTES);
      for (const bytes of [image.config, ...image.layers])
        await ended(mesh, pushingBlob(mesh.host(1), 'team/app', bytes));
      await ended(mesh, putManifest(mesh, image));
      expect(isSafe(mesh, image)).toBe(true);
    });
  });

  it('keeps all its blobs when base layers from an upstream image take that long to replicate', async () => {
    await onMesh(SLOW, async (mesh) => {
      const base = testImage('base', MiB / 4, LARGE_BYTES);
      putUpstream(mesh, base, 'library/base', '1');
      await ended(mesh, pulling(mesh.host(1), 'registry.test/library/base', '1'));
      const { registry } = mesh.host(1).services;
      for (const bytes of base.layers)
        await mesh.settle(registry.blobSize('team/app', sha256(bytes), 'registry.test/library/base'));
      const own = testImage('own', MiB / 4);
      const layers = [...base.layers, ...own.layers];
      const content = { config: descriptorOf(own.config), layers: layers.map((bytes) => descriptorOf(bytes)) };
      const built = namedBy(MANIFEST_TYPE, content, { config: own.config, layers });
      for (const bytes of [own.config, ...own.layers]) await ended(mesh, pushingBlob(mesh.host(1), 'team/app', bytes));
      await ended(mesh, putManifest(mesh, built));
      expect(isSafe(mesh, built)).toBe(true);
    });
  });
});

it('a push continues across an agent restart and keeps its uploaded blobs', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    const image = testImage('one', MiB);
    const [layer = new Uint8Array()] = image.layers;
    await mesh.settle(pushingBlob(mesh.host(1), 'team/app', layer));
    mesh.kill(1);
    await mesh.restart(1);
    for (let minute = 0; minute < 25; minute++) {
      await mesh.advance(minutes(1));
      await mesh.settle(mesh.host(1).services.registry.admitUpload('team/app', 1));
    }
    expect(mesh.host(1).layers.stat(sha256(layer))).toBeDefined();
    await push(mesh, 1, image, 'team/app', '1');
  });
});

it('a layer that a push skipped is kept, even if the image that referenced it is deleted', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    const image = testImage('one', MiB);
    const layer = sha256(image.layers[0] ?? new Uint8Array());
    await push(mesh, 1, image, 'team/app', '1');
    const { registry } = mesh.host(1).services;
    expect(await mesh.settle(registry.blobSize('team/app', layer))).toBe(MiB);
    await mesh.settle(registry.deleteManifest('team/app', image.digest, asAdmin));
    for (let minute = 0; minute < 25; minute++) {
      await mesh.advance(minutes(1));
      await mesh.settle(registry.admitUpload('team/app', 1));
    }
    expect(mesh.host(1).layers.stat(layer)).toBeDefined();
  });
});

it('an image that declares a wrong layer size does not block pulls of a correct image', async () => {
  await onMesh({ hosts: 4 }, async (mesh) => {
    const image = testImage('good', MiB);
    const [layer = new Uint8Array()] = image.layers;
    const config = Buffer.from('{"os":"linux"}');
    const false_ = { ...descriptorOf(layer), size: layer.length + 1 };
    const liar = namedBy(
      MANIFEST_TYPE,
      { config: descriptorOf(config), layers: [false_] },
      { config, layers: [layer] },
    );
    putUpstream(mesh, image, 'library/good', '1');
    putUpstream(mesh, liar, 'library/liar', '1');
    await expect(ended(mesh, pulling(mesh.host(2), 'registry.test/library/liar', '1'))).rejects.toThrow();
    for (const host of mesh.hosts) await ended(mesh, pulling(host, 'registry.test/library/good', '1'));
    await push(mesh, 1, image, 'team/app', '1');
  });
});
