import { expect, it } from 'vitest';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, MiB, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';

const hostsOf = (mesh: MemoryMesh, ...apps: string[]) =>
  apps
    .flatMap((app) =>
      mesh
        .host(1)
        .platform.containers({ app })
        .map(({ hostName }) => hostName),
    )
    .sort();

async function label(mesh: MemoryMesh, host: number, gpus: string | null) {
  await mesh.run(1, { kind: 'host.set', hostId: mesh.host(host).id, labels: { gpus } });
  await mesh.advance(1_000);
}

async function restart(mesh: MemoryMesh, host: number) {
  await mesh.stopAgent(host);
  await mesh.restart(host);
  await mesh.advance(10_000);
}

/** h2 and h3 have one GPU each. h2 has less free memory, so an app would otherwise avoid it. */
const onGpuHosts = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 3, latencyMs: 2, memoryBytes: 4_096 * MiB, localImages: ['other:1'] }, async (mesh) => {
    for (const host of [2, 3]) {
      mesh.host(host).machine.known.gpus = 1;
      await restart(mesh, host);
    }
    const constraints = [{ label: 'host', op: '==' as const, values: ['h2'] }];
    await deployed(mesh, 1, deployOf('filler', 1, { memoryBytes: 2_048 * MiB, constraints }));
    await play(mesh);
  });

it(
  'places a replica only on a host with enough GPUs, and a label overrides the detection',
  onGpuHosts(async (mesh) => {
    await deployed(mesh, 1, deployOf('train', 4, { gpus: 'all' }));
    expect(hostsOf(mesh, 'train')).toEqual(['h2', 'h2', 'h3', 'h3']);
    await label(mesh, 3, '0');
    const failed = (await mesh.finished(1, await begin(mesh, 1, deployOf('big', 1, { gpus: '2' })))) as AppOperation;
    expect(failed.problem?.detail).toContain('needs 2 GPUs, and the host has 1');
    expect(failed.decisions.at(-1)?.refusals.map(({ rule }) => rule)).toEqual(['gpus', 'gpus', 'gpus']);
    await label(mesh, 1, '2');
    await deployed(mesh, 1, deployOf('big', 1, { gpus: 'device=1' }));
    await deployed(mesh, 1, deployOf('small', 3, { gpus: '1' }));
    expect(hostsOf(mesh, 'big')).toEqual(['h1']);
    expect(hostsOf(mesh, 'small')).not.toContain('h3');
    await expect(label(mesh, 1, 'yes')).rejects.toThrow('Give a whole number');
  }),
);

it(
  'prefers a host whose GPU no replica uses, also after its agent has restarted',
  onGpuHosts(async (mesh) => {
    await deployed(mesh, 1, deployOf('first', 1, { gpus: '1' }));
    await restart(mesh, 3);
    await deployed(mesh, 1, deployOf('second', 1, { gpus: 'all' }));
    expect([hostsOf(mesh, 'first'), hostsOf(mesh, 'second')]).toEqual([['h3'], ['h2']]);
  }),
);

it.each(['gpus: all', 'gpus: all, volumes: [/models]'])('gives the services of one deploy a GPU each: %s', (keys) =>
  onGpuHosts(async (mesh) => {
    await stackOn(mesh).up({ chat: keys, speech: `image: "other:1", ${keys}` });
    await mesh.advance(1_000);
    expect(hostsOf(mesh, 'chat', 'speech')).toEqual(['h2', 'h3']);
  })(),
);

it("believes a worker's GPUs, and counts those of a sidecar", () =>
  onMesh({ hosts: 3, workers: [3], latencyMs: 2 }, async (mesh) => {
    mesh.host(3).machine.known.gpus = 1;
    await restart(mesh, 3);
    const sidecars = [{ name: 'model', image: 'test:1', gpus: 'all' }];
    await deployed(mesh, 1, deployOf('chat', 2, { allowWorkers: true, sidecars }));
    expect(hostsOf(mesh, 'chat')).toEqual(['h3', 'h3']);
  }));
