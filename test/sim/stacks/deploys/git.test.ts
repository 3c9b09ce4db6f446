import { describe, expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { pushRecords } from '../../../../agent/stacks/deploys/git-records.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import { asAdmin, push as pushImage, testImage } from '../../images/registry/image-scenario.ts';
import { composeWith, Dockerfile, onShop, url } from './git-scenario.ts';

const succeeded = { state: 'succeeded' };

describe('connecting a repository', () => {
  it('needs only its URL, builds in parallel, and then polls', () =>
    onShop(async ({ mesh, repository, platform, ...shop }) => {
      repository.defaultBranch = 'trunk';
      const first = repository.commit(composeWith({ web: { ports: ['8080:80'] } }), { branch: 'trunk', subject: 'Go' });
      const { builds, plan } = await mesh.settle(platform.gitStacks.plan('shop', { url }, asAdmin));
      expect(builds.map(({ services }) => services).sort()).toEqual([['api'], ['web', 'worker']]);
      expect(plan.apps.map(({ change }) => change)).toEqual(['create', 'create', 'create']);
      expect([shop.stack(), shop.builds()]).toEqual([undefined, []]);

      const release = shop.holdBuilds();
      await shop.save({ url });
      await mesh.until('two builds', () => shop.builds().filter(({ state }) => state === 'running').length === 2);
      expect(shop.stack()).toMatchObject({ status: 'deploying', git: { branch: 'trunk' } });
      release();
      expect(await shop.reached()).toMatchObject({ ...succeeded, subject: 'Go' });
      expect(shop.stack()?.deploy?.subject).toBe('Go');
      expect(shop.stack()?.apps.flatMap(({ urls }) => urls)[0]).toContain(':8080');

      const second = repository.commit({ 'api/code': '2' }, { branch: 'trunk' });
      expect(await shop.reached(second)).toMatchObject({ ...succeeded, trigger: 'poll' });
      expect(shop.commits()).toEqual([first, second]);
    }));

  it('reads a Compose file in a subdirectory, and takes a missing variable later', () =>
    onShop(async (shop) => {
      const web = { build: '../web', environment: [`KEY=\${KEY:?}`], volumes: ['./site.conf:/etc/site.conf:ro'] };
      const { 'compose.yaml': text = '' } = composeWith({ web, worker: null, api: null });
      shop.repository.commit({ 'deploy/prod.yaml': text, 'deploy/site.conf': 'one' });
      const failed = await shop.connect({ url, composeFiles: ['deploy/prod.yaml'], routes: ['web=shop.test:80'] });
      expect(failed).toMatchObject({ state: 'failed', missingVariables: ['KEY'], builds: [] });
      expect(shop.stack()?.status).toBe('failed');
      expect(await shop.connect({ set: { KEY: 'k' } })).toMatchObject(succeeded);
      const before = shop.spec('web')?.files;
      expect(await shop.push({ 'deploy/site.conf': 'two' })).toMatchObject({ ...succeeded, builds: [] });
      expect(shop.spec('web')?.files).not.toEqual(before);
      expect(shop.spec('web')?.env).toEqual({ KEY: 'k' });
      expect(shop.stack()?.apps[0]?.urls[0]).toContain('shop.test');
    }));

  it('generates the files that it lacks, and uses an edited Dockerfile until the repository has one', () =>
    onShop(async ({ mesh, platform, ...shop }) => {
      shop.repository.commit({ 'compose.yaml': null, 'package.json': '{}', 'server.js': '', '.env': 'VITE_API=1' });
      expect(await mesh.settle(platform.gitStacks.plan('shop', { url }, asAdmin))).toMatchObject({
        generatedCompose: expect.stringContaining('web:'),
        missingVariables: [],
        builds: [{ hasDockerfile: false, generatedDockerfile: expect.stringContaining('ARG VITE_API') }],
      });
      expect(await shop.connect({ url, dockerfiles: { web: Dockerfile } })).toMatchObject(succeeded);
      expect(shop.builds()[0]?.recipe).toMatchObject({ dockerfileInline: Dockerfile });
      expect(shop.stack()?.apps[0]?.urls).not.toEqual([]);
      const { notices } = await shop.push({ Dockerfile: `${Dockerfile}ENV A=b\n` });
      expect(notices.map(({ codedDetail }) => codedDetail?.code)).toContain('pushes.dockerfile-unused');
    }));

  it('generates a deploy key, reports when it is revoked, and deletes it with the stack', () =>
    onShop(async ({ mesh, repository, platform, ...shop }) => {
      repository.accepts = (login) => login?.type === 'deploy-key';
      await expect(shop.save({ url })).rejects.toThrow(url);
      expect(shop.stack()).toBeUndefined();
      await shop.save({ url, auth: { type: 'deploy-key' }, pollIntervalMs: 0, deploy: false });
      const { auth } = shop.git().settings;
      expect(auth).toMatchObject({ publicKey: expect.stringContaining('ssh-ed25519') });
      expect(await shop.connect({ auth: { type: 'deploy-key' } })).toMatchObject(succeeded);
      expect(shop.git().settings.auth).toEqual(auth);
      const secret = auth?.secret ?? '';
      await expect(shop.run({ kind: 'secret.delete', stack: 'shop', secret })).rejects.toThrow('git repository');
      const stolen = await shop.push(
        composeWith({ api: { secrets: [secret] } }, { secrets: { [secret]: { external: true } } }),
      );
      expect(stolen.detail).toContain('is the login');

      repository.accepts = () => false;
      const missed = repository.commit(composeWith());
      await shop.deliver();
      await mesh.until('the problem', () => shop.stack()?.git?.problem !== undefined);
      repository.accepts = () => true;
      expect(await shop.reached(missed)).toMatchObject(succeeded);
      expect(shop.stack()?.status).toBe('deployed');
      expect(await shop.perform({ kind: 'stack.delete', stack: 'shop' })).toBe('succeeded');
      expect(platform.stacks.get('shop')).toBeUndefined();
    }));

  it('keeps polling if both sides of a partition connect it, and the side that loses has the last push', () =>
    onShop(async ({ mesh, steward, via, ...shop }) => {
      mesh.partition([steward], [via]);
      await mesh.advance(40_000);
      await shop.connect();
      // The first delivery enables the webhook, which shows whose connection wins.
      await shop.deliver();
      const { gitStacks } = mesh.host(steward).platform;
      for (const command of await mesh.settle(gitStacks.connectCommands('shop', { url }, asAdmin)))
        await mesh.run(steward, command);
      await mesh.until('the other deploy', () => gitStacks.get('shop').push?.state === 'succeeded');
      await shop.push({ 'api/code': '2' });
      mesh.heal();
      await mesh.until('one connection', () => !shop.platform.gitStacks.get('shop').webhook.isEnabled);
      const commit = shop.repository.commit({ 'api/code': '3' });
      await mesh.until('its deploy', () => shop.commits()?.at(-1) === commit, 120_000);
    }));
});

describe('a push', () => {
  it('builds and restarts only what changed, and rolls back as one deploy that holds until the next push', () =>
    onShop(async ({ mesh, platform, ...shop }) => {
      await shop.connect({ url, pollIntervalMs: 10_000 });
      const [api, web] = [shop.containers('api'), shop.spec('web')];
      const push = await shop.push({ 'web/code': '2', ...composeWith({ web: { environment: ['A=b'] }, extra: {} }) });
      expect(push).toMatchObject({ ...succeeded, trigger: 'webhook', builds: [{ services: ['web', 'worker'] }] });
      expect(shop.spec('worker')?.image).toBe(shop.spec('web')?.image);
      expect(shop.spec('web')?.image).not.toBe(web?.image);

      await shop.perform(await mesh.settle(platform.stacks.rollbackCommand('shop', undefined, asAdmin)));
      await shop.deliver();
      await mesh.advance(25_000);
      expect([shop.spec('web'), shop.spec('extra')]).toEqual([web, undefined]);

      const next = await shop.push({ README: 'text' });
      expect(shop.commits()).toEqual([shop.first, push.commit, shop.first, next.commit]);
      expect(shop.spec('web')?.env).toEqual({ A: 'b' });
      expect([shop.containers('api'), shop.builds().length]).toEqual([api, 3]);
    }));

  it('follows a reset to an older commit and a change of branch, but not a rerun or a deleted branch', () =>
    onShop(async ({ mesh, repository, ...shop }) => {
      await shop.connect({ url, branch: 'main' });
      const { image } = shop.spec('api') ?? {};
      const { builds } = await shop.push({ 'api/code': '2' });
      repository.refs.set('refs/heads/main', shop.first);
      expect([
        await shop.deliver('refs/heads/other'),
        await shop.deliver(undefined, 'a'),
        await shop.deliver(undefined, 'a'),
      ]).toEqual(['ignored', 'accepted', 'duplicate']);
      await expect(shop.deliver(undefined, 'b', 'wrong')).rejects.toThrow('signature is wrong');
      await shop.reached(shop.first);
      await shop.run({ kind: 'build.rerun', stack: 'shop', id: builds[0]?.buildId ?? '' });
      const other = repository.commit({ 'web/code': '2' }, { branch: 'next' });
      repository.refs.delete('refs/heads/main');
      await shop.deliver();
      await mesh.until('the problem', () => shop.git().problem?.detail.includes('no branch or tag "main"') === true);
      expect([shop.stack()?.health, shop.stack()?.lastDeploy, shop.spec('api')?.image]).toEqual([
        'healthy',
        'succeeded',
        image,
      ]);
      expect(await shop.connect({ branch: 'next' })).toMatchObject({ ...succeeded, commit: other });
      expect(shop.git().problem).toBeUndefined();
    }));

  it('supersedes earlier ones, takes over the builds that it needs and cancels the others', () =>
    onShop(async (shop) => {
      await shop.connect();
      const release = shop.holdBuilds();
      await shop.push({ 'api/code': '2' }, ['building']);
      await shop.push({ 'web/code': '3' }, ['building']);
      const { commit } = await shop.push({ 'web/code': '4' }, ['building']);
      release();
      await shop.reached();
      expect(shop.deploys().map(({ state }) => state)).toEqual(['succeeded', 'superseded', 'superseded', 'succeeded']);
      expect(
        shop
          .builds()
          .slice(2)
          .map(({ state }) => state),
      ).toEqual(['succeeded', 'cancelled', 'succeeded']);
      const running = await shop.push({ 'web/code': '5' }, ['deploying']);
      const last = await shop.push({ 'web/code': '6' });
      expect(shop.commits()).toEqual([shop.first, commit, running.commit, last.commit]);
    }));

  it('changes nothing if one build fails, and its fix builds only that one', () =>
    onShop(async ({ mesh, ...shop }) => {
      await shop.connect();
      const before = shop.containers();
      mesh.buildSteps = async ({ target }) => {
        if (target.name.endsWith('/api')) throw new ShoalError('conflict', verbatim('exit code 2'));
      };
      const { detail } = await shop.push({ 'web/code': '2', 'api/code': 'broken' });
      expect(detail).toMatch(/of api failed: exit code 2/);
      expect([shop.stack()?.health, shop.stack()?.lastDeploy, shop.containers()]).toEqual([
        'healthy',
        'failed',
        before,
      ]);
      mesh.buildSteps = async () => {};
      expect(await shop.push({ 'api/code': 'fixed' })).toMatchObject(succeeded);
      expect(shop.builds()).toHaveLength(5);
    }));

  it('builds more images than a queue holds', () =>
    onShop(async (shop) => {
      const services = Array.from({ length: 34 }, (_, n) => [
        `s${n}`,
        { build: { context: 'api', args: [`MODE=${n}`] } },
      ]);
      shop.repository.commit(composeWith(Object.fromEntries(services)));
      expect(await shop.connect()).toMatchObject(succeeded);
      expect(Math.max(...shop.builds().map(({ number }) => number))).toBe(36);
    }, 1));

  it('keeps its variables for the next commit if it is the first, and fails', () =>
    onShop(async (shop) => {
      const api = { environment: ['A=$A'] };
      shop.repository.commit(composeWith({ api: { ...api, command: 'false' } }));
      expect((await shop.connect({ url, head: true, set: { A: 'given' } })).state).toBe('failed');
      expect(shop.stack()).toMatchObject({ status: 'failed', hasSource: true });
      expect(await shop.push(composeWith({ api }))).toMatchObject(succeeded);
      expect(shop.spec('api')?.env).toMatchObject({ A: 'given' });
    }));

  it('is undone as a whole if a service does not start, and replaces a manual upgrade', () =>
    onShop(async ({ mesh, ...shop }) => {
      await shop.connect({ url, pollIntervalMs: 10_000 });
      const web = shop.spec('web');
      const failed = await shop.push({ 'web/code': '2', ...composeWith({ api: { command: 'false' } }) });
      expect([failed.state, shop.spec('web'), shop.commits()]).toEqual(['failed', web, [shop.first]]);
      await shop.perform({ kind: 'app.deploy', stack: 'shop', app: 'web', cluster: 'default', image: 'test:1' });
      await mesh.advance(25_000);
      expect(shop.spec('web')?.image).toBe('test:1');
      await shop.push({ 'web/code': 'web', ...composeWith() });
      expect(shop.spec('web')).toEqual(web);
    }));

  it('is repeated after an outage of the forge', () =>
    onShop(async ({ mesh, ...shop }) => {
      await shop.connect();
      const { readCommit } = mesh.git;
      mesh.git.readCommit = () => Promise.reject(new ShoalError('git-unavailable', verbatim('502')));
      const { commit, ...failed } = await shop.push({ 'api/code': '2' });
      expect(failed).toMatchObject({ state: 'failed', detail: '502' });
      mesh.git.readCommit = readCommit;
      mesh.buildSteps = async () => {
        mesh.buildSteps = async () => {};
        throw new ShoalError('git-unavailable', msg('build-source.fetch-failed', { url, reason: '502' }));
      };
      await shop.reached(commit, ['succeeded']);
      expect(shop.deploys().map(({ state }) => state)).toEqual(['succeeded', 'failed', 'failed', 'succeeded']);
    }, 1));

  it('rebuilds the commit that runs when a variable feeds a build argument', () =>
    onShop(async ({ mesh, platform, ...shop }) => {
      const commit = shop.repository.commit(composeWith({ api: { build: { context: 'api', args: ['MODE=$MODE'] } } }));
      await shop.connect({ url, set: { MODE: 'a' } });
      await shop.push({ 'web/code': 'bad' });
      await shop.perform(await mesh.settle(platform.stacks.rollbackCommand('shop', undefined, asAdmin)));
      const push = await shop.connect({ set: { MODE: 'b' } });
      expect(push).toMatchObject({ ...succeeded, commit, builds: [{ services: ['api'] }] });
      await shop.deliver();
      await mesh.advance(1_000);
      expect(shop.git().push?.id).toBe(push.id);
    }));

  it('is cancelled with its builds or its deploy, and is kept after its operation has expired', () =>
    onShop(async ({ mesh, via, ...shop }) => {
      await shop.connect();
      const release = shop.holdBuilds();
      const building = await shop.push({ 'api/code': '2' }, ['building']);
      await mesh.cancel(via, building.id);
      expect(await shop.reached()).toMatchObject({ state: 'failed', detail: 'Cancelled on request.' });
      expect(shop.builds().at(-1)?.state).toBe('cancelled');
      release();
      const { id, operationId = '' } = await shop.push({ 'api/code': '3' }, ['deploying']);
      await mesh.cancel(via, id);
      const states = [(await mesh.finished(via, id)).state, shop.platform.operation(operationId)?.state];
      expect([states, shop.commits()]).toEqual([['cancelled', 'cancelled'], [shop.first]]);

      await mesh.advance(1_000);
      const pushes = shop.deploys();
      const expired = pushes.map((push) => ({ key: operationRecords.key(push.id as OperationId), value: undefined }));
      const { catalog } = mesh.host(via).services;
      await mesh.settle(catalog.commit(catalog.draft(expired)));
      await mesh.advance(1_000);
      expect(shop.deploys()).toEqual(pushes);
    }, 1));

  it('stays ended if the history of the other side of a partition wins, and the head is deployed anyway', () =>
    onShop(async ({ mesh, via, ...shop }) => {
      await shop.connect({ url, pollIntervalMs: 0 });
      const release = shop.holdBuilds();
      const { id, commit } = await shop.push({ 'api/code': '2' }, ['building']);
      const { catalog } = mesh.host(via).services;
      const key = pushRecords.key('shop');
      const stale = { key, value: catalog.get(key)?.value };
      await shop.save({});
      await mesh.advance(1_000);
      await mesh.settle(catalog.commit(catalog.draft([stale])));
      release();
      await mesh.until('the deploy', () => shop.commits()?.at(-1) === commit, 120_000);
      expect(shop.deploys().find((push) => push.id === id)?.state).toBe('superseded');
    }));
});

describe('a stack that follows tags', () => {
  it('deploys the newest by ancestry and then by version, and never goes back', () =>
    onShop(async ({ mesh, repository, first, ...shop }) => {
      await expect(shop.save({ url, tag: 'v*' })).rejects.toThrow('no branch or tag "v*"');
      const hotfix = repository.commit({ 'api/code': 'fix' }, { branch: 'old' });
      const second = repository.commit({ 'api/code': '2' });
      const third = repository.commit({ 'api/code': '3' });
      repository.tag('v9', first);
      repository.tag('v2', second);
      expect(await shop.connect({ url, tag: 'v*', pollIntervalMs: 10_000 })).toMatchObject({
        ...succeeded,
        commit: second,
      });
      expect(shop.stack()?.git?.branch).toBe('v2');
      repository.tag('v1.1', hotfix);
      repository.tag('v2-final', second);
      expect([await shop.deliver(), await shop.deliver('refs/tags/v1.1')]).toEqual(['ignored', 'accepted']);
      await mesh.advance(25_000);
      repository.refs.delete('refs/tags/v2');
      repository.refs.delete('refs/tags/v2-final');
      await mesh.advance(25_000);
      expect(shop.deploys()).toHaveLength(1);
      repository.tag('v3', third);
      expect(await shop.reached(third)).toMatchObject({ ...succeeded, ref: 'refs/tags/v3', trigger: 'poll' });
    }));
});

it('rebuilds the commit that runs when a base image changes, and a rollback of that holds', () =>
  onShop(async ({ mesh, via, platform, repository, ...shop }) => {
    const rollBack = async () =>
      shop.perform(await mesh.settle(platform.stacks.rollbackCommand('shop', undefined, asAdmin)));
    await pushImage(mesh, via, testImage('one', 10), 'shop/base', '1');
    // The fake builder reads no Dockerfile.
    mesh.buildSteps = async ({ target, pinImage }) =>
      void (target.name.endsWith('/api') && (await pinImage('shop/base:1')));
    const commit = repository.commit({ 'api/Dockerfile': 'FROM shop/base:1\nCOPY . /app\n' });
    await shop.connect({ url, rebuildOnBaseChange: true, pollIntervalMs: 10_000 });
    const web = shop.containers('web');
    await pushImage(mesh, via, testImage('two', 10), 'shop/base', '1');
    await mesh.until('the rebuild', () => shop.git().push?.trigger === 'base-change');
    const rebuilt = await shop.reached(commit);
    expect(rebuilt).toMatchObject({ ...succeeded, trigger: 'base-change', builds: [{ services: ['api'] }] });
    expect([shop.commits()?.at(-1), shop.containers('web')]).toEqual([commit, web]);
    await rollBack();
    await mesh.advance(25_000);
    expect(shop.git().push?.id).toBe(rebuilt.id);
    const bad = await shop.push({ 'api/code': 'bad' });
    await rollBack();
    await pushImage(mesh, via, testImage('three', 10), 'shop/base', '1');
    await mesh.advance(25_000);
    expect(shop.git().push?.id).toBe(bad.id);
  }));

it("keeps the image of a team's build definition through its pushes", () =>
  onShop(async ({ mesh, repository, ...shop }) => {
    await mesh.addTeam('red');
    repository.commit(composeWith({ api: { build: undefined, image: 'test:1' } }));
    await shop.connect();
    for (const type of ['stack', 'namespace'] as const)
      await shop.run({ kind: 'owner.set', type, name: 'shop', team: 'red', from: null });
    await shop.connect();
    const git = { url: 'https://git.test/api.git', pollIntervalMs: 10_000 };
    mesh.git.repository(git.url).commit({ Dockerfile });
    const spec = { git, recipe: { type: 'dockerfile' }, repository: 'shop/own', deploy: { app: 'api' } } as const;
    await shop.run({ kind: 'build-definition.put', stack: 'shop', name: 'api', spec });
    await mesh.until('the deploy', () => shop.builds().some(({ deploy }) => deploy?.state === 'succeeded'));
    const api = shop.containers('api');
    expect(await shop.push({ 'web/code': '2' })).toMatchObject(succeeded);
    expect([shop.spec('api')?.image, shop.containers('api')]).toEqual([expect.stringMatching(/^shop\/own:/), api]);
  }));

it('keeps the path and the secret of its webhook when the stack gets another name', () =>
  onShop(async ({ mesh, via, platform, ...shop }) => {
    await shop.save({ url, deploy: false });
    await shop.deliver('refs/tags/other');
    const { catalog } = mesh.host(via).services;
    const key = stackRecords.key('shop');
    await mesh.settle(catalog.commit(catalog.draft([{ key, value: { ...catalog.get(key)?.value, name: 'store' } }])));
    await mesh.advance(1_000);
    expect(await shop.deliver('refs/tags/other')).toBe('ignored');
    expect(platform.gitStacks.get('store').webhook).toMatchObject({ path: '/v1/webhooks/shop', deliveries: [{}, {}] });
  }));

describe('the end of a connection', () => {
  it('allows local files again, and keeps the services', () =>
    onShop(async ({ mesh, platform, ...shop }) => {
      await shop.connect();
      const before = shop.containers();
      const compose = { files: { 'compose.yaml': 'services: { web: { image: "test:1" } }' } };
      const deploy = () => mesh.settle(platform.stacks.deployCommand('shop', { compose }, asAdmin));
      await expect(deploy()).rejects.toThrow('shoal stack disconnect shop');
      await expect(
        mesh.settle(platform.stacks.deployCommand('shop', { promote: { from: 'other' } }, asAdmin)),
      ).rejects.toThrow('disconnect');
      await shop.run({ kind: 'git-stack.delete', stack: 'shop' });
      expect([shop.stack()?.git, shop.containers()]).toEqual([undefined, before]);
      expect(await shop.perform(await deploy())).toBe('succeeded');
    }));

  it.each(['connected', 'cut off'])(
    'leaves nothing behind if the stack is removed during its first builds, with the steward %s',
    (mode) =>
      onShop(async ({ mesh, steward, ...shop }) => {
        const release = shop.holdBuilds();
        await shop.save({ url, pollIntervalMs: 10_000 });
        await shop.reached(undefined, ['building']);
        if (mode === 'cut off') {
          mesh.partition(
            [steward],
            [1, 2, 3].filter((number) => number !== steward),
          );
          await mesh.advance(20_000);
        }
        expect(await shop.perform({ kind: 'stack.delete', stack: 'shop' })).toBe('succeeded');
        release();
        shop.repository.commit({ 'api/code': '2' });
        await mesh.advance(45_000);
        mesh.heal();
        await mesh.until('the cleanup', () =>
          mesh.hosts.every(({ services }) => !services.catalog.get(pushRecords.key('shop'))),
        );
        expect([shop.stack(), shop.containers()]).toEqual([undefined, []]);
      }, 3),
  );
});
