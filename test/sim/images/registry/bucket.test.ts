import { expect, it } from 'vitest';
import { findRecord } from '../../../../agent/foundation/resources/core/items.ts';
import type { PrepareContext } from '../../../../agent/foundation/resources/serve-resource.ts';
import { bucketRecords } from '../../../../agent/images/registry/records.ts';
import { imageResources } from '../../../../agent/images/registry/resources.ts';
import { imageBucket } from '../../../../protocol/schemas/images/image-settings.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand } from '../../../framework/put-command.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  blobsOf,
  pulling,
  push,
  replicaCountOf,
  sha256,
  type TestImage,
  testImage,
} from './image-scenario.ts';

const MINUTE = 60_000;
const { signal } = asAdmin;
const image = testImage('old', 600_000);
const next = testImage('next', 1_000);
const layerOf = ({ layers }: TestImage) => sha256(layers[0] ?? new Uint8Array());
const layer = layerOf(image);

const valuesOf = (bucket: string, secretAccessKey = 'secret') => ({
  endpoint: 'https://s3.test',
  bucket,
  region: 'us-east-1',
  prefix: 'shoal',
  accessKeyId: 'id',
  secretAccessKey,
});

async function setBucket(mesh: MemoryMesh, name = 'images', secretAccessKey = 'secret') {
  const { platform } = mesh.host(1);
  const hooks = imageResources.find(({ kind }) => kind.name === imageBucket.name)?.hooks;
  const context = { platform, signal, isDryRun: false } as PrepareContext<unknown, never>;
  const values = await mesh.settle(Promise.resolve(hooks?.prepare?.(valuesOf(name, secretAccessKey), context)));
  await mesh.run(1, putCommand(platform, imageBucket, {}, Object(values)));
}

const status = (mesh: MemoryMesh) => mesh.settle(mesh.host(1).platform.imageBucket.status());
const urlOf = (digest: string, name = 'images') => `https://s3.test/${name}/shoal/memory/${digest}`;
const inBucket = (mesh: MemoryMesh, stored: TestImage, name?: string) =>
  mesh.until(
    'the upload',
    () => blobsOf(stored).every((digest) => mesh.upstream.s3.objects.has(urlOf(digest, name))),
    3 * MINUTE,
  );
const replicas = (mesh: MemoryMesh, of: TestImage, count: number) =>
  mesh.until(
    `${count} replicas`,
    () => blobsOf(of).every((digest) => replicaCountOf(mesh, digest) === count),
    3 * MINUTE,
  );

/** Does what a full disk would: removes every copy that is not pinned. */
async function evict(mesh: MemoryMesh): Promise<void> {
  for (const { layers } of mesh.hosts)
    await layers.remove(layers.list().flatMap((blob) => (blob.isPinned ? [] : blob.digest)));
  await mesh.advance(3_000);
}

/** Starts with an image that was pushed before the bucket was set, and that no host has pinned. */
const withBucket = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh(
    { hosts: 2, localImages: [image, next].map(({ digest }) => `127.0.0.1:5000/team/app@${digest}`) },
    async (mesh) => {
      await push(mesh, 1, image, 'team/app', '1');
      await expect(setBucket(mesh, 'images', 'wrong')).rejects.toMatchObject({ code: 'invalid-request' });
      await setBucket(mesh);
      await inBucket(mesh, image);
      await replicas(mesh, image, 0);
      await play(mesh);
    },
  );

it(
  'reads an evicted image back, also after a key rotation and a restart, and accepts a new tag for it',
  withBucket(async (mesh) => {
    await evict(mesh);
    const sealed = () =>
      mesh.host(2).services.catalog.list(bucketRecords.prefix())[0]?.value.encrypted?.secretAccessKey;
    const before = sealed();
    await mesh.run(1, { kind: 'key.rotate' });
    await mesh.until('the key to be encrypted again', () => sealed() !== before);
    mesh.kill(2);
    await mesh.restart(2);
    await mesh.advance(10_000);
    await push(mesh, 1, image, 'team/app', '2');
    expect(mesh.hosts.filter(({ layers }) => layers.stat(layer))).toEqual([]);
    await mesh.settle(pulling(mesh.host(2), 'team/app', '2'));
  }),
);

