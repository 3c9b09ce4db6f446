import { assert, describe, expect, it } from 'vitest';
import { definitionRecords } from '../../../../agent/stacks/builds/records.ts';
import { triggerRecords, webhookRecords } from '../../../../agent/stacks/deploys/trigger-records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BuildDefinitionSpec, GitSource } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { deploysOf } from '../../../../protocol/stacks/build-summary.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { asAdmin, push, putUpstream, testImage } from '../../images/registry/image-scenario.ts';

// Virtual time would run on while an agent imports it.
await import('../../../../agent/stacks/deploys/source/load-request.ts');

const url = 'https://git.test/web.git';
const MAIN = 'refs/heads/main';
const bases = ['team/base', 'registry.test/library/base'].flatMap((name) =>
  ['one', 'two'].map((content) => `${name}@${testImage(content, 10).digest}`),
);
const named = { stack: 'team', name: 'web' };
const subject = { stack: 'team', definition: 'web' };

/** Drives the definition `team/web` through a host that is not its steward. */
function projectOn(mesh: MemoryMesh, pullable: string[]) {
  const steward = mesh.stewardOf(definitionRecords.key('team', 'web'));
  const via = (steward % mesh.hosts.length) + 1;
  const { platform } = mesh.host(via);
  const repository = mesh.git.repository(url);
  const builds = () => platform.builds.list('team').toSorted((a, b) => a.number - b.number);
  // A fake engine pulls only the images that it is told about.
  mesh.host(steward).services.catalog.onChange(() => {
    const results = mesh
      .host(steward)
      .platform.builds.list()
      .flatMap(({ result }) => result ?? []);
    const images = [...bases, ...results.map(({ digest }) => `team/web@${digest}`)];
    pullable.splice(0, Infinity, ...images.map((image) => `127.0.0.1:5000/${image}`));
  });
  let secret = '';
  let sent = 0;
  async function deliver(ref = MAIN, id = `d${++sent}`, token = secret) {
    const request = {
      headers: { 'x-gitlab-token': token, 'idempotency-key': id },
      body: Buffer.from(JSON.stringify({ ref })),
    };
    return (await mesh.settle(platform.webhooks.receive('team_web', request, asAdmin.signal))).status;
  }
  return {
    mesh,
    steward,
    via,
    platform,
    repository,
    builds,
    deliver,
    first: repository.commit({ Dockerfile: 'FROM scratch\nCOPY a* /' }),
    webhook: () => platform.webhooks.get(subject),
    commits: () => builds().map(({ source }) => source.type === 'git' && source.commit),
    define: ({ git, ...spec }: Partial<Omit<BuildDefinitionSpec, 'git'>> & { git?: Partial<GitSource> } = {}) =>
      mesh.run(via, {
        kind: 'build-definition.put',
        ...named,
        spec: {
          git: { url, pollIntervalMs: 0, ...git },
          recipe: { type: 'dockerfile' },
          repository: 'team/web',
          ...spec,
        },
      }),
    async enableWebhook() {
      const generated = platform.webhooks.generate(subject);
      await mesh.run(via, generated.command);
      secret = generated.secret;
      return secret;
    },
    /** Builds a commit, and returns its deploy once that is in none of the given states. */
    async ship(commit: string, options: Partial<CommandOf<'build.start'>> = {}, unfinished = ['pending', 'deploying']) {
      await mesh.run(via, {
        kind: 'build.start',
        stack: 'team',
        definition: 'web',
        trigger: 'manual',
        ref: MAIN,
        commit,
        ...options,
      });
      const deploys = () => builds().slice(-1).flatMap(deploysOf);
      await mesh.until(
        'the deploy',
        () => deploys().length > 0 && deploys().every(({ state }) => !unfinished.includes(state)),
      );
      return builds().at(-1)?.deploy;
    },
    image(app = 'web') {
      const number = platform.app('team', app)?.item.deployments[0]?.version;
      return platform.versions('team', app).find((version) => version.number === number)?.spec.image;
    },
  };
}

