import { describe, expect, it } from 'vitest';
import type { Digest } from '../../../../protocol/digest.ts';
import type { TagRecord } from '../../../../protocol/schemas/images/image.ts';
import { upstreams } from '../../../../protocol/schemas/images/upstream.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand } from '../../../framework/put-command.ts';
import { MiB, onMesh, seeds } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  blobsOf,
  holdersOf,
  MANIFEST_TYPE,
  pulling,
  push,
  pushing,
  pushingBlob,
  putUpstream,
  sha256,
  type TestImage,
  testImage,
} from './image-scenario.ts';

const image = testImage('one', 3 * MiB, 5 * MiB);

describe('a pushed image', () => {
  it.each(seeds(3))(
    'can be pulled on every other host after the host that received it is lost (seed %i)',
    async (seed) => {
      await onMesh({ hosts: 5, seed }, async (mesh) => {
        await push(mesh, 1, image, 'team/app', '1');
        mesh.kill(1);
        for (const host of mesh.running) await mesh.settle(pulling(host, 'team/app', '1'));
      });
    },
  );

  it.each(seeds(6))('survives the loss of its host even if two others have just died (seed %i)', async (seed) => {
    await onMesh({ hosts: 5, seed }, async (mesh) => {
      const fresh = testImage(`fresh ${seed}`, MiB);
      mesh.kill(4);
      mesh.kill(5);
      await mesh.advance(15_000);
      await push(mesh, 1, fresh, 'team/app', '1');
      mesh.kill(1);
      await mesh.advance(15_000);
      for (const host of mesh.running) await mesh.settle(pulling(host, 'team/app', '1'));
    });
  });

  it('is downloaded within the bandwidth limit, even if the limit is set during the pull', async () => {
    await onMesh({ hosts: 6, linkBytesPerS: 2 * MiB }, async (mesh) => {
      await push(mesh, 1, image, 'team/app', '1');
      const layer = sha256(image.layers[1] ?? new Uint8Array());
      const has = ({ layers }: (typeof mesh.hosts)[number]) => layers.stat(layer)?.isComplete === true;
      await mesh.until('three copies of the larger layer', () => mesh.hosts.filter(has).length >= 3);
      const taker = mesh.hosts.find((host) => !has(host)) ?? mesh.host(6);
      const pull = pulling(taker, 'team/app', '1');
      await mesh.advance(100);
      await mesh.run(2, { kind: 'image-limits.put', downloadBytesPerS: MiB / 4 });
      await mesh.advance(10_000);
      expect(has(taker)).toBe(false);
      await mesh.until('the rest of the layer', () => has(taker));
      await mesh.settle(pull);
    });
  });

  it('soon has three replicas, and has three again after a holder is lost permanently', async () => {
    await onMesh({ hosts: 6 }, async (mesh) => {
      await push(mesh, 1, image, 'team/app', '1');
      const pinned = (digest: (typeof image)['digest']) =>
        mesh.running.filter(({ layers }) => layers.stat(digest)?.isComplete && layers.stat(digest)?.isPinned);
      const areKept = () => blobsOf(image).every((digest) => pinned(digest).length === 3);
      await mesh.until('three pinned copies of each blob', areKept);
      const [lost] = pinned(image.digest);
      mesh.kill(lost?.number ?? 0);
      await mesh.until('three copies of each blob on the others', areKept, 180_000);
    });
  });

  it.each(seeds(3))(
    'has three replicas even if one host is low on space, and that host can still pull (seed %i)',
    async (seed) => {
      await onMesh({ hosts: 5, seed }, async (mesh) => {
        const small = mesh.host(5);
        small.layers.setQuota(3 * MiB);
        const images = Array.from({ length: 8 }, (_, index) => testImage(`app ${index}`, MiB));
        for (const [index, pushed] of images.entries()) await push(mesh, 1, pushed, 'team/app', `${index}`);
        const replicas = (digest: Digest, hosts = mesh.hosts) =>
          hosts.filter(({ layers }) => layers.stat(digest)?.isComplete && layers.stat(digest)?.isPinned).length;
        const blobs = images.flatMap(blobsOf);
        await mesh.until('three copies of each', () => blobs.every((digest) => replicas(digest) === 3), 120_000);
        const other = testImage('other', MiB / 4);
        putUpstream(mesh, other, 'library/other', '1');
        await mesh.settle(pulling(small, 'registry.test/library/other', '1'));

        const { id: hostId } = mesh.host(2);
        const { operationId = '' } = await mesh.run(1, { kind: 'host.drain', hostId, moves: [] });
        expect(await mesh.finished(1, operationId)).toMatchObject({ state: 'succeeded' });
        const staying = mesh.hosts.filter((host) => host.id !== hostId);
        expect(blobs.filter((digest) => replicas(digest, staying) < 3)).toEqual([]);
      });
    },
  );

  it.each(seeds(3))('stays on two hosts once it is accepted, however full they are (seed %i)', async (seed) => {
    await onMesh({ hosts: 4, seed }, async (mesh) => {
      for (const { layers } of mesh.hosts) layers.setQuota(8 * MiB);
      const taken: TestImage[] = [];
      const pushAll = async (name: string, count: number) => {
        for (let number = 0; number < count; number++) {
          const next = testImage(`${name} ${number}`, MiB / 2);
          const isTaken = await push(mesh, 1, next, 'team/app', `${name}-${number}`).then(
            () => true,
            () => false,
          );
          if (isTaken) taken.push(next);
        }
      };
      await pushAll('first', 10);
      mesh.host(2).layers.setQuota(64 * MiB);
      await pushAll('then', 20);
      await mesh.advance(30_000);
      const copies = (digest: Digest) => mesh.hosts.filter(({ layers }) => layers.stat(digest)?.isPinned).length;
      expect(taken.length).toBeGreaterThan(3);
      expect(taken.flatMap(blobsOf).filter((digest) => copies(digest) < 2)).toEqual([]);
    });
  });

  it('is refused with the reason if no other host has space for it', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      for (const number of [2, 3]) mesh.host(number).layers.setQuota(MiB);
      const refused = mesh.settle(pushing(mesh.host(1), image, 'team/app', '1'));
      await expect(refused).rejects.toMatchObject({
        code: 'not-stored',
        message: expect.stringContaining('SHOAL_IMAGES_QUOTA'),
      });
    });
  });

  it('conflicts with a push of the same tag in a partition: after healing, one image wins and the other is in the history', async () => {
    await onMesh({ hosts: 4 }, async (mesh) => {
      const other = testImage('other', MiB);
      mesh.partition([1, 2], [3, 4]);
      await mesh.advance(15_000);
      await push(mesh, 1, image, 'team/app', '1');
      await push(mesh, 3, other, 'team/app', '1');
      mesh.heal();
      const tags = () => mesh.hosts.map(({ platform }) => platform.images.image('team/app', '1')?.digest);
      await mesh.until('one view', () => new Set(tags()).size === 1 && tags()[0] !== undefined);
      expect(tags()[0]).toBe(other.digest);
      const history = () => mesh.host(1).platform.images.image('team/app', '1')?.history;
      await mesh.until('the loser in the history', () => history()?.[0]?.digest === image.digest);
      for (const host of mesh.hosts) {
        await mesh.settle(pulling(host, 'team/app', other.digest));
        await mesh.settle(pulling(host, 'team/app', image.digest));
      }
    });
  });

  it('keeps its immutable tag against a later push in a partition, until the rule changes', async () => {
    await onMesh({ hosts: 4 }, async (mesh) => {
      const other = testImage('other', MiB);
      const setRule = (...immutableTags: string[]) =>
        mesh.run(1, { kind: 'repository.put', repository: 'team/app', immutableTags });
      const isTagged = ({ digest }: typeof image) =>
        mesh.hosts.every(({ platform }) => platform.images.image('team/app', '1')?.digest === digest);
      await setRule('*');
      await mesh.advance(2_000);
      mesh.partition([1, 2], [3, 4]);
      await mesh.advance(15_000);
      await push(mesh, 1, image, 'team/app', '1');
      await push(mesh, 3, other, 'team/app', '1');
      mesh.heal();
      await mesh.until('the first push wins', () => isTagged(image));
      await expect(push(mesh, 3, other, 'team/app', '1')).rejects.toThrow('is immutable');
      await setRule();
      await push(mesh, 1, other, 'team/app', '1');
      await setRule('*');
      await mesh.advance(5_000);
      expect(isTagged(other)).toBe(true);
    });
  });

  it('replaces the previous image of its tag, which moves to the history', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      const other = testImage('other', MiB);
      await push(mesh, 1, image, 'team/app', '1');
      await push(mesh, 2, other, 'team/app', '1');
      await mesh.advance(500);
      const detail = mesh.host(3).platform.images.image('team/app', '1');
      expect(detail?.digest).toBe(other.digest);
      expect(detail?.history).toMatchObject([{ digest: image.digest } satisfies Partial<TagRecord>]);
    });
  });

  it('is refused if its manifest references a missing blob, and nothing is written', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      const put = { repository: 'team/app', tag: '1', digest: image.digest, mediaType: '', bytes: image.manifest };
      const refused = mesh.settle(mesh.host(1).services.registry.putManifest(put, asAdmin));
      await expect(refused).rejects.toMatchObject({ code: 'blob-unknown' });
      expect(mesh.host(1).platform.images.repositories()).toEqual([]);
    });
  });

  it('counts towards its namespace from its first layer until its tag is deleted', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await mesh.run(1, { kind: 'namespace.put', namespace: 'team', quotaBytes: 9 * MiB });
      await mesh.advance(500);
      const refused = expect.objectContaining({ code: 'quota-exceeded' });
      const [small, large] = [testImage('small', 4 * MiB), testImage('large', 4 * MiB, 6 * MiB)];
      await expect(mesh.settle(pushing(mesh.host(1), large, 'team/large', '1'))).rejects.toEqual(refused);
      await mesh.advance(11 * 60_000);
      await push(mesh, 1, image, 'team/app', '1');
      await expect(mesh.settle(pushing(mesh.host(1), small, 'team/app', '2'))).rejects.toEqual(refused);
      await mesh.run(1, { kind: 'image.untag', repository: 'team/app', tag: '1' });
      await mesh.advance(500);
      await push(mesh, 1, small, 'team/app', '2');
    });
  });

  it('is refused if it exceeds the quota of its namespace', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await mesh.run(1, { kind: 'namespace.put', namespace: 'team', quotaBytes: 4 * MiB });
      await mesh.advance(500);
      const refused = mesh.settle(pushing(mesh.host(2), image, 'team/app', '1'));
      await expect(refused).rejects.toMatchObject({ code: 'quota-exceeded' });
    });
  });
});

