import { describe, expect, it, vi } from 'vitest';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { queueKey } from '../../../../agent/stacks/builds/records.ts';
import { reportRows } from '../../../../agent/tenancy/quotas/core/report.ts';
import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB, onMesh } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2, memoryBytes: 2_560 * MiB };
const one = { ...three, hosts: 1 };
const url = 'ssh://git@git.test/web.git';
const web = { stack: 'team', definition: 'web' };
const { signal } = new AbortController();

type Change = Partial<Omit<BuildDefinitionSpec, 'git'>> & { readonly git?: Partial<BuildDefinitionSpec['git']> };

const put = ({ git, ...change }: Change = {}, { stack, definition: name } = web) =>
  ({
    kind: 'build-definition.put',
    stack,
    name,
    spec: {
      git: { url, pollIntervalMs: 0, ...git },
      recipe: { type: 'dockerfile' },
      repository: `${stack}/web`,
      ...change,
    },
  }) as const;

async function start(mesh: MemoryMesh, queue = web): Promise<Build> {
  const repository = mesh.git.repository(url);
  const commit = repository.commit({ Dockerfile: `FROM scratch\nENV VERSION=${repository.commits.size}` });
  const command = { kind: 'build.start', ...queue, trigger: 'manual', ref: 'refs/heads/main', commit } as const;
  return (await mesh.run(1, command)).body as Build;
}

const viewsOf = (mesh: MemoryMesh, { id }: Build) =>
  mesh.running.map(({ platform }) => platform.builds.list().find((build) => build.id === id));

async function reaches(mesh: MemoryMesh, build: Build, state: Build['state']): Promise<Build> {
  await mesh.until(state, () => viewsOf(mesh, build).every((each) => each?.state === state), 120_000);
  return viewsOf(mesh, build)[0] as Build;
}

/** Makes builds run until the returned function is called. */
function hold(mesh: MemoryMesh): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  mesh.buildSteps = async ({ onLog }) => {
    onLog('compiling\n');
    await promise;
  };
  return resolve;
}

const hostOf = ({ attempts }: Build) => Number(attempts.at(-1)?.hostName.slice(1));
const next = (host: number) => (host % 3) + 1;
const logOf = (mesh: MemoryMesh, via: number, build: Build, after?: string) =>
  mesh.settle(mesh.host(via).platform.builds.log(build, after, signal));
const allow = (mesh: MemoryMesh, host: number, builds: 'on' | 'off') =>
  mesh.run(1, { kind: 'host.set', hostId: mesh.host(host).id, labels: { builds } });
const reserves = (mesh: MemoryMesh, bytes: number) =>
  mesh.until(
    `${bytes} reserved bytes`,
    () =>
      mesh
        .host(1)
        .platform.hosts()
        .reduce((sum, { capacity }) => sum + capacity.promisedBytes, 0) === bytes,
  );

/** Starts a held build on one host, and then allows builds everywhere. */
async function runningOn(mesh: MemoryMesh, host: number) {
  const others = [next(host), next(next(host))];
  for (const other of others) await allow(mesh, other, 'off');
  await mesh.run(1, put());
  const finish = hold(mesh);
  const build = await reaches(mesh, await start(mesh), 'running');
  for (const other of others) await allow(mesh, other, 'on');
  await mesh.advance(500);
  expect(hostOf(build)).toBe(host);
  return { build, finish };
}

