import { expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployOf } from '../../framework/agent-scenario.ts';
import { listFor } from '../../health/problems/list-problems.ts';
import { routed, scenario, type TestStack } from './stack-scenario.ts';

const GUESSES = /healthy-deadline|Still starting|Deploy again to wait/;

/** Starts a deploy of an app that listens on port 80. */
async function start(stack: TestStack, mesh: MemoryMesh, web: string) {
  mesh.prober.listening = { ports: [80], loopbackPorts: [] };
  return begin(mesh, 1, await stack.commandOf({ web }, { healthyDeadlineMs: 20_000 }));
}

async function expectAdvice(mesh: MemoryMesh, error: string | undefined, advice: string): Promise<void> {
  expect(error).toContain('The container listens on port 80');
  expect(error).toContain(advice);
  expect(error).not.toMatch(GUESSES);
  const failed = (await listFor(mesh)).find(({ kind }) => kind === 'deploy.failed');
  expect(failed?.advice?.detail).toContain(advice);
}

it.each(['first', 'later'])('advises the same step as its problem when a %s deploy has a wrong route port', (which) =>
  scenario(async (stack, mesh) => {
    if (which === 'later') await stack.up({ web: routed() });
    const id = await start(stack, mesh, `environment: [A=1], ${routed('', 'a.test:8080')}`);
    const { problem } = await mesh.finished(1, id, 240_000);
    await expectAdvice(mesh, problem?.detail, 'Change the port of the route');
  })(),
);

/** Deploys an app whose check has this command, and fails with this output. Returns the error. */
async function failCheck(stack: TestStack, mesh: MemoryMesh, test: string, output: string) {
  const id = await start(stack, mesh, `healthcheck: { test: "${test}", interval: 1h }`);
  await mesh.advance(5_000);
  for (const { engine } of mesh.hosts)
    for (const { engineId } of engine.containers)
      engine.change(engineId, 'exec_die', { failedCheck: { exitCode: 1, output } });
  return (await mesh.finished(1, id, 240_000)).problem?.detail;
}

const refused = "wget: can't connect to remote host (127.0.0.1): Connection refused";

it.each([
  ['wget -qO- http://127.0.0.1:81/', refused],
  ['nc -z localhost 81', ''],
  ['/check.sh', refused],
])('advises correcting the check `%s`, which uses a wrong port', (test, output) =>
  scenario(async (stack, mesh) => {
    await expectAdvice(mesh, await failCheck(stack, mesh, test, output), 'Change the port of the health check to 80');
  })(),
);

it.each([
  ['wget -qO- http://localhost/', refused],
  ['/check.sh', 'db:5432: Connection refused'],
])('does not blame the port of the check `%s` for: %s', (test, output) =>
  scenario(async (stack, mesh) => {
    expect(await failCheck(stack, mesh, test, output)).toMatch(/healthy-deadline.*Still starting/s);
  })(),
);

it(
  'advises correcting a check that the agent runs',
  scenario(async (_stack, mesh) => {
    mesh.prober.listening = { ports: [80], loopbackPorts: [] };
    const deploy = { ...deployOf('web', 1, { health: { tcp: { port: 81 } } }), rollout: { healthyDeadlineMs: 20_000 } };
    const { problem } = await mesh.finished(1, await begin(mesh, 1, deploy), 600_000);
    await expectAdvice(mesh, problem?.detail, 'Change the port of the health check to 80');
  }),
);
