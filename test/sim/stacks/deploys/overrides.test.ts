import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed } from '../../framework/agent-scenario.ts';
import { context, named, routed, scenario, stackOn, withPassword } from './stack-scenario.ts';

const web = { stack: 'shop', app: 'web', cluster: 'default' };
const appOf = (mesh: MemoryMesh) => mesh.host(1).platform.app('shop', 'web')?.item;
function specOf(mesh: MemoryMesh) {
  const deployed = appOf(mesh)?.deployments.find(({ cluster }) => cluster === 'default');
  return mesh
    .host(1)
    .platform.versions('shop', 'web')
    .find(({ number }) => number === deployed?.version)?.spec;
}
const edit = (mesh: MemoryMesh, change: Partial<VersionSpec>) =>
  deployed(mesh, 1, { kind: 'app.deploy', ...web, spec: { image: 'test:1', ...specOf(mesh), ...change } });
const fails = async (mesh: MemoryMesh, command: Command) =>
  expect(await mesh.finished(1, await begin(mesh, 1, command), 240_000)).toMatchObject({ state: 'failed' });
const unchanged = { apps: [{ change: 'unchanged' }], diff: [], risks: [] };

describe('overrides', () => {
  it(
    'survive redeploys and rollbacks, lose against the source, and are reset',
    scenario(async (stack, mesh) => {
      const source = (a: number, z: number) => ({ web: `environment: [A=${a}, B=1, Z=${z}], cap_drop: [CHOWN]` });
      await stack.up(source(1, 1));
      await edit(mesh, {
        env: { A: '7', C: 'hunter2', Z: '1' },
        capDrop: ['KILL', 'CHOWN'],
        memoryBytes: 2 ** 26,
        files: [{ path: '/a', content: 'private' }],
        sidecars: [{ name: 'side', image: 'test:1' }],
      });
      await deployed(mesh, 1, { kind: 'app.scale', ...web, replicas: 2 });
      const all = ['capDrop.KILL', 'env.A', 'env.B', 'env.C', 'files./a', 'memory', 'replicas', 'sidecars.side'];
      expect(stack.overrides()).toEqual(all);
      expect(await stack.plan(source(1, 1))).toMatchObject(unchanged);
      await stack.up(source(1, 2));
      await stack.up(source(1, 3));
      await stack.rollBack();
      expect([stack.overrides(), specOf(mesh)?.env]).toEqual([all, { A: '7', C: 'hunter2', Z: '2' }]);

      const plan = await stack.plan(source(2, 2));
      expect(plan.diff).toEqual([{ app: 'web', field: 'env.A', from: '7', to: '2' }]);
      expect(plan.overrides?.filter(({ outcome }) => outcome !== 'kept')).toMatchObject([
        { field: 'env.A', outcome: 'replaced' },
      ]);
      expect(JSON.stringify(plan)).not.toMatch(/hunter2|private|[0-9a-f]{64}/);
      await stack.up(source(2, 2));
      await stack.reset({ app: 'web', field: 'env.B' });
      expect(specOf(mesh)?.env).toEqual({ A: '2', B: '1', C: 'hunter2', Z: '2' });
      await expect(stack.reset({ app: 'web', field: 'env.B' })).rejects.toThrow('no such override');
      await stack.reset({});
      await stack.rollBack();
      expect([stack.overrides(), appOf(mesh)?.deployments[0]?.replicas]).toEqual([[], 1]);
    }),
  );

  it(
    'end when the source contains them, so that it can change them back',
    scenario(async (stack, mesh) => {
      await stack.up({ web: '' });
      await deployed(mesh, 1, { kind: 'app.scale', ...web, replicas: 0 });
      expect(await stack.plan({ web: '' })).toMatchObject(unchanged);
      await stack.up({ web: 'deploy: { replicas: 0 }' });
      expect((await stack.plan({ web: '' })).diff).toMatchObject([{ field: 'replicas', from: '0', to: '1' }]);
    }),
  );

  it(
    'include policies, schedules and clusters, but not a count under autoscaling',
    scenario(async (stack, mesh) => {
      const source = {
        web: 'deploy: { update_config: { parallelism: 1 } }',
        tick: 'x-shoal: { schedule: "0 1 1 1 *" }',
      };
      await stack.up(source);
      await mesh.run(1, { kind: 'autoscale.set', ...web, policy: { min: 2, max: 3 } });
      await deployed(mesh, 1, { kind: 'app.scale', ...web, replicas: 2 });
      await mesh.run(1, { kind: 'app.put', stack: 'shop', app: 'web', rollout: { batch: 2 } });
      await mesh.run(1, { kind: 'app.put', stack: 'shop', app: 'tick', schedule: '0 2 1 1 *', suspended: true });
      await mesh.run(1, { kind: 'cluster.put', cluster: 'all', selector: [] });
      await deployed(mesh, 1, { kind: 'app.deploy', ...web, cluster: 'all' });
      await stack.up({ ...source, web: `${source.web}, environment: [A=1]` });
      expect(stack.overrides()).toEqual(['autoscale', 'clusters.all', 'rollout.batch', 'schedule', 'suspended']);
      await stack.reset({});
      expect([stack.overrides(), appOf(mesh)?.deployments]).toMatchObject([[], [{ replicas: 1 }]]);
    }),
  );

  it(
    'do not include the version of a restarted app that a later deploy has kept',
    scenario(async (stack, mesh) => {
      await stack.up({ web: '', other: 'environment: [A=1]' });
      await deployed(mesh, 1, { kind: 'app.restart', ...web });
      await stack.up({ web: '', other: 'environment: [A=2]' });
      expect(stack.overrides()).toEqual([]);
    }),
  );

  it(
    'show an image or the rollback of an app only as its version, and not what a new spec leaves out',
    scenario(async (stack, mesh) => {
      await stack.up({ web: 'environment: [A=1]' });
      await edit(mesh, { env: { A: '1', B: '1' } });
      await stack.up({ web: 'environment: [A=2]' });
      await deployed(mesh, 1, { kind: 'app.rollback', ...web });
      expect(stack.overrides()).toEqual(['env.B', 'version']);
      await stack.up({ web: 'environment: [A=2]' });
      await deployed(mesh, 1, { kind: 'app.deploy', ...web, image: 'test:2' });
      await stack.reset({ app: 'web', field: 'env.B' });
      expect([specOf(mesh)?.image, specOf(mesh)?.env]).toEqual(['test:2', { A: '2' }]);
      expect((await stack.plan({ web: 'environment: [A=2]' })).diff).toMatchObject([{ field: 'image', to: 'test:1' }]);
      await deployed(mesh, 1, { kind: 'app.deploy', ...web, spec: { image: 'test:2', user: 'app' } });
      expect(stack.overrides()).toEqual(['user']);
    }),
  );

  it(
    'do not include what failed deploys have left',
    scenario(async (stack, mesh) => {
      const source = (a: number) => ({
        web: `environment: [A=${a}], ${routed('', `a${a}.test:80`)}`,
        job: `restart: "no", environment: [A=${a}], command: [sh, -c, exit 0]`,
      });
      const bad = 'command: [sh, -c, exit 1], depends_on: [web, job]';
      await stack.up(source(1));
      await edit(mesh, { env: { A: '1', B: '1' } });
      for (const [a, rollback] of [
        [2, true],
        [3, false],
        [3, false],
        [4, true],
      ] as const) {
        await fails(mesh, await stack.commandOf({ ...source(a), bad }, { rollback }));
        expect(stack.overrides()).toEqual(['env.B']);
      }
      await stack.up(source(1));
      expect([specOf(mesh)?.env, stack.routes()]).toMatchObject([{ A: '1', B: '1' }, [{ host: 'a1.test' }]]);
    }),
  );

  it(
    'include routes that were added, changed or removed, even if the service is created again',
    scenario(async (stack, mesh) => {
      const source = `ports: ["8080:80", "81"], ${routed(`sticky: true, ${withPassword}`)}`;
      await stack.up({ web: source });
      expect(stack.overrides()).toEqual([]);
      await stack.put({
        ...named,
        options: { sticky: false, policies: [{ basicAuth: [{ name: 'al', password: 'new' }] }] },
      });
      await stack.put({ host: 'b.test', targetPort: 80 });
      const route = stack.routes().find(({ port }) => port === 8080)?.id ?? '';
      await mesh.run(1, { kind: 'route.delete', stack: 'shop', app: 'web', route });
      expect(await stack.plan({ web: source })).toMatchObject(unchanged);
      for (const more of ['environment: [A=1]', 'deploy: { mode: global }']) {
        await stack.up({ web: `${source}, ${more}` });
        expect(stack.overrides()).toEqual([
          'routes.a.test.policy.basicAuth.al',
          'routes.a.test.sticky',
          'routes.b.test',
          'routes.tcp/8080',
        ]);
      }
      expect((await stack.plan({ other: '' })).risks?.filter(({ blocksPush }) => blocksPush)).toMatchObject([
        { detail: 'The route b.test:80 of web is removed.' },
      ]);
      await stack.reset({});
      expect([stack.overrides(), stack.routes().length]).toEqual([[], 3]);
    }),
  );

  it(
    'do not include the limits of a quota, even after it has changed',
    scenario(async (stack, mesh) => {
      await stack.up({ web: '' });
      await mesh.addTeam('red');
      await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'red', from: null });
      await mesh.run(1, { kind: 'quota.set', team: 'red', cpuMilli: 4_000 });
      await edit(mesh, { user: 'app' });
      expect([stack.overrides(), specOf(mesh)?.cpuMilli]).toEqual([['user'], 250]);
      await stack.up({ web: 'environment: [A=1]' });
      await mesh.run(1, { kind: 'quota.set', team: 'red', cpuMilli: 4_000, defaultCpuMilli: 100 });
      expect(stack.overrides()).toEqual(['user']);
    }),
  );

  it(
    'never leave an allow-list empty together with the source',
    scenario(async (stack) => {
      await stack.up({ web: routed('policies: [{ allow: [10.0.0.1, 10.0.0.2] }]') });
      await stack.put({ ...named, options: { policies: [{ allow: ['10.0.0.1'] }] } });
      await stack.up({ web: routed('policies: [{ allow: [10.0.0.2] }]') });
      expect(stack.options()?.policies).toEqual([{ allow: ['10.0.0.2'] }]);
    }),
  );

  it(
    "include a secret's value",
    scenario(async (stack, mesh) => {
      const withSecret = (key: string) => ({
        compose: {
          files: {
            key,
            'compose.yaml': 'services: { web: { image: "test:1", secrets: [key] } }\nsecrets: { key: { file: key } }',
          },
        },
      });
      await stack.up({}, withSecret('one'));
      const encrypted = mesh.host(1).platform.secrets.encrypt('shop', 'key', Buffer.from('rotated'));
      await mesh.run(1, { kind: 'secret.set', stack: 'shop', secret: 'key', encrypted });
      await stack.up({}, withSecret('one'));
      expect((await stack.plan({}, withSecret('two'))).overrides).toEqual([
        { field: 'secret.key', from: '(hidden)', to: '(hidden)', outcome: 'replaced' },
      ]);
      await stack.reset({ field: 'secret.key' });
      expect(stack.overrides()).toEqual([]);
    }),
  );
});