describe('a build', () => {
  it('gets half of a small host, unless it asks for a memory limit', () =>
    onMesh({ ...one, memoryBytes: 1_024 * MiB }, async (mesh) => {
      const limitOfNextBuild = async () => (await reaches(mesh, await start(mesh), 'succeeded')).limits.memoryBytes;
      await mesh.run(1, put());
      expect(await limitOfNextBuild()).toBe(512 * MiB);
      await mesh.run(1, put({ git: { buildLimits: { memoryBytes: 600 * MiB } } }));
      expect(await limitOfNextBuild()).toBe(600 * MiB);
    }));

  it('reserves memory, streams its log to other hosts, and keeps it after its host is lost', () =>
    onMesh(three, async (mesh) => {
      const { build, finish } = await runningOn(mesh, 2);
      await reserves(mesh, 1_024 * MiB);
      const head = await logOf(mesh, 3, build);
      expect(head).toMatchObject({
        text: expect.stringMatching(/^Building on h2\n.*compiling\n$/s),
        isComplete: false,
      });
      finish();
      const { result } = await reaches(mesh, build, 'succeeded');
      expect(result?.tag).toBe(`main-${result?.commit?.slice(0, 7)}-1`);
      await reserves(mesh, 0);
      const rest = await logOf(mesh, 1, build, head.next);
      expect(rest).toMatchObject({ text: `Pushed team/web:${result?.tag} (${result?.digest})\n`, isComplete: true });
      mesh.kill(2);
      expect((await logOf(mesh, 3, build)).text).toBe(head.text + rest.text);
    }));

  it('stores one annotated image, with a login that ends with the build', () =>
    onMesh(one, async (mesh) => {
      let token = '';
      mesh.buildSteps = async ({ target }) => {
        token = target.login.password;
      };
      await mesh.run(1, put());
      const { result } = await reaches(mesh, await start(mesh), 'succeeded');
      const { platform, services } = mesh.host(1);
      expect(platform.images.images('team/web')).toHaveLength(1);
      expect(platform.images.image('team/web', result?.tag ?? '')?.manifest).toMatchObject({
        mediaType: 'application/vnd.oci.image.manifest.v1+json',
        annotations: {
          'org.opencontainers.image.revision': result?.commit,
          'org.opencontainers.image.source': expect.stringContaining('git.test'),
        },
      });
      await expect(services.registry.login('engine', token, '')).rejects.toMatchObject({ code: 'unauthenticated' });
    }));

  it('supersedes a queued one, and uses the host and the image that have the cache', () =>
    onMesh(three, async (mesh) => {
      const { build, finish } = await runningOn(mesh, 3);
      const caches: unknown[] = [];
      mesh.buildSteps = async ({ cacheFrom }) => void caches.push(cacheFrom);
      const [second, third] = [await start(mesh), await start(mesh)];
      expect((await reaches(mesh, second, 'superseded')).detail).toBe('Replaced by build #3.');
      finish();
      expect(hostOf(await reaches(mesh, third, 'succeeded'))).toBe(3);
      expect(caches).toEqual([`127.0.0.1:5000/team/web@${viewsOf(mesh, build)[0]?.result?.digest}`]);
      for (let count = 0; count < 4; count++)
        expect(hostOf(await reaches(mesh, await start(mesh), 'succeeded'))).toBe(3);
    }));

  it('waits for capacity, and can be cancelled, rerun and timed out', () =>
    onMesh(one, async (mesh) => {
      const api = { ...web, definition: 'api' };
      await mesh.run(1, put());
      await mesh.run(1, put({ git: { buildLimits: { timeoutMs: 5_000, memoryBytes: 2_048 * MiB } } }, api));
      const finish = hold(mesh);
      const { id, source } = await reaches(mesh, await start(mesh), 'running');
      const second = await start(mesh, api);
      await mesh.advance(10_000);
      expect((await reaches(mesh, second, 'queued')).detail).toMatch(/^Waiting for a host. h1: .*GiB/);
      await mesh.run(1, { kind: 'build.cancel', ...web, id });
      expect((await reaches(mesh, second, 'failed')).detail).toContain('within 5 s');
      await reserves(mesh, 0);
      expect(mesh.git.openCheckouts).toBe(0);
      finish();
      const { body } = await mesh.run(1, { kind: 'build.rerun', ...web, id });
      expect(await reaches(mesh, body as Build, 'succeeded')).toMatchObject({ number: 2, source });
    }));

  it.each([
    ['its host', next, next, 2],
    ['its steward', next, Number, 1],
    ['a host that is also its steward', Number, Number, 2],
  ])('succeeds after the death of %s', (_name, builder, victim, attempts) =>
    onMesh(three, async (mesh) => {
      const steward = mesh.stewardOf(queueKey(web));
      const { build, finish } = await runningOn(mesh, builder(steward));
      mesh.kill(victim(steward));
      finish();
      expect((await reaches(mesh, build, 'succeeded')).attempts).toHaveLength(attempts);
    }),
  );

  it('stops on a partitioned host once that learns of the next attempt', () =>
    onMesh(three, async (mesh) => {
      const steward = mesh.stewardOf(queueKey(web));
      const { build } = await runningOn(mesh, next(steward));
      mesh.buildSteps = async () => {};
      mesh.partition([next(steward)], [steward, next(next(steward))]);
      await mesh.until('a result', () => viewsOf(mesh, build).some((each) => each?.result));
      mesh.heal();
      await reaches(mesh, build, 'succeeded');
      await reserves(mesh, 0);
    }));

  it('fails after three interruptions', () =>
    onMesh(one, async (mesh) => {
      await mesh.run(1, put());
      hold(mesh);
      const build = await start(mesh);
      for (const count of [1, 2, 3]) {
        await mesh.until('an attempt', () => viewsOf(mesh, build)[0]?.attempts.length === count);
        await mesh.stopAgent(1);
        await mesh.restart(1);
      }
      expect((await reaches(mesh, build, 'failed')).detail).toContain('interrupted on h1, h1, h1');
    }));
});