/** Adds an image to the upstream registry. Returns its layer and the number of the host that tracks that layer. */
function offered(mesh: MemoryMesh, large: ReturnType<typeof testImage>) {
  putUpstream(mesh, large, 'library/thing', '1');
  const layer = large.layers[0] ?? new Uint8Array();
  return { layer, tracker: mesh.stewardOf(`blobs/${sha256(layer)}`) };
}

describe('an image without a registry in its name', () => {
  it('comes from Docker Hub if only some engines have its name, and from those engines if Docker Hub lacks it', async () => {
    await onMesh({ hosts: 2, registry: ['thing:1', 'mine:1'] }, async (mesh) => {
      for (const local of ['thing:1', 'mine:1'])
        await mesh.settle(mesh.host(2).engine.pull(local, () => {}, new AbortController().signal));
      await mesh.until(
        'the images to be reported',
        () => mesh.host(1).platform.host('h2')?.images?.includes('mine:1') === true,
        600_000,
      );
      for (const each of ['library/thing', 'library/test'])
        putUpstream(mesh, image, each, '1', 'https://registry-1.docker.io');
      const resolve = (reference: string) => mesh.settle(mesh.host(1).platform.images.resolve(reference, asAdmin));
      expect(await resolve('thing:1')).toEqual({ repository: 'docker.io/library/thing', digest: image.digest });
      expect(await resolve('mine:1')).toBeUndefined();
      // Every engine has this one.
      expect(await resolve('test:1')).toBeUndefined();
    });
  });
});