it(
  'keeps the images of deployed and earlier versions on the hosts, so that they survive an outage of the bucket',
  withBucket(async (mesh) => {
    await evict(mesh);
    await push(mesh, 1, next, 'team/app', '2');
    for (const [tag, { digest }] of [image, next].entries())
      await deployed(mesh, 1, {
        ...deployOf('web', 1, { image: `team/app:${tag + 1}` }),
        resolvedImage: `team/app@${digest}`,
      });
    await mesh.advance(2 * MINUTE);
    await evict(mesh);
    mesh.upstream.s3.down.add('images');
    for (const tag of ['1', '2']) await mesh.settle(pulling(mesh.host(2), 'team/app', tag));
    expect(replicaCountOf(mesh, layer)).toBe(2);
  }),
);

it(
  'accepts pushes while the bucket is down, keeps their replicas, and uploads them later',
  withBucket(async (mesh) => {
    await evict(mesh);
    mesh.upstream.s3.down.add('images');
    await expect(mesh.settle(pulling(mesh.host(2), 'team/app', '1'))).rejects.toThrow(/the bucket did not provide it/);
    await push(mesh, 1, next, 'team/app', '2');
    // The client uploads the blobs that only the bucket has again.
    await push(mesh, 1, image, 'team/app', '3');
    await mesh.advance(2 * MINUTE);
    expect([layer, layerOf(next)].map((digest) => replicaCountOf(mesh, digest))).toEqual([2, 2]);
    expect(await status(mesh)).toMatchObject({
      backlog: { count: 3 },
      problems: [{ codedDetail: { code: 'storage.bucket-down' } }],
    });
    mesh.upstream.s3.down.clear();
    await inBucket(mesh, next);
    await replicas(mesh, next, 0);
    // The last check of the bucket is cached for this long.
    await mesh.advance(5_000);
    expect(await status(mesh)).toMatchObject({
      current: { stored: { count: 6 } },
      backlog: { count: 0 },
      problems: [],
    });
  }),
);

it(
  'repairs a corrupt or deleted object while a host has its blob, and otherwise refuses it until it is pushed again',
  withBucket(async (mesh) => {
    const { objects } = mesh.upstream.s3;
    const corrupt = () => objects.set(urlOf(layer), new Uint8Array(600_000));
    const repaired = () =>
      mesh.until('the repair', () => sha256(objects.get(urlOf(layer)) ?? new Uint8Array()) === layer, 25 * MINUTE);
    const verify = async () =>
      (
        await mesh.finished(
          1,
          await begin(mesh, 1, { kind: 'image.verify', hosts: mesh.hosts.map(({ id }) => id), isBucket: true }),
        )
      ).state;
    corrupt();
    expect(await verify()).toBe('succeeded');
    await repaired();
    objects.delete(urlOf(layer));
    await repaired();
    await mesh.advance(2 * MINUTE);
    await evict(mesh);
    corrupt();
    await expect(mesh.settle(pulling(mesh.host(2), 'team/app', '1'))).rejects.toThrow(/in the bucket is corrupt/);
    await mesh.advance(5_000);
    expect((await status(mesh)).damaged).toEqual([{ digest: layer, damage: 'corrupt', repositories: ['team/app'] }]);
    expect(await verify()).toBe('failed');
    await push(mesh, 1, image, 'team/app', '1');
    await repaired();
    await mesh.advance(5_000);
    expect(await status(mesh)).toMatchObject({ damaged: [], problems: [] });
  }),
);

