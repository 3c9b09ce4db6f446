import { expect } from 'vitest';
import type { AdoptionRequest } from '../../../../protocol/schemas/fleet/adoption.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { oldVolumeOf, runOldContainer } from '../../../framework/old-project.ts';
import { begin, deployed } from '../../framework/agent-scenario.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';

// Loading a library takes real time, during which the virtual clock would run on.
await import('../../../../agent/fleet/adoption/plan-adoption.ts');

export const three = { hosts: 3, latencyMs: 2 };
export const CRASHES = 'command: [sh, -c, "exit 1"]';

export type OldProject = Awaited<ReturnType<typeof runOldProject>>;

/** Runs a project with one volume outside Shoal, and from then on counts the containers that write to that volume at once. */
export async function runOldProject(mesh: MemoryMesh, host: MemoryHost, stack = 'shop') {
  const { engine } = host;
  const container = await mesh.settle(runOldContainer(engine, stack));
  const dockerVolume = oldVolumeOf(stack);
  engine.volumes.get(dockerVolume)?.files.set('row', 'saved');
  const writers = () =>
    engine.containers.flatMap(({ state, volumes, name }) =>
      state === 'running' && volumes?.['/data'] === dockerVolume ? name : [],
    );
  let writersMax = 0;
  mesh.clock.every(20, () => {
    writersMax = Math.max(writersMax, writers().length);
  });
  await mesh.advance(1_000);
  const requestOf = (keys = '', change: Partial<AdoptionRequest> = {}): AdoptionRequest => ({
    hostId: host.id,
    project: stack,
    containers: [container],
    sharedNetworks: [],
    compose: {
      files: {
        'compose.yaml': `{ volumes: { data: {} }, services: { db: { image: "test:1", restart: always, volumes: ["data:/data"], ${keys} } } }`,
      },
    },
    mounts: [{ app: 'db', replica: 0, target: '/data', dockerVolume }],
    images: [],
    healthyDeadlineMs: 20_000,
    ...change,
  });
  const commandOf = async (...args: Parameters<typeof requestOf>) => {
    const { command } = await mesh.settle(mesh.host(1).platform.adoptions.prepare(stack, requestOf(...args), context));
    return mesh.settle(command());
  };
  const waitFor = async (what: string, isExpected: (name: string) => boolean) => {
    await mesh.until(what, () => writers().length === 1 && writers().every(isExpected), 120_000);
    expect(writersMax).toBe(1);
    expect(engine.volumes.get(dockerVolume)?.files.get('row')).toBe('saved');
  };
  const adoption = () => mesh.running[0]?.platform.adoptions.list().find((each) => each.stack === stack);
  return {
    stack,
    host,
    container,
    writers,
    adoption,
    commandOf,
    begin: async (...args: Parameters<typeof requestOf>) => begin(mesh, 1, await commandOf(...args)),
    adopt: async (...args: Parameters<typeof requestOf>) => deployed(mesh, 1, await commandOf(...args)),
    /** Checks that the stack runs on the data, and that there were never two writers. */
    expectAdopted: () => waitFor('the stack runs', (name) => name !== container.name),
    /** Checks the same of the old container, and that Shoal has forgotten the data. */
    async expectGivenBack() {
      await waitFor('the old container runs', (name) => name === container.name);
      await mesh.until('the end of the adoption', () => adoption() === undefined);
      expect(mesh.running[0]?.platform.volumes.list(stack)).toEqual([]);
    },
  };
}

/** Cuts the power of a host, and boots it again. Docker starts its containers before the agent runs. */
export async function reboot(mesh: MemoryMesh, host: MemoryHost, downMs = 2_000): Promise<void> {
  mesh.kill(host.number);
  host.engine.crash();
  await mesh.advance(downMs);
  host.engine.recover();
  await mesh.restart(host.number);
}
