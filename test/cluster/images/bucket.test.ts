/** @module-tag long */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { ImageDetail } from '../../../protocol/schemas/images/image.ts';
import type { BucketStatus, Repository } from '../../../protocol/schemas/images/registry-storage.ts';
import { itemsOf } from '../../framework/deploys.ts';
import { IMAGE_TYPE, type Image, imageOf, randomLayer, wholeBlob } from '../../framework/random-image.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { Upstream } from '../../framework/upstream.ts';
import { waitFor } from '../../framework/wait.ts';
import { docker, dockerOutput, idOf, MB, MESH_REGISTRY, pulled } from './engines.ts';

const minioProgram = [
  ...(process.env.PATH ?? '').split(':'),
  resolve(import.meta.dirname, '../../../.cache/conda/minio-server/bin'),
]
  .map((folder) => join(folder, 'minio'))
  .find(existsSync);
if (minioProgram === undefined)
  it.todo('the image bucket with a real S3 server: it needs minio, or micromamba to install it');

const ENDPOINT = 'http://registry.test:9000';
const SECRET = 'a secret/key+1';
const CURL = ['curl', '-so', '/dev/null', '-w', '%{http_code}', '-H', 'x-amz-content-sha256: UNSIGNED-PAYLOAD'];
const SIGNATURE = ['--aws-sigv4', 'aws:amz:us-east-1:s3', '-u', `shoal:${SECRET}`];
const INDEX_TYPE = 'application/vnd.oci.image.index.v1+json';
/** Only one of these fits in a host's quota. Each takes two parts. */
const old = imageOf([randomLayer('old', 50 * MB)]);
const recent = imageOf([randomLayer('recent', 58 * MB)]);

let cluster: RealCluster;
let h1: RealHost;
let h2: RealHost;
let upstream: Upstream;
let minio: ChildProcess;
let folder: string;

const shoal = (args: string, input = '') => runInCluster(cluster, h1.name, ['shoal', ...args.split(' ')], input);
const setBucket = (name: string, secret = SECRET) =>
  shoal(
    `setting set image-bucket --bucket ${name} --endpoint ${ENDPOINT} --access-key-id shoal --secret-key-file -`,
    secret,
  );
const status = async () => (await h1.api<{ bucket: BucketStatus }>('GET', '/v1/image-storage?bucket=true')).body.bucket;
const uploaded = (count: number) =>
  waitFor(
    'the uploads',
    async () => {
      const { current, backlog, previous } = await status();
      return current?.stored.count === count && backlog.count + previous.length === 0;
    },
    180_000,
  );

/** Sends a request to the S3 server with curl's own signature, and returns the status. */
const s3 = (path: string, ...args: string[]) =>
  upstream.machine.exec(...CURL, ...SIGNATURE, ...args, `http://127.0.0.1:9000/${path}`);
const objectPath = async (digest = '') =>
  `${(await status()).current?.location.slice(5)}/blobs/${digest.replace(':', '/')}`;

async function startMinio(): Promise<void> {
  const env = [
    'MINIO_ROOT_USER=shoal',
    `MINIO_ROOT_PASSWORD=${SECRET}`,
    'MINIO_BROWSER=off',
    'MINIO_UPDATE=off',
    `HOME=${folder}`,
  ];
  minio = await upstream.machine.spawnInNetwork(
    'env',
    ...env,
    minioProgram ?? '',
    'server',
    '--quiet',
    join(folder, 'data'),
  );
  await waitFor('MinIO', async () => (await s3('')) === '200');
}

async function holdersOf(repository: string, { manifest, layers }: Image) {
  const path = `/v1/repositories/${encodeURIComponent(repository)}/images/${manifest.digest}?locations=true`;
  return (await h1.api<ImageDetail>('GET', path)).body.locations?.find(({ digest }) => digest === layers[0]?.digest)
    ?.holders;
}

const unpinned = (repository: string, image: Image) =>
  waitFor(
    'the hosts to unpin the layer',
    async () => (await holdersOf(repository, image))?.every(({ isPinned }) => !isPinned),
    180_000,
  );