it(
  'deletes only its own unreferenced objects, and not before the grace period has passed',
  withBucket(async (mesh) => {
    const { objects } = mesh.upstream.s3;
    const foreign = urlOf(layer).replace('memory', 'other');
    objects.set(foreign, new Uint8Array(1));
    const kept = testImage('kept', 1_000);
    await push(mesh, 1, kept, 'team/kept', '1');
    await inBucket(mesh, kept);
    await mesh.run(1, { kind: 'repository.delete', repository: 'team/app' });
    const hosts = mesh.hosts.map(({ id }) => id);
    await mesh.finished(1, await begin(mesh, 1, { kind: 'image.gc', hosts }));
    expect(objects.size).toBe(7);
    await mesh.advance(10_000);
    await mesh.finished(1, await begin(mesh, 1, { kind: 'image.gc', hosts, graceMs: 5_000 }));
    expect([...objects.keys()].sort()).toEqual([foreign, ...blobsOf(kept).map((digest) => urlOf(digest))].sort());
  }),
);

it(
  'loses no image when the bucket is changed and then turned off, even if it is down meanwhile',
  withBucket(async (mesh) => {
    const released = (count: number) =>
      mesh.until(
        'the release',
        () => mesh.host(1).services.catalog.list(bucketRecords.prefix()).length === count,
        3 * MINUTE,
      );
    await evict(mesh);
    await setBucket(mesh, 'second');
    await inBucket(mesh, image, 'second');
    await released(1);
    await mesh.advance(2 * MINUTE);
    await evict(mesh);
    mesh.upstream.s3.down.add('images').add('second');
    await mesh.run(1, { kind: 'image-bucket.delete' });
    await mesh.advance(MINUTE);
    expect(await status(mesh)).toMatchObject({
      previous: [{ name: 'second', stored: { count: 3 } }],
      problems: [{ codedDetail: { code: 'storage.previous-bucket-down' } }],
    });
    mesh.upstream.s3.down.delete('second');
    await released(0);
    await replicas(mesh, image, 2);
    expect(mesh.upstream.s3.objects.size).toBe(6);
  }),
);

it(
  'only reads the objects of the mesh that it was restored from',
  withBucket(async (mesh) => {
    const { platform } = mesh.host(1);
    const id = findRecord(platform.resources.view, imageBucket)?.id ?? '';
    await mesh.run(1, putCommand(platform, imageBucket, {}, { ...valuesOf('images'), id, meshId: 'original' }));
    await push(mesh, 1, next, 'team/next', '1');
    await mesh.run(1, { kind: 'repository.delete', repository: 'team/app' });
    await mesh.finished(1, await begin(mesh, 1, { kind: 'image.gc', hosts: [mesh.host(1).id], graceMs: 0 }));
    await mesh.advance(10_000);
    expect(mesh.upstream.s3.objects.size).toBe(3);
    expect((await status(mesh)).problems).toMatchObject([{ codedDetail: { code: 'storage.bucket-inherited' } }]);
  }),
);

it(
  'drains a host while the bucket is down, and keeps a replica of what the bucket cannot confirm',
  withBucket(async (mesh) => {
    await push(mesh, 1, next, 'team/app', '2');
    await inBucket(mesh, next);
    await mesh.advance(2_000);
    mesh.upstream.s3.down.add('images');
    // The leases of the push end. No host then fetches a replica that the bucket replaces.
    await mesh.advance(5 * MINUTE);
    await mesh.host(2).layers.pin(blobsOf(next), false);
    await mesh.host(2).layers.remove(blobsOf(next));
    await mesh.advance(20_000);
    expect(replicaCountOf(mesh, layerOf(next))).toBe(1);
    const drain = { kind: 'host.drain', hostId: mesh.host(1).id, deadlineMs: 30 * MINUTE } as const;
    const id = await begin(mesh, 2, { ...drain, moves: [] });
    expect(await mesh.finished(2, id, 10 * MINUTE)).toMatchObject({ state: 'succeeded' });
    expect(mesh.host(2).layers.stat(layerOf(next))).toMatchObject({ isPinned: true });
  }),
);