it(
  'two stacks are compared by what they run',
  scenario(async (stack, mesh) => {
    await stack.up({ web: 'environment: [MODE=fast, TOKEN=a]', db: '' });
    await stackOn(mesh, 'copy').up({ web: 'environment: [MODE=slow, TOKEN=b], mem_limit: 64m' });
    expect(mesh.host(1).platform.stacks.compare('shop', 'copy')).toEqual([
      { app: 'db', field: 'app', from: 'test:1' },
      { app: 'web', field: 'env.MODE', from: 'fast', to: 'slow' },
      { app: 'web', field: 'env.TOKEN', from: '(hidden)', to: '(hidden)' },
      { app: 'web', field: 'memory', to: '64m' },
    ]);
  }),
);

it(
  'a deploy is compared with the previous one, without the values of variables and secrets',
  scenario(async (_stack, mesh) => {
    const { platform } = mesh.host(1);
    const up = async (services: string, value: string) => {
      const compose = `services: { ${services} }\nsecrets: { key: { file: key } }`;
      const files = { 'compose.yaml': compose, '.env': `COLOUR=${value}`, key: `key of ${value}` };
      const command = await mesh.settle(platform.stacks.deployCommand('shop', { compose: { files } }, context));
      await mesh.finished(1, await begin(mesh, 1, command));
      return Buffer.from(compose).toString('base64');
    };
    const web = 'web: { image: "test:1", secrets: [key], environment: [COLOUR=$COLOUR]';
    const fromBase64 = await up(`${web} }`, 'crimson');
    const toBase64 = await up(`${web}, mem_limit: 64m }, db: { image: "test:1" }`, 'indigo');
    const hidden = { from: '(hidden)', to: '(hidden)' };
    const { changes, files } = platform.stacks.diffDeploy('shop', 2);
    expect(changes).toEqual([
      { app: 'db', field: 'app', to: 'test:1' },
      { app: 'web', field: 'contents.secrets', ...hidden },
      { app: 'web', field: 'env.COLOUR', ...hidden },
      { app: 'web', field: 'memory', to: '64m' },
      { field: 'secret.key', ...hidden },
      { field: 'variable.COLOUR', ...hidden },
    ]);
    expect(files.toSorted((a, b) => a.path.localeCompare(b.path))).toEqual([
      { path: '.env', change: 'changed' },
      { path: 'compose.yaml', change: 'changed', fromBase64, toBase64 },
      { path: 'key', change: 'changed' },
    ]);
    expect(platform.stacks.diffDeploy('shop', 1).changes).toContainEqual({
      app: 'web',
      field: 'app',
      to: 'test:1',
    });
    expect(() => platform.stacks.diffDeploy('shop', 3)).toThrow('deploy 3 of stack "shop" are not stored');
  }),
);

it(
  'a plan shows a release command, and hides the values of variables',
  scenario(async (stack) => {
    await stack.up({ web: '' });
    const web =
      '{ image: "test:1", environment: ["URL=pg://db/$NAME"], x-shoal: { releaseCommand: [migrate, $NAME] } }';
    const compose = { files: { 'compose.yaml': `services: { web: ${web} }`, '.env': 'NAME=staging' } };
    expect((await stack.plan({}, { compose })).diff).toMatchObject([
      { field: 'env.URL', to: 'pg://db/(hidden)' },
      { field: 'releaseCommand', to: 'migrate (hidden)' },
    ]);
  }),
);