describe('an upstream image', { tags: 'long' }, () => {
  const name = 'registry.test/library/thing';

  it.each(seeds(3))(
    'is fetched from the upstream once, however many hosts pull it at the same time (seed %i)',
    async (seed) => {
      await onMesh({ hosts: 12, seed, latencyMs: 1 }, async (mesh) => {
        putUpstream(mesh, image, 'library/thing', '1');
        await mesh.settle(Promise.all(mesh.hosts.map((host) => pulling(host, name, '1'))));
        const sizes = [image.config, ...image.layers].reduce((sum, bytes) => sum + bytes.length, 0);
        expect(mesh.upstream.sentBytes).toBe(sizes);
        const blobs = mesh.upstream.requests.filter(({ kind }) => kind === 'blob');
        expect(blobs).toHaveLength(3);
        expect(mesh.upstream.requests.filter(({ kind }) => kind !== 'blob')).toHaveLength(2);
      });
    },
  );

  it('fails with the reason while the upstream is down, and can be pulled when it is back', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      putUpstream(mesh, image, 'library/thing', '1');
      mesh.upstream.setDown('https://registry.test', true);
      const failed = mesh.settle(pulling(mesh.host(1), name, '1'));
      await expect(failed).rejects.toMatchObject({ code: 'upstream-unavailable' });
      mesh.upstream.setDown('https://registry.test', false);
      await mesh.advance(2_000);
      await mesh.settle(pulling(mesh.host(1), name, '1'));
    });
  });

  it.each(seeds(3))(
    'fails while the upstream sends corrupt data, and can be pulled afterwards (seed %i)',
    async (seed) => {
      await onMesh({ hosts: 4, seed, latencyMs: 1 }, async (mesh) => {
        putUpstream(mesh, image, 'library/thing', '1');
        const [layer = new Uint8Array()] = image.layers;
        mesh.upstream.forgeBlob(sha256(layer));
        const failed = mesh.settle(Promise.allSettled(mesh.hosts.map((host) => pulling(host, name, '1'))));
        for (const { status } of await failed) expect(status).toBe('rejected');
        await mesh.advance(65_000);
        expect(mesh.upstream.requests.filter(({ name }) => name.endsWith(sha256(layer)))).toHaveLength(1);
        putUpstream(mesh, image, 'library/thing', '1');
        for (const host of mesh.hosts) await mesh.settle(pulling(host, name, '1'));
      });
    },
  );

  it.each(seeds(4))('fails if the upstream lacks a layer, and no host keeps requesting it (seed %i)', async (seed) => {
    await onMesh({ hosts: 3, seed }, async (mesh) => {
      mesh.upstream.addManifest('https://registry.test', 'library/thing', '1', image.manifest, MANIFEST_TYPE);
      const failed = await mesh.settle(Promise.allSettled(mesh.hosts.map((host) => pulling(host, name, '1'))));
      expect(failed.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
      await mesh.advance(5_000);
      const before = mesh.upstream.requests.length;
      await mesh.advance(60_000);
      expect(mesh.upstream.requests).toHaveLength(before);
    });
  });

  it.each(seeds(4))(
    'reaches every host except those with a full disk, even if they are its stewards (seed %i)',
    async (seed) => {
      await onMesh({ hosts: 5, seed, latencyMs: 1 }, async (mesh) => {
        putUpstream(mesh, image, 'library/thing', '1');
        const [layer = new Uint8Array()] = image.layers;
        const keys = [`repositories/${name}`, `blobs/${sha256(layer)}`];
        const full = new Set(keys.map((key) => mesh.stewardOf(key)));
        for (const number of full) mesh.host(number).layers.setQuota(0);
        const pulls = mesh.hosts.map((host) =>
          pulling(host, name, '1').then(
            () => 'pulled',
            (error) => error.code,
          ),
        );
        const ended = await mesh.settle(Promise.all(pulls));
        expect(ended).toEqual(mesh.hosts.map(({ number }) => (full.has(number) ? 'not-stored' : 'pulled')));
        const blobs = mesh.upstream.requests.filter(({ kind }) => kind === 'blob');
        expect(blobs).toHaveLength(3);
      });
    },
  );

  it('is referenced only by its own repository, and its tags are listed from the upstream', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      for (const tag of ['1', '2']) putUpstream(mesh, image, 'library/thing', tag);
      await mesh.settle(pulling(mesh.host(1), name, '1'));
      const { registry } = mesh.host(1).services;
      const [layer = new Uint8Array()] = image.layers;
      expect(await mesh.settle(registry.blobSize(name, sha256(layer)))).toBe(layer.length);
      expect(await registry.blobSize('team/app', sha256(layer))).toBeUndefined();
      const { signal } = new AbortController();
      const list = await mesh.settle(registry.upstreamList(name, 'tags/list', '', signal));
      expect(JSON.parse(new TextDecoder().decode(list.bytes))).toMatchObject({ tags: ['1', '2'] });
    });
  });

  it('can be pulled while sixteen large layers of another image are downloading', async () => {
    await onMesh({ hosts: 1, linkBytesPerS: MiB }, async (mesh) => {
      const large = testImage('large', ...Array.from({ length: 16 }, () => 2 * MiB));
      putUpstream(mesh, large, 'library/large', '1');
      putUpstream(mesh, testImage('small', 1_000), 'library/thing', '1');
      pulling(mesh.host(1), 'registry.test/library/large', '1').catch(() => undefined);
      const asked = () => mesh.upstream.requests.filter(({ kind }) => kind === 'blob').length;
      await mesh.until('all of them to be asked for', () => asked() > 16);
      await mesh.settle(pulling(mesh.host(1), name, '1'));
      const isHere = (bytes: Uint8Array) => mesh.host(1).layers.stat(sha256(bytes))?.isComplete;
      expect(large.layers.some(isHere)).toBe(false);
    });
  });

  it('is pulled without stalling when its layers are small and the links are slow', async () => {
    await onMesh({ hosts: 6, latencyMs: 1, linkBytesPerS: MiB / 4 }, async (mesh) => {
      const small = testImage('b', ...Array.from({ length: 30 }, () => 200_000));
      putUpstream(mesh, small, 'library/thing', '1');
      const startMs = mesh.clock.nowMs();
      await mesh.settle(Promise.all(mesh.hosts.map((host) => pulling(host, name, '1'))));
      // The transfer alone takes 23 s.
      expect(mesh.clock.nowMs() - startMs).toBeLessThan(45_000);
    });
  });

  it('can still be pulled from the mesh when the upstream is down', async () => {
    await onMesh({ hosts: 4 }, async (mesh) => {
      putUpstream(mesh, image, 'library/thing', '1');
      await mesh.settle(pulling(mesh.host(1), name, '1'));
      mesh.upstream.setDown('https://registry.test', true);
      await mesh.advance(10_000);
      for (const host of mesh.hosts) await mesh.settle(pulling(host, name, '1'));
    });
  });

  it('is resolved by the upstream, even if Docker has a local image of the same name', async () => {
    await onMesh({ hosts: 2, registry: [`${name}:1`] }, async (mesh) => {
      await mesh.settle(mesh.host(2).engine.pull(`${name}:1`, () => {}, new AbortController().signal));
      await mesh.advance(10_000);
      putUpstream(mesh, image, 'library/thing', '1');
      const resolving = () => mesh.settle(mesh.host(1).platform.images.resolve(`${name}:1`, asAdmin));
      expect(await resolving()).toEqual({ repository: name, digest: image.digest });
      await mesh.advance(60_000);
      mesh.upstream.requireLogin('https://registry.test', { username: 'bot', password: 'secret-7' });
      await expect(resolving()).rejects.toMatchObject({ code: 'upstream-denied' });
    });
  });

  it('is pulled with the stored login', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      putUpstream(mesh, image, 'library/thing', '1');
      mesh.upstream.requireLogin('https://registry.test', { username: 'bot', password: 'secret-7' });
      const denied = mesh.settle(pulling(mesh.host(1), name, '1'));
      await expect(denied).rejects.toMatchObject({ code: 'upstream-denied' });
      const login = { username: 'bot', password: 'secret-7' };
      await mesh.run(1, putCommand(mesh.host(1).platform, upstreams, { name: 'registry.test' }, login));
      await mesh.advance(500);
      await mesh.settle(pulling(mesh.host(2), name, '1'));
    });
  });

  it.each(seeds(4))('reaches all hosts even if its tracker dies halfway (seed %i)', async (seed) => {
    const large = testImage('large', 24 * MiB);
    await onMesh({ hosts: 5, seed, latencyMs: 1, linkBytesPerS: 8 * MiB }, async (mesh) => {
      const { layer, tracker } = offered(mesh, large);
      const others = mesh.hosts.filter(({ number }) => number !== tracker);
      const pulls = Promise.all(others.map((host) => pulling(host, name, '1')));
      pulls.catch(() => undefined);
      await mesh.until('a third of it', () => mesh.upstream.sentBytes > layer.length / 3);
      mesh.kill(tracker);
      await mesh.settle(pulls);
      expect(mesh.upstream.sentBytes).toBeLessThan(1.7 * layer.length);
    });
  });

  it.each([4_100, 4_600, 5_500, 6_600])(
    'is not fetched twice if its tracker returns after %i ms, just as the successor has started',
    async (awayMs) => {
      const large = testImage('large', 24 * MiB);
      await onMesh({ hosts: 5, latencyMs: 1, linkBytesPerS: 5 * MiB }, async (mesh) => {
        const { layer, tracker } = offered(mesh, large);
        for (const host of mesh.hosts) pulling(host, name, '1').catch(() => undefined);
        await mesh.until('half of it', () => mesh.upstream.sentBytes > layer.length / 2);
        mesh.kill(tracker);
        await mesh.advance(awayMs);
        await mesh.restart(tracker);
        await mesh.settle(pulling(mesh.host(tracker), name, '1'));
        expect(mesh.upstream.sentBytes).toBeLessThan(1.05 * layer.length);
      });
    },
  );

  it.each(seeds(6))('reaches all hosts even if its tracker is evicted (seed %i)', async (seed) => {
    const large = testImage('large', 24 * MiB);
    await onMesh({ hosts: 5, seed, latencyMs: 1, linkBytesPerS: 8 * MiB }, async (mesh) => {
      const { layer, tracker } = offered(mesh, large);
      const others = mesh.hosts.filter(({ number }) => number !== tracker);
      const pulls = Promise.all(others.map((host) => pulling(host, name, '1')));
      pulling(mesh.host(tracker), name, '1').catch(() => undefined);
      await mesh.until('half of it', () => mesh.upstream.sentBytes > layer.length / 2);
      const sinceMs = mesh.clock.monotonicMs();
      await mesh.run(others[0]?.number ?? 0, { kind: 'member.evict', hostId: mesh.host(tracker).id, reason: 'a test' });
      await mesh.settle(pulls);
      expect(mesh.clock.monotonicMs() - sinceMs).toBeLessThan(12_000);
    });
  });
});