describe('a build definition', () => {
  it('keeps its generated key and its last builds, and leaves nothing when it is deleted', () =>
    onMesh(one, async (mesh) => {
      const { builds, secrets } = mesh.host(1).platform;
      const git = { url, auth: { type: 'deploy-key' } } as const;
      const saving = mesh.begin(1, put({ git }));
      await mesh.advance(10);
      await vi.dynamicImportSettled();
      await mesh.settle(saving);
      const auth = builds.definitions()[0]?.item.spec.git.auth;
      expect(auth).toMatchObject({ publicKey: expect.stringMatching(/^ssh-ed25519 /) });
      expect((await mesh.run(1, put({ git: { ...git, buildLimits: { cpuMilli: 500 } } }))).body).toMatchObject({
        revision: 1,
      });
      const changed = await mesh.run(1, put({ git, recipe: { type: 'dockerfile', target: 'app' } }));
      expect(changed.body).toMatchObject({ revision: 2, spec: { git: { auth } } });
      await expect(mesh.run(1, { kind: 'secret.delete', stack: 'team', secret: auth?.secret ?? '' })).rejects.toThrow(
        'uses this secret',
      );

      mesh.git.repository(url).accepts = (login) =>
        login?.type === 'deploy-key' && login.privateKey.includes('OPENSSH');
      await reaches(mesh, await start(mesh), 'succeeded');
      hold(mesh);
      await reaches(mesh, await start(mesh), 'running');
      for (let count = 0; count < 35; count++) await start(mesh);
      expect(
        builds
          .list()
          .slice(0, 3)
          .map(({ number }) => number),
      ).toEqual([1, 2, 8]);

      await mesh.run(1, { kind: 'build-definition.delete', stack: 'team', name: 'web' });
      await reserves(mesh, 0);
      await mesh.advance(2_000);
      expect([builds.list(), secrets.list(), await mesh.host(1).folder('build-logs').list()]).toEqual([[], [], []]);
    }));

  it("has only the rights of its stack's current owner", () =>
    onMesh(one, async (mesh) => {
      for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
      await mesh.run(1, { kind: 'cluster.put', cluster: 'private', selector: [] });
      await mesh.run(1, { kind: 'owner.set', type: 'cluster', name: 'private', team: 'blue', from: null });
      const actor: Actor = { id: 'ann', role: 'member', teams: [{ team: 'red', role: 'developer' }] };
      const shop = { stack: 'shop', definition: 'web' };
      const save = (change: Change) => mesh.run(1, put(change, shop), { actor });
      await expect(save({ repository: 'blue/web' })).rejects.toThrow('cannot push to blue/web');
      await expect(save({ git: { buildCluster: 'private' } })).rejects.toMatchObject({
        fieldErrors: [{ pointer: '/cluster' }],
      });
      await expect(save({ git: { url: '/etc' } })).rejects.toMatchObject({ fieldErrors: [{ pointer: '/git/url' }] });
      await expect(save({ recipe: { type: 'dockerfile', secrets: ['npm'] } })).rejects.toThrow(
        'shop/npm does not exist',
      );
      await save({});
      mesh.buildSteps = async ({ isUnconfined }) => expect(isUnconfined).toBe(false);
      await reaches(mesh, await start(mesh, shop), 'succeeded');

      await allow(mesh, 1, 'off');
      const queued = await start(mesh, shop);
      await mesh.run(1, { kind: 'owner.delete', type: 'stack', name: 'shop' });
      mesh.buildSteps = async ({ isUnconfined }) => expect(isUnconfined).toBe(true);
      await allow(mesh, 1, 'on');
      await reaches(mesh, queued, 'succeeded');
    }));
});