describe.runIf(minioProgram)('a mesh with a bucket in MinIO', { timeout: 600_000 }, () => {
  beforeAll(async () => {
    vi.stubEnv('SHOAL_IMAGES_QUOTA', '100m');
    cluster = await RealCluster.up({ purpose: 'o', hosts: 2, network: false });
    [h1, h2] = [cluster.host(1), cluster.host(2)];
    upstream = await Upstream.start(cluster, 'ann:password');
    folder = await mkdtemp(join(tmpdir(), 'shoal-minio-'));
    await startMinio();
    for (const name of ['first', 'second']) expect(await s3(name, '-X', 'PUT')).toBe('200');
  }, 600_000);
  afterAll(async () => {
    await upstream?.machine.close();
    await cluster?.down();
    if (folder !== undefined) await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    vi.unstubAllEnvs();
  });

  it('checks the key, and uploads the existing images', async () => {
    await (await h1.registry()).push('shop/old', '1', old);
    expect((await setBucket('first', 'wrong')).err).toContain('SignatureDoesNotMatch');
    expect((await setBucket('absent')).err).toContain('NoSuchBucket');
    expect(await status()).not.toHaveProperty('current');
    expect(await setBucket('first')).toMatchObject({ exitCode: 0 });
    await uploaded(3);
    expect((await shoal('image df')).out).toMatch(/stored +3 blobs/);
  });

  it('replicates an index with its digests to a registry that needs a login', async () => {
    const client = await h1.registry();
    const images = ['amd64', 'arm64'].map((architecture) => ({
      architecture,
      ...imageOf([randomLayer(architecture, MB)]),
    }));
    for (const image of images) await client.push('shop/multi', image.manifest.digest, image);
    const set = `image set shop/multi --replicate-to http://${upstream.address}/copy/multi --username ann --password-file -`;
    expect((await shoal(set, 'wrong')).err).toContain('HTTP 401');
    expect(await shoal(set, 'password')).toMatchObject({ exitCode: 0 });
    const manifests = images.map(({ architecture, manifest: { digest, sizeBytes } }) => ({
      mediaType: IMAGE_TYPE,
      digest,
      size: sizeBytes,
      platform: { os: 'linux', architecture },
    }));
    const blob = wholeBlob(Buffer.from(JSON.stringify({ schemaVersion: 2, mediaType: INDEX_TYPE, manifests })));
    (
      await client.send('PUT', '/v2/shop/multi/manifests/1', { headers: { 'content-type': INDEX_TYPE }, blob })
    ).resume();
    await waitFor(
      'the copy',
      async () => (await itemsOf<Repository>(h1, '/v1/repositories?replicated=true'))[0]?.replication?.copiedTags === 1,
    );
    const copy = await upstream.client.send('HEAD', '/v2/copy/multi/manifests/1', { headers: { accept: INDEX_TYPE } });
    expect(copy.resume().headers['docker-content-digest']).toBe(blob.digest);
    for (const { manifest } of images) await upstream.client.pull('copy/multi', manifest.digest);
    expect((await shoal('image ls --replicated')).out).toMatch(/shop\/multi .* synced +1\/1/);
  });

  it('accepts pushes while the bucket is down, says so, and uploads them later', async () => {
    await unpinned('shop/old', old);
    await uploaded(10);
    minio.kill('SIGKILL');
    await once(minio, 'exit');
    await (await h1.registry()).push('shop/recent', '1', recent);
    await waitFor('the warning', async () =>
      /bucket is not working.* 3 blobs are waiting/.test((await shoal('doctor')).out),
    );
    await waitFor(
      'the problem',
      async () => (await shoal('status')).out.includes('The image bucket is not working'),
      180_000,
    );
    await startMinio();
    await uploaded(13);
  });

  it('serves Docker a layer that all hosts have evicted, also after a restart', async () => {
    for (const host of [h1, h2]) {
      await host.stop('agent');
      await host.start('agent');
    }
    await unpinned('shop/recent', recent);
    expect(await holdersOf('shop/old', old)).toEqual([]);
    expect(await pulled(cluster, h2, `${MESH_REGISTRY}/shop/old:1`)).toBe(idOf(old));
  });

  it('repairs a corrupt object from a host, and never serves one', async () => {
    const corrupt = async ({ layers: [layer] }: Image) => {
      await upstream.machine.exec('truncate', '-s', String(layer?.sizeBytes), '/run/zeros');
      expect(await s3(await objectPath(layer?.digest), '-T', '/run/zeros')).toBe('200');
    };
    await corrupt(old);
    expect(await shoal('image verify --bucket')).toMatchObject({ exitCode: 0 });
    await waitFor('the repair', async () => (await shoal('event ls')).out.includes('is intact again'));
    // The hosts have pinned that layer for the repair, which leaves no space for the other.
    await unpinned('shop/old', old);
    await waitFor('the eviction', async () => (await holdersOf('shop/recent', recent))?.length === 0);
    await corrupt(recent);
    expect((await docker(cluster, h2, 'pull', `${MESH_REGISTRY}/shop/recent:1`)).exitCode).toBe(1);
    await waitFor('the report', async () => (await status()).damaged.length > 0);
    expect((await status()).damaged).toEqual([
      { digest: recent.layers[0]?.digest, damage: 'corrupt', repositories: ['shop/recent'] },
    ]);
    expect(await dockerOutput(cluster, h2, 'images')).not.toContain('shop/recent');
  });

  it('deletes the objects of deleted images, and moves the others to another bucket', async () => {
    const path = await objectPath(recent.layers[0]?.digest);
    expect(await shoal('image rm shop/recent --all --yes')).toMatchObject({ exitCode: 0 });
    expect(await shoal('image gc --grace 0s')).toMatchObject({ exitCode: 0 });
    expect(await s3(path, '-I')).toBe('404');
    expect(await setBucket('second')).toMatchObject({ exitCode: 0 });
    await uploaded(10);
    expect(await s3(await objectPath(old.layers[0]?.digest), '-I')).toBe('200');
  });
});
