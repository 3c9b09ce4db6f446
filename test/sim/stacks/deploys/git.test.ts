import { describe, expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { pushRecords } from '../../../../agent/stacks/deploys/git-records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import { asAdmin } from '../../images/registry/image-scenario.ts';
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
      expect(shop.stack()?.git?.subject).toBe('Go');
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
      expect(shop.stack()?.status).toBe('running');
      expect(await shop.perform({ kind: 'stack.delete', stack: 'shop' })).toBe('succeeded');
      expect(platform.stacks.get('shop')).toBeUndefined();
    }));

  it('keeps polling if both sides of a partition connect it, and the side that loses has the last push', () =>
    onShop(async ({ mesh, steward, via, ...shop }) => {
      mesh.partition([steward], [via]);
      await mesh.advance(40_000);
      await shop.connect();
      // The first delivery enables the webhook, which writes the connection.
      await shop.deliver();
      const { gitStacks } = mesh.host(steward).platform;
      for (const command of await mesh.settle(gitStacks.connectCommands('shop', { url }, asAdmin)))
        await mesh.run(steward, command);
      await mesh.until('the other deploy', () => gitStacks.get('shop').pushes[0]?.state === 'succeeded');
      await shop.push({ 'api/code': '2' });
      mesh.heal();
      await mesh.until('one connection', () => !shop.platform.gitStacks.get('shop').webhook.isEnabled);
      const commit = shop.repository.commit({ 'api/code': '3' });
      await mesh.until('its deploy', () => shop.commits()?.at(-1) === commit, 120_000);
    }));
});

describe('a push', () => {
  it('builds and restarts only what changed, and rolls back as one revision that holds until the next push', () =>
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
      await mesh.until('the problem', () => shop.git().problem?.detail.includes('no branch "main"') === true);
      expect([shop.stack()?.status, shop.spec('api')?.image]).toEqual(['degraded', image]);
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
      expect(shop.git().pushes.map(({ state }) => state)).toEqual([
        'succeeded',
        'superseded',
        'superseded',
        'succeeded',
      ]);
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
      expect([shop.stack()?.status, shop.containers()]).toEqual(['degraded', before]);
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
      expect(shop.git().pushes.map(({ state }) => state)).toEqual(['succeeded', 'failed', 'failed', 'succeeded']);
    }, 1));

  it('rebuilds the commit that runs when a variable feeds a build argument', () =>
    onShop(async ({ mesh, platform, ...shop }) => {
      const commit = shop.repository.commit(composeWith({ api: { build: { context: 'api', args: ['MODE=$MODE'] } } }));
      await shop.connect({ url, set: { MODE: 'a' } });
      await shop.push({ 'web/code': 'bad' });
      await shop.perform(await mesh.settle(platform.stacks.rollbackCommand('shop', undefined, asAdmin)));
      const push = await shop.connect({ set: { MODE: 'b' }, keepCommit: true });
      expect(push).toMatchObject({ ...succeeded, commit, builds: [{ services: ['api'] }] });
      await shop.deliver();
      await mesh.advance(1_000);
      expect(shop.git().pushes[0]?.id).toBe(push.id);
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
      const { pushes } = shop.git();
      const expired = pushes.map((push) => ({ key: operationRecords.key(push.id as OperationId), value: undefined }));
      const { catalog } = mesh.host(via).services;
      await mesh.settle(catalog.commit(catalog.draft(expired)));
      await mesh.advance(1_000);
      expect(shop.git().pushes).toEqual(pushes);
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
      expect(shop.git().pushes.find((push) => push.id === id)?.state).toBe('superseded');
    }));
});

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