describe('the builds of two teams', () => {
  async function queue(mesh: MemoryMesh, team: string, count: number, memoryBytes = 256 * MiB): Promise<Build[]> {
    const builds = [];
    for (let n = 0; n < count; n++) {
      const id = { stack: team, definition: `web${n}` };
      await mesh.run(1, put({ git: { buildLimits: { memoryBytes, cpuMilli: 100 } } }, id));
      builds.push(await start(mesh, id));
    }
    await mesh.advance(3_000);
    return builds;
  }
  const withTeams = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
    onMesh(one, async (mesh) => {
      for (const team of ['red', 'blue']) {
        await mesh.run(1, { kind: 'team.put', team });
      }
      await play(mesh);
    });
  const inState = (mesh: MemoryMesh, state: Build['state']) =>
    mesh
      .host(1)
      .platform.builds.list()
      .filter((build) => build.state === state);
  const running = (mesh: MemoryMesh) =>
    inState(mesh, 'running')
      .map(({ stack }) => stack)
      .sort();

  it(
    "share a host's slots",
    withTeams(async (mesh) => {
      hold(mesh);
      await queue(mesh, 'red', 4);
      await queue(mesh, 'blue', 1);
      expect(running(mesh)).toEqual(['blue', 'red', 'red']);
      expect(inState(mesh, 'queued')[0]?.detail).toContain('team red uses 2 of the 4 build slots');
    }),
  );

  it(
    'take turns when only one fits',
    withTeams(async (mesh) => {
      const finish = hold(mesh);
      await queue(mesh, 'red', 1, 2_000 * MiB);
      await start(mesh, { stack: 'red', definition: 'web0' });
      await queue(mesh, 'blue', 1, 2_000 * MiB);
      hold(mesh);
      finish();
      await mesh.advance(10_000);
      expect(running(mesh)).toEqual(['blue']);
    }),
  );

  it(
    'leave places in a queue, and the next turn, to other users of a team',
    withTeams(async (mesh) => {
      const finish = hold(mesh);
      const builds = await queue(mesh, 'red', 2, 2_000 * MiB);
      const rerun = (user: string, index: number) => {
        const { stack, definition, id } = builds[index] as Build;
        const actor: Actor = { id: user, role: 'member', teams: [{ team: 'red', role: 'developer' }] };
        return mesh.run(1, { kind: 'build.rerun', stack, ...(definition && { definition }), id }, { actor });
      };
      for (let n = 0; n < 10; n++) await rerun('ann', 0);
      await expect(rerun('ann', 0)).rejects.toThrow('ann already has 10 of the 32 places');
      await rerun('bob', 0);
      await mesh.run(1, { kind: 'build.cancel', stack: 'red', definition: 'web1', id: (builds[1] as Build).id });
      const finishAnn = hold(mesh);
      finish();
      await mesh.advance(10_000);
      await rerun('bob', 1);
      await mesh.advance(1_000);
      hold(mesh);
      finishAnn();
      await mesh.advance(10_000);
      expect(inState(mesh, 'running')).toMatchObject([{ createdBy: 'bob' }]);
    }),
  );

  it(
    'wait for their quota, and count as usage',
    withTeams(async (mesh) => {
      await mesh.run(1, { kind: 'quota.set', team: 'red', builds: 1 });
      const finish = hold(mesh);
      const builds = await queue(mesh, 'red', 2);
      expect(inState(mesh, 'queued')).toMatchObject([{ detail: expect.stringContaining('its quota is 1') }]);
      await mesh.advance(60_000);
      finish();
      for (const build of builds) await reaches(mesh, build, 'succeeded');
      await mesh.advance(300_000);
      const { quotas } = mesh.host(1).platform;
      expect(reportRows(quotas.usageOn(quotas.today(), ['red']), 'team', {})[0]?.buildHours).toBeCloseTo(1 / 60);
      await mesh.run(1, { kind: 'quota.set', team: 'red', builds: 0 });
      await expect(queue(mesh, 'red', 1)).rejects.toMatchObject({ code: 'quota-exceeded' });
    }),
  );
});

it('a member cannot read a repository through a stack that does not exist, which has no allow-list', () =>
  onMesh(one, async (mesh) => {
    mesh.git.repository(url).commit({ 'index.html': '' });
    const detect = (role: Actor['role']) =>
      mesh.settle(mesh.host(1).platform.builds.detect('new', { git: { url } }, { id: 'ann', role }, signal));
    await expect(detect('member')).rejects.toThrow('does not exist yet');
  }));
