import { expect, it, vi } from 'vitest';
import { CommandRunner } from '../../../../agent/foundation/catalog/command-runner.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed } from '../../framework/agent-scenario.ts';
import { composeWith, onShop } from './git-scenario.ts';
import { named, type Services, scenario, type TestStack } from './stack-scenario.ts';

const web = { stack: 'shop', app: 'web', cluster: 'default' };
const putRoute = (host: string): Command => ({
  kind: 'route.put',
  stack: 'shop',
  app: 'web',
  ...named,
  host,
  options: { timeoutMs: 7_000 },
});
const setVariable: Command = { kind: 'app.deploy', ...web, spec: { image: 'test:1', env: { B: '1' } } };
const scale = (replicas: number): Command => ({ kind: 'app.scale', ...web, replicas });
const autoscale: Command = { kind: 'autoscale.set', ...web, policy: { min: 3, max: 4 } };
const replicasOf = (mesh: MemoryMesh) => mesh.host(1).platform.app('shop', 'web')?.item.deployments[0]?.replicas;

/** Returns a service whose variable and first route change with `number`. */
const source = (number: number, keys = '', releaseCommand = ''): Services => ({
  web: `environment: [A=${number}], x-shoal: { ${releaseCommand && `releaseCommand: "${releaseCommand}",`}
    routes: [{ route: "a.test:80", idleTimeout: ${number}m }, "b.test:80"] }, ${keys}`,
});

async function startReleaseCommand(stack: TestStack, mesh: MemoryMesh, services: Services): Promise<string> {
  const id = await begin(mesh, 1, await stack.commandOf(services));
  await mesh.until('the release command runs', () =>
    mesh.hosts.every(({ platform }) => platform.runs({ stack: 'shop' }).some(({ state }) => state === 'running')),
  );
  return id;
}

it(
  'a running deploy refuses the edits that it could overwrite, and keeps the others',
  scenario(async (stack, mesh) => {
    await stack.up(source(1));
    const route = stack.routes().find(({ host }) => host === 'a.test')?.id ?? '';
    const id = await startReleaseCommand(stack, mesh, source(2, '', 'sleep 60'));
    const refused: Command[] = [
      setVariable,
      putRoute('a.test'),
      { kind: 'route.delete', stack: 'shop', app: 'web', route },
      { kind: 'app.rollback', ...web },
      { kind: 'app.undeploy', ...web },
      { kind: 'app.delete', stack: 'shop', app: 'web' },
    ];
    for (const command of refused)
      await expect.soft(mesh.run(2, command), command.kind).rejects.toThrow(`shoal op cancel ${id}`);
    await deployed(mesh, 1, scale(3));
    await deployed(mesh, 1, { kind: 'app.restart', ...web });
    for (const host of ['b.test', 'c.test']) await mesh.run(1, putRoute(host));
    expect(mesh.host(1).platform.operation(id)?.state).toBe('running');
    expect(await mesh.finished(1, id, 240_000)).toMatchObject({ state: 'succeeded' });
    expect([replicasOf(mesh), stack.overrides()]).toEqual([3, ['replicas', 'routes.b.test.timeout', 'routes.c.test']]);
    await deployed(mesh, 1, setVariable);
  }),
);

it(
  'a deploy that sets the replica count refuses scaling until it is cancelled',
  scenario(async (stack, mesh) => {
    await stack.up(source(1));
    const operationId = await startReleaseCommand(stack, mesh, source(1, 'deploy: { replicas: 2 }', 'sleep 60'));
    for (const command of [scale(3), autoscale])
      await expect(mesh.run(1, command)).rejects.toMatchObject({ code: 'in-progress' });
    await mesh.cancel(1, operationId);
    await mesh.finished(1, operationId);
    await deployed(mesh, 1, scale(3));
  }),
);

it(
  'the undo of a failed deploy keeps a replica count that was set meanwhile',
  scenario(async (stack, mesh) => {
    await stack.up(source(1));
    const job =
      'image: "other:1", depends_on: [web], x-shoal: { releaseCommand: "sleep 600", releaseCommandTimeout: 1m }';
    const id = await startReleaseCommand(stack, mesh, { ...source(2), job });
    expect(mesh.host(1).platform.versions('shop', 'web')).toHaveLength(2);
    await expect(mesh.run(1, setVariable)).rejects.toMatchObject({ code: 'in-progress' });
    await deployed(mesh, 1, scale(3));
    expect(await mesh.finished(1, id, 240_000)).toMatchObject({ state: 'failed' });
    expect([replicasOf(mesh), stack.overrides()]).toEqual([3, ['replicas']]);
  }),
);

it(
  'the autoscaler changes the replica count during a deploy, and after its plan',
  scenario(async (stack, mesh) => {
    await stack.up(source(1));
    const id = await startReleaseCommand(stack, mesh, source(2, '', 'sleep 60'));
    await mesh.run(1, autoscale);
    expect(await mesh.finished(1, id, 240_000)).toMatchObject({ state: 'succeeded' });
    expect([replicasOf(mesh), stack.overrides()]).toEqual([3, ['autoscale']]);
    const command = await stack.commandOf(source(3), { reset: {} });
    await deployed(mesh, 1, scale(4));
    await deployed(mesh, 1, command);
  }),
);

it(
  'a deploy is refused after an edit since its plan',
  scenario(async (stack, mesh) => {
    await stack.up(source(1));
    for (const edit of [setVariable, putRoute('a.test'), scale(3)]) {
      const command = await stack.commandOf(source(2, 'deploy: { replicas: 2 }'));
      const { operationId } = await mesh.run(1, edit);
      if (operationId) await mesh.finished(1, operationId);
      await expect(mesh.run(1, command), edit.kind).rejects.toThrow('shop/web was changed after');
    }
    await stack.up(source(2));
    expect(stack.overrides()).toEqual(expect.arrayContaining(['env.B', 'replicas']));
  }),
);

it('a push is planned again after an edit since its plan', () =>
  onShop(async (shop) => {
    await shop.connect();
    const original = CommandRunner.prototype.run;
    const spy = vi.spyOn(CommandRunner.prototype, 'run');
    spy.mockImplementation(async function (this: CommandRunner, command, context) {
      const run = original.bind(this);
      if (command.kind !== 'stack.deploy') return run(command, context);
      spy.mockRestore();
      const spec = { image: '', ...shop.spec('web'), env: { B: '1' } };
      await run({ kind: 'app.deploy', ...web, spec }, context);
      return run(command, context);
    });
    expect(await shop.push(composeWith({ web: { environment: ['A=1'] } }))).toMatchObject({ state: 'succeeded' });
    expect(shop.spec('web')?.env).toEqual({ A: '1', B: '1' });
  }));
