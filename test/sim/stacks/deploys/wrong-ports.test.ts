import { expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin } from '../../framework/agent-scenario.ts';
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
