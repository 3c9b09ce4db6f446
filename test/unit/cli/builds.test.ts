import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { BuildDefinitionSpec } from '../../../protocol/schemas/stacks/build-definition.ts';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

const build = (...args: string[]) => shoal(api.url, ['build', ...args]);
const path = '/v1/stacks/shop/build-definitions/web';

describe('build definitions', () => {
  const spec: BuildDefinitionSpec = {
    git: {
      url: 'git@forge:web.git',
      branch: 'release/*',
      tag: 'v*',
      submodules: true,
      auth: { type: 'deploy-key', secret: 'key', publicKey: 'ssh-ed25519 AAAA' },
      buildCluster: 'ci',
      buildLimits: { memoryBytes: 123_456_789, cpuMilli: 1_250, diskBytes: 2 ** 33, timeoutMs: 61_001 },
      pollIntervalMs: 90_000,
      rebuildOnBaseChange: true,
    },
    recipe: {
      type: 'script',
      baseImage: 'node:24',
      buildScript: 'npm ci\n',
      startScript: 'npm start',
      context: 'web',
      args: { A: 'b=c\nd', EMPTY: '' },
      secrets: ['npmrc'],
    },
    repository: 'shop/site',
    deploy: { app: 'web', cluster: 'prod', canary: { count: 2 }, traffic: { weight: 0, header: { name: 'X-Canary' } } },
  };
  const definition = { stack: 'shop', name: 'web', revision: 1, spec };
  beforeEach(() => void api.json(`GET ${path}`, definition, 200, { etag: '"7"' }).json(`PUT ${path}`, definition));

  test('set fills in the defaults and prints the generated key', async () => {
    api.problem(`GET ${path}`, 404, 'not-found', 'none');
    const { stdout } = await build('set', 'shop/web', '--git', spec.git.url, '--auth', 'deploy-key');
    expect(stdout).toBe('ssh-ed25519 AAAA\n');
    expect(api.asked(`PUT ${path}`)[0]?.body).toEqual({
      git: { url: spec.git.url, auth: { type: 'deploy-key' } },
      recipe: { type: 'dockerfile' },
      repository: 'shop/web',
    });
  });

  test.each([
    [[], {}],
    [['--start-script', 'a'], { recipe: { ...spec.recipe, startScript: 'a' } }],
    [['--detect', '--base-image', ''], { recipe: { ...spec.recipe, type: 'detect', baseImage: undefined } }],
    [['--deploy', 'a', '--deploy', 'b'], { deploy: { ...spec.deploy, app: 'a', additionalApps: ['b'] } }],
    [['--canary', ''], { deploy: { app: 'web', cluster: 'prod' } }],
    [
      ['--poll', '', '--no-rebuild-on-base-change'],
      { git: { ...spec.git, pollIntervalMs: undefined, rebuildOnBaseChange: undefined } },
    ],
    [['--poll', 'none', '--build-cluster', 'b'], { git: { ...spec.git, pollIntervalMs: 0, buildCluster: 'b' } }],
    [['--auth', 'none'], { git: { ...spec.git, auth: undefined } }],
    [
      ['--target', 'prod', '--build-arg', 'X=1', '--secret', ''],
      { recipe: { type: 'dockerfile', target: 'prod', context: 'web', args: { X: '1' } } },
    ],
  ])('set %j keeps every other setting', async (flags, changes) => {
    await build('set', 'shop/web', ...flags);
    const [sent] = api.asked(`PUT ${path}`);
    expect(sent?.body).toEqual({ ...spec, ...changes });
    expect(sent?.headers['if-match']).toBe('"7"');
  });

  test('an edited Dockerfile is kept until it is reset', async () => {
    const recipe = { type: 'dockerfile', dockerfileInline: 'FROM a' };
    api.json(`GET ${path}`, { ...definition, spec: { ...spec, recipe } });
    expect((await build('set', 'shop/web', '--start-script', 'a')).stderr).toContain('would discard');
    await build('set', 'shop/web', '--poll', '2m');
    await build('set', 'shop/web', '--dockerfile-inline', '');
    expect(api.asked(`PUT ${path}`).map(({ body }) => (body as BuildDefinitionSpec).recipe)).toEqual([
      recipe,
      { type: 'dockerfile' },
    ]);
  });

  test.each([
    ['set shop/web --git=', '--git is required'],
    ['set shop/web --auth token', '--auth token needs --auth-secret'],
    ['set shop/web --build-timeout soon', '--build-timeout: expected a value such as 30m'],
    ['set shop/web --target prod --base-image node', 'cannot be used with'],
  ])('%s is refused', async (line, reason) => {
    expect((await build(...line.split(' '))).stderr).toContain(reason);
    expect(api.asked(`PUT ${path}`)).toEqual([]);
  });
});

describe('builds', () => {
  const queued = { id: 'bd_2', stack: 'shop', definition: 'web', number: 2, repository: 'shop/web', state: 'queued' };
  const built = { ...queued, state: 'succeeded', finishedAt: '2030-01-01T00:00:00.000Z', result: { tag: 'v1' } };

  test.each([
    [{}, 0, ''],
    [{ state: 'failed', detail: 'out of memory' }, 1, 'did not succeed: out of memory'],
    [
      {
        deploy: { app: 'web', state: 'succeeded' },
        additionalDeploys: [{ app: 'worker', state: 'failed', detail: 'no such app' }],
      },
      1,
      'was not deployed to worker: no such app',
    ],
    [{ deploy: { app: 'web', state: 'skipped', detail: 'older commit' } }, 0, 'not deployed to web: older commit'],
  ])('run shows the log without escapes, and reports %j', async (outcome, exitCode, reason) => {
    api
      .json(`POST ${path}/builds`, queued, 201)
      .json('GET /v1/stacks/shop/builds/bd_2', { ...built, ...outcome })
      .json('GET /v1/stacks/shop/builds/bd_2/log', { text: 'one\n\u001b[2Jtwo', next: '1-11', isComplete: true });
    const result = await build('run', 'shop/web');
    expect(result).toMatchObject({
      exitCode,
      stdout: 'state' in outcome ? '' : 'shop/web:v1\n',
      stderr: expect.stringContaining(reason),
    });
    expect(result.stderr).toContain('one\ntwo\n');
  });

  test.each([
    ['shop/web', 'bd_2'],
    ['shop/web 1', 'bd_1'],
    ['shop 1', 'bd_0'],
    ['bd_1', 'bd_1'],
  ])('cancel %s selects %s', async (name, id) => {
    api
      .list('GET /v1/builds', [queued, { ...queued, id: 'bd_1', number: 1 }, { id: 'bd_0', stack: 'shop', number: 1 }])
      .json(`POST /v1/stacks/shop/builds/${id}/cancel`, { ...queued, state: 'cancelled' });
    expect(await build('cancel', ...name.split(' '))).toMatchObject({ exitCode: 0 });
  });
});