describe('a layer shared by a pushed image and an upstream image', () => {
  it('is unpinned but stays cached once the pushed image is deleted', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      const [base, built] = [testImage('base', MiB), testImage('base', MiB, 2 * MiB)];
      const layer = sha256(base.layers[0] ?? new Uint8Array());
      const isPinnedOn = () => mesh.hosts.filter(({ layers }) => layers.stat(layer)?.isPinned).length;
      putUpstream(mesh, base, 'library/base', '1');
      await mesh.settle(pulling(mesh.host(1), 'registry.test/library/base', '1'));
      await push(mesh, 1, built, 'team/app', '1');
      await mesh.until('three pinned copies', () => isPinnedOn() === 3);
      await mesh.run(1, { kind: 'image.delete', repository: 'team/app', digest: built.digest });
      await mesh.until('no pinned copy', () => isPinnedOn() === 0, 120_000);
      expect(mesh.host(1).layers.stat(layer)?.isComplete).toBe(true);
    });
  });
});

it.each([
  ['repairs it from the other hosts', 3, { state: 'succeeded' }],
  ['reports the loss if no other host has it', 1, { state: 'failed', problem: { code: 'blob-unknown' } }],
])('verification finds a corrupt blob and %s', async (_what, hosts, ended) => {
  await onMesh({ hosts }, async (mesh) => {
    await push(mesh, 1, image, 'team/app', '1');
    await mesh.advance(5_000);
    const [layer = new Uint8Array()] = image.layers;
    const { layers, id } = mesh.host(1);
    layers.damage(sha256(layer), 1_000);
    const { operationId = '' } = await mesh.run(1, { kind: 'image.verify', hosts: [id] });
    expect(await mesh.finished(1, operationId)).toMatchObject(ended);
    if (hosts > 1) await mesh.until('an intact copy', () => layers.stat(sha256(layer))?.isPinned === true);
  });
});

