import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { Digest } from '../../../../protocol/digest.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB, onMesh, seeds } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  descriptorOf,
  holdersOf,
  MANIFEST_TYPE,
  namedBy,
  pulling,
  push,
  pushing,
  putUpstream,
  sha256,
  type TestImage,
  testImage,
} from './image-scenario.ts';

const image = testImage('one', 3 * MiB, 5 * MiB);
const [base = new Uint8Array()] = image.layers;

const BASE_REPOSITORY = 'registry.test/library/base';

/** Gives the second host the base layer, as an earlier pull would. */
async function cacheBase(mesh: MemoryMesh): Promise<void> {
  putUpstream(mesh, image, 'library/base', '1');
  await mesh.settle(mesh.host(1).services.registry.resolve(BASE_REPOSITORY, '1', asAdmin.signal));
  await mesh.host(2).layers.write(base);
  await mesh.advance(500);
}

const mountBase = (mesh: MemoryMesh) =>
  mesh.settle(mesh.host(1).services.registry.blobSize('team/app', sha256(base), BASE_REPOSITORY));

describe('a push of an image whose base layer only another host has', () => {
  it.each(seeds(3))('succeeds once this host also has the layer (seed %i)', async (seed) => {
    await onMesh({ hosts: 2, seed }, async (mesh) => {
      await cacheBase(mesh);
      await mountBase(mesh);
      await push(mesh, 1, image, 'team/app', '1');
      mesh.kill(2);
      await mesh.settle(pulling(mesh.host(1), 'team/app', '1'));
    });
  });

  it.each(seeds(3))('succeeds even if a third host has no space for it (seed %i)', async (seed) => {
    await onMesh({ hosts: 3, seed }, async (mesh) => {
      mesh.host(3).layers.setQuota(0);
      await cacheBase(mesh);
      await mountBase(mesh);
      await push(mesh, 1, image, 'team/app', '1');
      expect(holdersOf(mesh, image)).toEqual([1, 2]);
    });
  });

  it('fails in time if the layer cannot be copied to this host', async () => {
    await onMesh({ hosts: 2 }, async (mesh) => {
      await cacheBase(mesh);
      mesh.pieces.cut(mesh.host(1).id, mesh.host(2).id);
      await mountBase(mesh);
      const bare = namedBy(MANIFEST_TYPE, { config: descriptorOf(base), layers: [] }, { config: base, layers: [] });
      const refused = mesh.settle(pushing(mesh.host(1), bare, 'team/app', '1'));
      await expect(refused).rejects.toMatchObject({ code: 'not-replicated' });
    });
  });

  it('learns immediately that it can skip the layer, however long replication takes', async () => {
    await onMesh({ hosts: 3, linkBytesPerS: MiB / 2 }, async (mesh) => {
      await cacheBase(mesh);
      const holders = () => mesh.hosts.filter(({ layers }) => layers.stat(sha256(base))?.isComplete).length;
      expect(await mountBase(mesh)).toBe(base.length);
      expect(holders()).toBe(1);
      await mesh.until('copies of it', () => holders() === 3);
    });
  });
});

/** BuildKit before 0.21 stores a cache as an index of layers and a cache config. */
describe('a build cache', () => {
  const manifests = [
    ...image.layers.map((bytes) => descriptorOf(bytes, 'application/vnd.oci.image.layer.v1.tar+gzip')),
    descriptorOf(image.config, 'application/vnd.buildkit.cacheconfig.v0'),
  ];
  const cache = namedBy('application/vnd.oci.image.index.v1+json', { manifests }, image);

  it('is pushed and pulled like an image', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await push(mesh, 1, cache, 'team/app', 'cache');
      mesh.kill(1);
      for (const host of mesh.running) await mesh.settle(pulling(host, 'team/app', 'cache'));
    });
  });

  it('is pulled from an upstream registry like an image', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      putUpstream(mesh, cache, 'library/thing', 'cache');
      await mesh.settle(pulling(mesh.host(1), 'registry.test/library/thing', 'cache'));
    });
  });
});

/** Base layers of Windows images, which clients may either push or leave at their external URL. */
describe('a non-distributable layer', () => {
  const foreign = {
    ...descriptorOf(base, 'application/vnd.docker.image.rootfs.foreign.diff.tar.gzip'),
    urls: ['https://example.test/base'],
  };
  const layers = [foreign, ...image.layers.slice(1).map((bytes) => descriptorOf(bytes))];
  const windows: TestImage = namedBy(MANIFEST_TYPE, { config: descriptorOf(image.config), layers }, image);

  it('is kept with its image if it was pushed', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await push(mesh, 1, windows, 'team/app', '1');
      await mesh.advance(70_000);
      const hosts = mesh.hosts.map(({ id }) => id);
      const { operationId = '' } = await mesh.run(1, { kind: 'image.gc', hosts, graceMs: 0 });
      expect(await mesh.finished(1, operationId)).toMatchObject({ state: 'succeeded' });
      expect(holdersOf(mesh, windows)).toEqual([1, 2, 3]);
    });
  });

  it('does not have to be pushed', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await push(mesh, 1, { ...windows, layers: windows.layers.slice(1) }, 'team/app', '1');
      expect(mesh.host(1).layers.stat(foreign.digest)).toBeUndefined();
    });
  });
});

it('a namespace over its quota accepts another tag for an existing image, but no new content', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    await push(mesh, 1, image, 'team/app', '1');
    await mesh.run(1, { kind: 'namespace.put', namespace: 'team', quotaBytes: MiB });
    await mesh.advance(500);
    const { registry } = mesh.host(1).services;
    await registry.admitUpload('team/app', 0);
    await push(mesh, 1, image, 'team/app', '2');
    await expect(registry.admitUpload('team/app', 1)).rejects.toMatchObject({ code: 'quota-exceeded' });
    const refused = mesh.settle(pushing(mesh.host(1), testImage('other', 1_000), 'team/app', '3'));
    await expect(refused).rejects.toMatchObject({ code: 'quota-exceeded' });
  });
});

it('a manifest that is pushed under its sha512 digest is replicated and served under it', async () => {
  await onMesh({ hosts: 3 }, async (mesh) => {
    const digest = `sha512:${createHash('sha512').update(image.manifest).digest('hex')}` as Digest;
    await push(mesh, 1, { ...image, digest }, 'team/app', '1');
    await mesh.advance(500);
    mesh.kill(1);
    for (const host of mesh.running) await mesh.settle(pulling(host, 'team/app', digest));
  });
});