const scenario =
  (play: (project: ReturnType<typeof projectOn>) => Promise<void>, hosts = 2) =>
  () => {
    const registry: string[] = [];
    return onMesh({ hosts, registry, latencyMs: 2, memoryBytes: 2 ** 32 }, (mesh) => play(projectOn(mesh, registry)));
  };
const imageOf = (commit: string) => `team/web:main-${commit.slice(0, 7)}-1`;

describe('a webhook', () => {
  it(
    'builds each pushed head once, and explains the other deliveries',
    scenario(async ({ mesh, define, enableWebhook, deliver, webhook, commits, repository, first }) => {
      await define({ git: { branch: 'main' } });
      await enableWebhook();
      const statuses = [
        await deliver(MAIN, 'a'),
        await deliver(MAIN, 'a'),
        await deliver(),
        await deliver('refs/heads/other'),
      ];
      expect(statuses).toEqual(['accepted', 'duplicate', 'accepted', 'ignored']);
      await mesh.advance(3_000);
      repository.refs.delete(MAIN);
      await deliver();
      await mesh.advance(3_000);
      expect(webhook().deliveries.map(({ state, codedDetail }) => codedDetail?.code ?? state)).toEqual([
        'triggers.ref-deleted',
        'triggers.other-ref',
        'triggers.already-built',
        'built',
      ]);
      expect(commits()).toEqual([first]);
    }),
  );

  it(
    'refuses a secret that was replaced, disabled, or deleted with its definition',
    scenario(async ({ mesh, via, define, enableWebhook, deliver }) => {
      await define();
      const old = await enableWebhook();
      await enableWebhook();
      await expect(deliver(MAIN, 'a', old)).rejects.toThrow('signature is wrong');
      await mesh.run(via, { kind: 'webhook.set', ...subject });
      await expect(deliver()).rejects.toThrow('signature is wrong');
      await enableWebhook();
      await deliver('refs/heads/other');
      await mesh.run(via, { kind: 'build-definition.delete', ...named });
      await expect(deliver()).rejects.toThrow('signature is wrong');
      const { catalog } = mesh.host(via).services;
      await mesh.until(
        'the cleanup',
        () => catalog.list(webhookRecords.prefix()).length + catalog.list(triggerRecords.prefix()).length === 0,
      );
    }),
  );

  it(
    'reports a revoked key, and keeps a redelivery when the steward dies',
    scenario(async ({ mesh, steward, define, enableWebhook, deliver, webhook, commits, repository, first }) => {
      await define();
      await enableWebhook();
      repository.accepts = () => false;
      await deliver(MAIN, 'a');
      await mesh.until('the failure', () => webhook().deliveries[0]?.state === 'failed', 200_000);
      expect(webhook().deliveries[0]?.codedDetail?.code).toBe('build-source.denied');
      expect(await deliver(MAIN, 'a')).toBe('accepted');
      mesh.kill(steward);
      repository.accepts = () => true;
      await mesh.until('the build', () => commits().includes(first));
    }, 3),
  );
});

it(
  'polling builds new commits and tags but not old tags, and reports a deleted branch',
  scenario(async ({ mesh, define, webhook, builds, repository, first }) => {
    repository.tag('v1', first);
    await define({ git: { branch: 'main', tag: 'v*', pollIntervalMs: 10_000 } });
    await mesh.advance(5_000);
    const commit = repository.commit({ a: '2' });
    repository.tag('v2', commit);
    await mesh.advance(25_000);
    expect(builds().map(({ source }) => source)).toMatchObject([
      { ref: MAIN, commit: first },
      { ref: MAIN, commit },
      { ref: 'refs/tags/v2' },
    ]);
    repository.refs.clear();
    await mesh.until('the problem', () => webhook().pollProblem?.codedDetail?.code === 'triggers.no-matching-ref');
    repository.refs.set(MAIN, commit);
    await mesh.until('the recovery', () => webhook().pollProblem === undefined);
    expect(builds()).toHaveLength(3);
  }),
);