it('agents resume their preheat tasks after a restart', async () => {
  const reference = `127.0.0.1:5000/team/app@${image.digest}`;
  await onMesh({ hosts: 3, registry: [reference] }, async (mesh) => {
    await push(mesh, 1, image, 'team/app', '1');
    const hosts = mesh.hosts.map(({ id }) => id);
    const wanted = { repository: 'team/app', digest: image.digest, image: 'team/app:1', hosts };
    const { operationId = '' } = await mesh.run(1, { kind: 'image.preheat', ...wanted });
    await mesh.until('the pull to begin', () => (mesh.host(3).engine.calls.get('pull') ?? 0) > 0);
    for (const { number } of mesh.hosts) mesh.kill(number);
    for (const { number } of mesh.hosts) await mesh.restart(number);
    const startedMs = mesh.clock.monotonicMs();
    expect(await mesh.finished(1, operationId)).toMatchObject({ state: 'succeeded' });
    expect(mesh.clock.monotonicMs() - startedMs).toBeLessThan(15_000);
  });
});

describe('garbage collection', () => {
  const layer = image.layers[0] ?? new Uint8Array();
  const holders = (mesh: MemoryMesh) => mesh.hosts.filter(({ layers }) => layers.stat(sha256(layer)) !== undefined);

  it('removes the blobs of an interrupted push from all hosts', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await mesh.settle(pushingBlob(mesh.host(1), 'team/app', layer));
      await mesh.advance(9 * 60_000);
      expect(holders(mesh)).toHaveLength(3);
      await mesh.advance(12 * 60_000);
      expect(mesh.hosts.flatMap(({ layers }) => layers.list())).toEqual([]);
      await push(mesh, 1, image, 'team/app', '1');
    });
  });

  it.each([
    { name: 'uploaded', from: 'team/app' },
    { name: 'mounted', from: 'team/base' },
  ])('keeps a layer that a client $name while its push continues for half an hour', async ({ from }) => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await mesh.settle(pushingBlob(mesh.host(1), from, layer));
      const { registry } = mesh.host(1).services;
      expect(await mesh.settle(registry.blobSize('team/app', sha256(layer), from))).toBe(layer.length);
      for (let minutes = 0; minutes < 30; minutes++) {
        await mesh.settle(registry.admitUpload('team/app', minutes));
        await mesh.advance(60_000);
      }
      expect(holders(mesh)).toHaveLength(3);
    });
  });

  it('removes unreferenced images and keeps those that a tag or an app version references', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      const [kept, used, left] = [testImage('kept', MiB), testImage('used', MiB), testImage('left', MiB)];
      await push(mesh, 1, kept, 'team/app', 'kept');
      await push(mesh, 1, used, 'team/app', 'used');
      await push(mesh, 1, left, 'team/app', 'left');
      const resolvedImage = `team/app@${used.digest}`;
      await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'web' });
      const spec = { image: 'team/app:used', memoryBytes: 64 * MiB };
      await mesh.run(1, { kind: 'version.create', stack: 'team', app: 'web', spec, resolvedImage });
      await mesh.run(1, { kind: 'image.untag', repository: 'team/app', tag: 'used' });
      await mesh.run(2, { kind: 'image.untag', repository: 'team/app', tag: 'left' });
      await mesh.advance(70_000);
      const hosts = mesh.hosts.map(({ id }) => id);
      const { operationId = '' } = await mesh.run(3, { kind: 'image.gc', hosts, graceMs: 0 });
      expect(await mesh.finished(3, operationId)).toMatchObject({ state: 'succeeded' });
      await mesh.advance(20_000);
      expect(holdersOf(mesh, kept)).toHaveLength(3);
      expect(holdersOf(mesh, used)).toHaveLength(3);
      expect(mesh.hosts.flatMap(({ layers }) => layers.list().map(({ digest }) => digest))).not.toContain(left.digest);
      for (const layer of left.layers) expect(mesh.hosts.some(({ layers }) => layers.stat(sha256(layer)))).toBe(false);
    });
  });

  it('applies retention rules: the newest tags and the matching tags are kept', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      for (const tag of ['v1', 'a', 'b', 'c']) {
        await push(mesh, 1, testImage(tag, MiB), 'team/app', tag);
        await mesh.advance(1_000);
      }
      const retention = { keepLast: 2, keepTags: ['v*'] };
      await mesh.run(1, { kind: 'repository.put', repository: 'team/app', retention });
      const hosts = mesh.hosts.map(({ id }) => id);
      const { operationId = '' } = await mesh.run(1, { kind: 'image.gc', hosts });
      await mesh.finished(1, operationId);
      await mesh.advance(1_000);
      const tags = mesh
        .host(2)
        .platform.images.images('team/app')
        .flatMap(({ tags }) => tags);
      expect(tags.sort()).toEqual(['b', 'c', 'v1']);
    });
  });

  it('frees the images that retention deletes in one run without a grace period, and all hosts report the new usage', async () => {
    await onMesh({ hosts: 3 }, async (mesh) => {
      await push(mesh, 1, testImage('old', 4 * MiB), 'team/app', 'old');
      await mesh.advance(90_000);
      await push(mesh, 1, testImage('new', MiB), 'team/app', 'new');
      await mesh.run(1, { kind: 'repository.put', repository: 'team/app', retention: { keepLast: 1, keepTags: [] } });
      await mesh.advance(15_000);
      const hosts = mesh.hosts.map(({ id }) => id);
      const { operationId = '' } = await mesh.run(1, { kind: 'image.gc', hosts, graceMs: 0 });
      await mesh.finished(1, operationId);
      const usage = mesh.host(1).platform.images.usage();
      expect(usage.map(({ usedBytes }) => usedBytes / MiB)).toEqual([1, 1, 1]);
    });
  });
});
