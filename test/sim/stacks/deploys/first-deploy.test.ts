import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { composeOf, startStackCli } from '../../../framework/stack-cli.ts';
import { begin, deployOf } from '../../framework/agent-scenario.ts';
import { listFor } from '../../health/problems/list-problems.ts';
import { routed, scenario, stackOn } from './stack-scenario.ts';

const exitsAfter = (seconds: number) =>
  `restart: always, command: [sh, -c, "echo no database; sleep ${seconds}; exit 1"]`;
const listen = (mesh: MemoryMesh, ports: number[], loopbackPorts: number[] = []) => {
  mesh.prober.listening = { ports, loopbackPorts };
};
const operationOf = (mesh: MemoryMesh, id: string) => mesh.host(1).platform.operation(id);
const webStepOf = (mesh: MemoryMesh, id: string) =>
  operationOf(mesh, id)?.steps.find(({ name }) => name === 'deploy web');

describe('a stack whose first deploy has failed', async () => {
  const { cli, fails, envOf } = await startStackCli();
  const files = composeOf(
    'restart: always, environment: { A: "%{A:-default}" }, command: [sh, -c, "sleep %{SECONDS:-0}; exit 1"]',
  );

  it('has its variables, routes and history in the next try', async () => {
    await fails('up kept --route web=kept.test:80', { files, env: { A: 'given' } });
    expect(await cli('stack ls')).toMatch(/kept +stopped +failed/);
    await cli('up kept', { files: composeOf('environment: { A: "%{A:-default}" }') });
    expect(envOf('kept')).toEqual({ A: 'given' });
    expect(await cli('route ls kept/web')).toContain('kept.test');
    expect(await cli('stack history kept')).toContain('failed');
  });

  it('is deployed again when a variable is set', async () => {
    await fails('up unset', { files, env: { A: 'given' } });
    await cli('stack env set unset SECONDS=9999');
    expect(envOf('unset')).toEqual({ A: 'given' });
  });

  it('has the logs of the apps that it no longer has', async () => {
    await fails('up logged', { files: composeOf(exitsAfter(0)) });
    expect(await cli('logs logged')).toContain('shoal logs logged --history');
    expect(await cli('logs logged --previous')).toContain('no database');
  });

  it('says why it serves no route, and why nothing can be started', async () => {
    await fails('up idle --route web=idle.test:80', { files });
    for (const line of ['route ls idle', 'route ls idle/web'])
      expect(await cli(line)).toMatch(/no routes are served.*idle.*next deploy/s);
    expect(await fails('start idle')).toMatch(/has no apps, because .* shoal stack deploy idle/s);
  });

  it('can be removed', async () => {
    await fails('up gone', { files, env: { A: 'given' } });
    await cli('stack rm gone --yes');
    expect(await fails('stack env ls gone')).toContain('does not exist');
  });
});

it(
  'does not undo a first deploy that has worked on the other side of a partition',
  scenario(async (stack, mesh) => {
    mesh.partition([1], [2]);
    await mesh.advance(90_000);
    await stack.up({ web: '' });
    await expect(stackOn(mesh, 'shop', 2).up({ other: exitsAfter(0) })).rejects.toThrow('failed');
    mesh.heal();
    await mesh.advance(60_000);
    for (const { platform } of mesh.hosts)
      expect(platform.stacks.get('shop')?.item).toMatchObject({
        status: 'deployed',
        apps: [{ name: 'web', isFromSource: true }],
      });
  }),
);

describe('a new app that exits', () => {
  it(
    'shows its output at the first exit, and fails at the third while it waits for its port',
    scenario(async (stack, mesh) => {
      listen(mesh, []);
      const id = await begin(mesh, 1, await stack.commandOf({ web: `${exitsAfter(20)}, ${routed()}` }));
      await mesh.until('the output', () => webStepOf(mesh, id)?.detail?.includes('no database') === true, 30_000);
      const { problem } = await mesh.finished(1, id, 50_000);
      expect(problem?.detail).toMatch(/3 times in a row.*no database/s);
      expect((await listFor(mesh)).filter(({ kind }) => kind === 'deploy.failed')).toHaveLength(1);
    }),
  );

  it(
    'shows its output while a database starts, and gets three more exits after that',
    scenario(async (stack, mesh) => {
      listen(mesh, []);
      const id = await begin(mesh, 1, await stack.commandOf({ web: exitsAfter(0), db: 'ports: ["5432:5432"]' }));
      await mesh.advance(120_000);
      expect(webStepOf(mesh, id)).toMatchObject({ state: 'waiting', detail: expect.stringContaining('no database') });
      listen(mesh, [5_432]);
      expect(await mesh.finished(1, id, 15_000)).toMatchObject({ state: 'failed' });
      expect(webStepOf(mesh, id)?.attempt).toBe(2);
    }),
  );

  it(
    'fails together with another one that exits',
    scenario(async (stack, mesh) => {
      const id = await begin(mesh, 1, await stack.commandOf({ web: exitsAfter(0), worker: exitsAfter(0) }));
      expect(await mesh.finished(1, id, 15_000)).toMatchObject({ state: 'failed' });
    }),
  );
});

describe('a new app whose route has a closed port', () => {
  it(
    'fails after a minute on other ports, and keeps its container for the corrected route',
    scenario(async (stack, mesh) => {
      listen(mesh, [3_000]);
      const id = await begin(mesh, 1, await stack.commandOf({ web: routed() }));
      await mesh.advance(55_000);
      expect(operationOf(mesh, id)?.state).toBe('running');
      const { problem } = await mesh.finished(1, id, 20_000);
      expect(problem?.detail).toContain('Change the port of the route to 3000');
      await stack.up({ web: routed('', 'a.test:3000') });
    }),
  );

  it(
    'fails after a minute without a Compose file too',
    scenario(async (_stack, mesh) => {
      listen(mesh, [3_000]);
      const id = await begin(mesh, 1, { ...deployOf('web', 1), awaitedPorts: [80] });
      expect((await mesh.finished(1, id, 75_000)).problem?.detail).toContain('Change the port of the route to 3000');
    }),
  );

  it.each([
    ['listens on no port', [], [], {}],
    ['listens only on loopback', [], [3_000], {}],
    ['has its port on loopback', [9_000], [80], {}],
    ['was given a longer deadline', [22], [], { healthyDeadlineMs: 600_000 }],
  ])('keeps its whole deadline if it %s', (_, ports, loopbackPorts, options) =>
    scenario(async (stack, mesh) => {
      listen(mesh, ports, loopbackPorts);
      const id = await begin(mesh, 1, await stack.commandOf({ web: routed() }, options));
      await mesh.advance(280_000);
      listen(mesh, [80]);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    })(),
  );
});
