import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { ImageDetail } from '../../../protocol/schemas/images/image.ts';
import type { Repository } from '../../../protocol/schemas/images/registry-storage.ts';
import { itemsOf } from '../../framework/deploys.ts';
import { RealCluster, runInCluster, TEST_IMAGES } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import { request } from '../foundation/fleet.ts';
import { docker, dockerOutput, imageId, MB, MESH_REGISTRY, makeImage, pulled, pulledOnAll, pushed } from './engines.ts';

let cluster: RealCluster;
let all: readonly RealHost[];
let h1: RealHost;
let h2: RealHost;
let h3: RealHost;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'i', hosts: 4 });
  all = cluster.hosts;
  [h1, h2, h3] = [cluster.host(1), cluster.host(2), cluster.host(3)];
});
afterAll(() => cluster?.down());

const others = (host: RealHost): readonly RealHost[] => all.filter((other) => other !== host);
const pathOf = (repository: string, reference: string): string =>
  `/v1/repositories/${encodeURIComponent(repository)}/images/${reference}`;

/** Returns the image that a tag points to, as a host sees it. */
const tagOn = async (host: RealHost, repository: string, tag: string) => {
  const { status, body } = await host.api<ImageDetail>('GET', pathOf(repository, tag));
  return status === 200 ? body : undefined;
};

describe('docker', () => {
  it('pushes on one host and pulls the same image on all others', async () => {
    const name = `${MESH_REGISTRY}/team/app:1`;
    const id = await makeImage(h1, name, 12 * MB);
    const digest = await pushed(cluster, h1, name);
    expect(await pulledOnAll(cluster, others(h1), name)).toEqual([id]);
    expect(await pulled(cluster, h2, `${MESH_REGISTRY}/team/app@${digest}`)).toBe(id);
    await waitFor('every host to list it', async () =>
      (await Promise.all(all.map((host) => itemsOf<Repository>(host, '/v1/repositories')))).every((repositories) =>
        repositories.some((repository) => repository.name === 'team/app' && repository.tags === 1),
      ),
    );
  });

  it('does not upload layers that the registry already has', async () => {
    await dockerOutput(cluster, h1, 'tag', `${MESH_REGISTRY}/team/app:1`, `${MESH_REGISTRY}/other/copy:1`);
    const out = await dockerOutput(cluster, h1, 'push', `${MESH_REGISTRY}/other/copy:1`);
    expect(out).toMatch(/Mounted from team\/app|Layer already exists/);
    expect(await pulled(cluster, h3, `${MESH_REGISTRY}/other/copy:1`)).toBe(
      await imageId(h1, `${MESH_REGISTRY}/team/app:1`),
    );
  });

  it('gets a readable error when a push exceeds the namespace quota', async () => {
    await request(h3, 'PUT', '/v1/namespaces/small', 201, { quotaBytes: 4 * MB });
    await waitFor('the host to know of it', async () =>
      (await itemsOf<{ name: string }>(h1, '/v1/namespaces')).some(({ name }) => name === 'small'),
    );
    await makeImage(h1, `${MESH_REGISTRY}/small/app:1`, 8 * MB);
    const { exitCode, err } = await docker(cluster, h1, 'push', `${MESH_REGISTRY}/small/app:1`);
    expect(exitCode).not.toBe(0);
    expect(err).toMatch(/Namespace "small" uses 0 B of its 3\.8 MiB quota, so another [\d.]+ MiB does not fit/);
    expect(await tagOn(h1, 'small/app', '1')).toBeUndefined();
  });

  it("pushes two images to one tag at once: one wins on all hosts, and the other is in the tag's history", {
    tags: 'long',
  }, async () => {
    const name = `${MESH_REGISTRY}/team/race:1`;
    await Promise.all([makeImage(h2, name, 3 * MB), makeImage(h3, `${MESH_REGISTRY}/team/race:other`, 3 * MB)]);
    await dockerOutput(cluster, h3, 'tag', `${MESH_REGISTRY}/team/race:other`, name);
    const digests = await Promise.all([pushed(cluster, h2, name), pushed(cluster, h3, name)]);
    expect(new Set(digests).size).toBe(2);
    const tags = () => Promise.all(all.map((host) => tagOn(host, 'team/race', '1')));
    const [tag] = await waitFor('one digest on all hosts', async () => {
      const found = await tags();
      return new Set(found.map((detail) => detail?.digest)).size === 1 && found[0] !== undefined && found;
    });
    expect(digests).toContain(tag?.digest);
    const loser = digests.find((digest) => digest !== tag?.digest);
    expect(tag?.history.map(({ digest }) => digest)).toEqual([loser]);
    expect(await pulledOnAll(cluster, all, name)).toHaveLength(1);
    await pulled(cluster, cluster.host(4), `${MESH_REGISTRY}/team/race@${loser}`);
  });

  it('leaves no visible image after an interrupted push, and the leftover blobs are garbage-collected', {
    tags: 'long',
  }, async () => {
    const name = `${MESH_REGISTRY}/team/half:1`;
    await makeImage(h1, `${MESH_REGISTRY}/team/base:1`, 60 * MB);
    await dockerOutput(cluster, h1, 'create', '--name', 'half', `${MESH_REGISTRY}/team/base:1`, 'none');
    await dockerOutput(cluster, h1, 'cp', '/etc/hostname', 'half:/more');
    await dockerOutput(cluster, h1, 'commit', 'half', name);
    await collectGarbage();
    const before = await blobsOnDisk(h1);
    const push = await h1.docker.getImage(name).push(await h1.registryAuth());
    // The small layer has been uploaded by then.
    for await (const chunk of push) if (/"current":[2-9]\d{7}/.test(String(chunk))) break;
    expect(await blobsOnDisk(h1)).not.toEqual(before);
    expect(await tagOn(h1, 'team/half', '1')).toBeUndefined();
    await expect(pulled(cluster, h2, name)).rejects.toThrow(/manifest unknown|not found/i);
    // Other hosts keep their copies for another minute, in case a manifest follows.
    await waitFor('what it left on its host to go', async () => {
      await collectGarbage();
      return isDeepStrictEqual(await blobsOnDisk(h1), before);
    });
  });
});