it(
  'follows the default branch once it has a build, repeats a build after an outage, and deploys no other branch',
  scenario(async ({ mesh, via, platform, builds, commits, repository }) => {
    repository.defaultBranch = 'trunk';
    const first = repository.commit({ a: '1' }, { branch: 'trunk' });
    const spec: BuildDefinitionSpec = {
      git: { url },
      recipe: { type: 'dockerfile' },
      repository: 'team/web',
      deploy: { app: 'web' },
    };
    await mesh.run(via, { kind: 'build-definition.put', ...named, spec });
    await mesh.advance(70_000);
    expect(builds()).toEqual([]);
    const [definition] = platform.builds.definitions('team');
    assert(definition);
    const trial = await mesh.settle(platform.builds.resolveRef(definition.item, 'main', asAdmin.signal));
    await mesh.run(via, { kind: 'build.start', ...subject, trigger: 'manual', ...trial });
    await mesh.until('the deploy', () => builds()[1]?.deploy?.state === 'succeeded');
    expect([builds()[0]?.state, builds()[0]?.deploy]).toEqual(['succeeded', undefined]);
    mesh.buildSteps = async () => {
      mesh.buildSteps = async () => {};
      throw new ShoalError('git-unavailable', msg('build-source.fetch-failed', { url, reason: '502' }));
    };
    const second = repository.commit({ a: '2' }, { branch: 'trunk' });
    await mesh.until('the second try', () => builds()[3]?.deploy?.state === 'succeeded', 200_000);
    expect(commits()).toEqual([trial.commit, first, second, second]);
  }, 1),
);

describe('a change of base', () => {
  const recipeOn = (baseImage: string) =>
    ({ recipe: { type: 'script', baseImage }, git: { rebuildOnBaseChange: true } }) as const;

  it(
    'rebuilds and deploys the same commit, and does not repeat a failure',
    scenario(async ({ mesh, via, define, ship, builds, commits, repository, first }) => {
      await deployed(mesh, via, deployOf('web', 1));
      await push(mesh, via, testImage('one', 10), 'team/base', '1');
      await define({ ...recipeOn('team/base:1'), deploy: { app: 'web' } });
      await ship(first);
      repository.commit({ unreleased: '' });
      await push(mesh, via, testImage('two', 10), 'team/base', '1');
      await mesh.until('the deploy', () => builds()[1]?.deploy?.state === 'succeeded');
      expect(onEngines(mesh, 'web')).toEqual([expect.stringContaining('v3')]);
      repository.accepts = () => false;
      await push(mesh, via, testImage('three', 10), 'team/base', '1');
      await mesh.until('the failure', () => builds()[2]?.state === 'failed');
      await push(mesh, via, testImage('four', 10), 'team/base', 'other');
      await mesh.advance(10_000);
      expect(commits()).toEqual([first, first, first]);
    }),
  );

  it(
    'is also found in an upstream registry',
    scenario(async ({ mesh, define, ship, builds, first }) => {
      const spec = recipeOn('registry.test/library/base:1');
      putUpstream(mesh, testImage('one', 10), 'library/base', '1');
      await define({ ...spec, deploy: { app: 'web' } });
      await ship(first);
      putUpstream(mesh, testImage('two', 10), 'library/base', '1');
      await mesh.advance(70_000);
      // Saving the definition brings the hourly check forward.
      await define(spec);
      await mesh.until('the rebuild', () => builds()[1]?.trigger === 'base-change');
    }, 1),
  );
});