describe('skopeo', () => {
  const skopeo = async (host: RealHost, ...args: string[]): Promise<string> => {
    const { exitCode, out, err } = await runInCluster(cluster, host.name, ['skopeo', '--insecure-policy', ...args]);
    if (exitCode !== 0) throw new Error(`skopeo ${args.join(' ')} ended with ${exitCode}: ${err}`);
    return out;
  };

  it('copies an image in, inspects and lists it on another host, and deletes it from all hosts', async () => {
    const name = `${MESH_REGISTRY}/tools/web:1`;
    await skopeo(
      h2,
      'copy',
      '--dest-tls-verify=false',
      `docker-archive:${TEST_IMAGES}:shoal-test:2`,
      `docker://${name}`,
    );
    const detail = await waitFor('the tag to be known', () => tagOn(h3, 'tools/web', '1'));
    const shown: unknown = JSON.parse(await skopeo(h3, 'inspect', '--tls-verify=false', `docker://${name}`));
    expect(shown).toMatchObject({ Digest: detail.digest, Labels: { version: '2' }, RepoTags: ['1'] });
    const listed: unknown = JSON.parse(
      await skopeo(h3, 'list-tags', '--tls-verify=false', `docker://${MESH_REGISTRY}/tools/web`),
    );
    expect(listed).toMatchObject({ Tags: ['1'] });
    expect(await pulled(cluster, h3, name)).toMatch(/^sha256:/);
    await skopeo(h2, 'delete', '--tls-verify=false', `docker://${name}`);
    await waitFor('every host to have forgotten it', async () =>
      (await Promise.all(all.map((host) => tagOn(host, 'tools/web', '1')))).every((tag) => tag === undefined),
    );
    await expect(pulled(cluster, cluster.host(4), name)).rejects.toThrow(/manifest unknown|web:1: not found/i);
  });
});

describe("a team's robot", () => {
  it('claims a free namespace by pushing, and anyone can pull once that is public', async () => {
    const name = `${MESH_REGISTRY}/claimed/app:1`;
    const config = `DOCKER_CONFIG=${join(cluster.dataDirOf(h2), '..', 'robot')}`;
    const run = (line: string, input?: string) =>
      runInCluster(cluster, h2.name, ['env', config, ...line.split(' ')], input);
    await request(h2, 'PUT', '/v1/teams/red', 201, {});
    const { token } = JSON.parse(
      (await run('shoal token create ci --type robot --team red --role developer --registry-only --json')).out,
    );
    await run(`docker login --username ci --password-stdin ${MESH_REGISTRY}`, token);
    await makeImage(h2, name, MB);
    expect(await run(`docker push ${name}`)).toMatchObject({ exitCode: 0 });
    expect(await itemsOf(h2, '/v1/namespaces')).toContainEqual(
      expect.objectContaining({ name: 'claimed', team: 'red' }),
    );
    expect((await run(`docker pull ${MESH_REGISTRY}/team/app:1`)).err).toMatch(/not found/i);
    await run(`docker logout ${MESH_REGISTRY}`);
    expect((await run(`docker pull ${name}`)).exitCode).toBe(1);
    await request(h2, 'PUT', '/v1/namespaces/claimed', 201, { isPublic: true });
    for (const line of [`docker pull ${name}`, `skopeo inspect --tls-verify=false docker://${name}`])
      expect(await run(line)).toMatchObject({ exitCode: 0 });
  });
});

describe('an acknowledged push', () => {
  it('survives the loss of the host that received it: all other hosts pull it by tag and by digest', async () => {
    const name = `${MESH_REGISTRY}/team/safe:1`;
    const id = await makeImage(h1, name, 10 * MB);
    const digest = await pushed(cluster, h1, name);
    await cluster.script('off', h1.name);
    expect(await pulledOnAll(cluster, others(h1), name)).toEqual([id]);
    expect(await pulledOnAll(cluster, others(h1), `${MESH_REGISTRY}/team/safe@${digest}`)).toEqual([id]);
  });
});

async function collectGarbage(): Promise<void> {
  const { id } = await request<Operation>(h1, 'POST', '/v1/images/collect', 202, { graceMs: 0 });
  await waitFor('the collection to end', async () => {
    const { state } = await request<Operation>(h1, 'GET', `/v1/operations/${id}`, 200);
    return state !== 'running';
  });
}

/** Lists all complete blobs directly from a host's disk. */
async function blobsOnDisk(host: RealHost): Promise<readonly string[]> {
  const paths = await readdir(join(cluster.dataDirOf(host), 'images', 'blobs'), { recursive: true });
  return paths.filter((path) => /[0-9a-f]{64}$/.test(path)).sort();
}