describe('deploy on success', () => {
  it(
    'follows the head through a reset and a force push, but not a rerun of an earlier head',
    scenario(async ({ define, ship, image, repository, first }) => {
      await define({ deploy: { app: 'web' } });
      const second = repository.commit({ a: '2' });
      for (const commit of [first, second, first]) await ship(commit, { trigger: 'poll' });
      expect(await ship(second, { trigger: 'rerun' })).toMatchObject({ state: 'skipped' });
      expect(image()).toBe(imageOf(first));
      repository.refs.set(MAIN, first);
      const amended = repository.commit({ a: '3' });
      Object.assign(repository.commits.get(amended) ?? {}, { committedAt: '2001-01-01T00:00:00.000Z' });
      await ship(amended);
      expect(await ship(amended, { trigger: 'rerun' })).toMatchObject({ state: 'succeeded' });
      expect(await ship(first, { trigger: 'rerun' })).toMatchObject({ state: 'skipped' });
      expect(await ship(repository.commit({ README: '' }))).toMatchObject({
        detail: expect.stringContaining('nothing was restarted'),
      });
      expect(image()).toBe(imageOf(amended));
    }),
  );

  it(
    'never replaces a tag with that of an ancestor, whatever their dates',
    scenario(async ({ define, ship, repository, first }) => {
      await define({ git: { url, tag: 'v*' }, deploy: { app: 'web' } });
      const [second, third] = [repository.commit({ a: '2' }), repository.commit({ a: '3' })];
      Object.assign(repository.commits.get(third) ?? {}, { committedAt: '2001-01-01T00:00:00.000Z' });
      const states = [];
      for (const commit of [second, first, third, second])
        states.push((await ship(commit, { ref: `refs/tags/v${commit}` }))?.state);
      expect(states).toEqual(['succeeded', 'skipped', 'succeeded', 'skipped']);
    }),
  );

  it(
    'keeps the image of unchanged inputs, unless it is forced, deleted or built on triggers',
    scenario(async ({ mesh, via, platform, define, ship, builds, repository, first }) => {
      const reused = async (options = {}) => {
        await ship(repository.commit({ README: String(builds().length) }), options);
        return builds().at(-1)?.result?.reusedFrom?.commit;
      };
      await define({ deploy: { app: 'web' } });
      await ship(first);
      const containers = onEngines(mesh, 'web');
      expect([await reused(), await reused(), onEngines(mesh, 'web')]).toEqual([first, first, containers]);
      const tagged = await mesh.settle(platform.images.resolve(imageOf(repository.refs.get(MAIN) ?? ''), asAdmin));
      assert(tagged);
      expect(tagged.digest).toBe(builds()[0]?.result?.digest);
      await mesh.run(via, { kind: 'image.delete', repository: 'team/web', digest: tagged.digest, force: true });
      expect(await reused()).toBeUndefined();
      mesh.buildSteps = async ({ onBaseTrigger }) => onBaseTrigger?.();
      expect([await reused({ noCache: true }), await reused()]).toEqual([undefined, undefined]);
    }),
  );

  it(
    'updates several apps and creates a missing one, but not one that a user has deleted',
    scenario(async ({ mesh, via, platform, define, ship, builds, repository, first }) => {
      const outcome = () =>
        builds()
          .slice(-1)
          .flatMap(deploysOf)
          .map(({ app, state }) => `${app} ${state} ${onEngines(mesh, app).length}`);
      await deployed(mesh, via, deployOf('web', 2));
      await define({ deploy: { app: 'worker', additionalApps: ['web'] } });
      await ship(first, { trigger: 'poll' });
      expect(outcome()).toEqual(['worker succeeded 1', 'web succeeded 2']);
      await mesh.run(via, { kind: 'app.delete', stack: 'team', app: 'worker' });
      await mesh.until('the deletion', () => platform.app('team', 'worker') === undefined);
      const second = repository.commit({ a: '2' });
      await ship(second, { trigger: 'poll' });
      expect(outcome()).toEqual(['worker failed 0', 'web succeeded 2']);
      await ship(second);
      expect(outcome()).toEqual(['worker succeeded 1', 'web succeeded 2']);
    }),
  );

  it(
    'uses a canary, lets a newer commit replace it, and reports an abort',
    scenario(async ({ mesh, via, define, ship, builds, image, repository, first }) => {
      await deployed(mesh, via, deployOf('web', 2));
      await define({ deploy: { app: 'web', canary: { count: 1 } } });
      await ship(first, {}, ['pending']);
      await ship(repository.commit({ a: '2' }), {}, ['pending']);
      await mesh.advance(20_000);
      expect(builds().map(({ deploy }) => deploy?.state)).toEqual(['skipped', 'deploying']);
      await mesh.run(via, { kind: 'app.rollout', stack: 'team', app: 'web', cluster: 'default', action: 'abort' });
      await mesh.until('the result', () => builds()[1]?.deploy?.state === 'failed');
      expect(image()).toBe('test:1');
    }),
  );

  it(
    "gives the apps of a stack's source their image in one deploy, which is undone and rolled back as a whole",
    scenario(async ({ mesh, via, platform, define, ship, builds, image, repository, first }) => {
      const service = { image: 'test:1', mem_limit: '16m', restart: 'always' };
      const services = { web: { ...service, deploy: { replicas: 2 } }, worker: service, db: service };
      const files = { 'compose.yaml': JSON.stringify({ services }) };
      await deployed(
        mesh,
        via,
        await mesh.settle(platform.stacks.deployCommand('team', { compose: { files } }, asAdmin)),
      );
      const stack = () => platform.stacks.get('team')?.item;
      const images = () => ['web', 'worker'].map(image);
      const db = onEngines(mesh, 'db');
      const deploy = { app: 'web', additionalApps: ['worker'] };
      await define({ deploy });
      const { operationId } = (await ship(first)) ?? {};
      expect(builds().flatMap(deploysOf)).toMatchObject(Array(2).fill({ state: 'succeeded', operationId }));
      expect([stack()?.deploy?.operationId, onEngines(mesh, 'db')]).toEqual([operationId, db]);
      expect([stack()?.deploy?.cause, platform.stacks.overrides('team')]).toEqual(['build', []]);

      await define({ deploy: { ...deploy, canary: { count: 1 } } });
      await ship(repository.commit({ a: '2' }), {}, ['pending']);
      await mesh.advance(20_000);
      await mesh.run(via, { kind: 'app.rollout', stack: 'team', app: 'web', cluster: 'default', action: 'abort' });
      await mesh.until('the result', () => builds()[1]?.deploy?.state === 'failed');
      expect(images()).toEqual([imageOf(first), imageOf(first)]);

      await deployed(mesh, via, await mesh.settle(platform.stacks.rollbackCommand('team', undefined, asAdmin)));
      expect(images()).toEqual(['test:1', 'test:1']);
    }),
  );

  it(
    'outlasts stack deploys until the image in the file changes',
    scenario(async ({ mesh, via, platform, define, ship, image, first }) => {
      async function up(spec: StackApp['spec']) {
        const request = { document: { apps: [{ name: 'web', spec }] } };
        const { notices, apps } = await mesh.settle(platform.stacks.plan('team', request, asAdmin));
        await deployed(mesh, via, await mesh.settle(platform.stacks.deployCommand('team', request, asAdmin)));
        return [apps[0]?.change, image(), ...notices.map(({ codedDetail }) => codedDetail?.code)];
      }
      await up({ image: 'test:1' });
      await define({ deploy: { app: 'web' } });
      await ship(first);
      expect(await up({ image: 'test:1' })).toEqual(['unchanged', imageOf(first), 'triggers.stack-keeps-image']);
      for (const A of ['1', '2'])
        expect(await up({ image: 'test:1', env: { A } })).toEqual([
          'update',
          imageOf(first),
          'triggers.stack-keeps-image',
        ]);
      expect(await up({ image: 'test:2' })).toEqual(['update', 'test:2', 'triggers.stack-replaces-image']);
    }),
  );
});
