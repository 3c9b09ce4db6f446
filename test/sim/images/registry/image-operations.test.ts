import { expect, it } from 'vitest';
import type { SequentialOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { push, testImage } from './image-scenario.ts';

const image = testImage('one', 1_000);
const reference = `127.0.0.1:5000/team/app@${image.digest}`;
const hostsOf = (mesh: MemoryMesh) => mesh.hosts.map(({ id }) => id);
const preheatOf = (mesh: MemoryMesh) =>
  ({
    kind: 'image.preheat',
    repository: 'team/app',
    digest: image.digest,
    image: 'team/app:1',
    hosts: hostsOf(mesh),
  }) as const;
const commands = {
  preheat: preheatOf,
  verify: (mesh: MemoryMesh) => ({ kind: 'image.verify', hosts: hostsOf(mesh) }) as const,
  collect: (mesh: MemoryMesh) => ({ kind: 'image.gc', hosts: hostsOf(mesh) }) as const,
};

const withImage = (play: (mesh: MemoryMesh) => Promise<void>) =>
  onMesh({ hosts: 3, registry: [reference] }, async (mesh) => {
    await push(mesh, 1, image, 'team/app', '1');
    await play(mesh);
  });

/** Starts a preheat through a host, and returns while all hosts pull. */
async function pulling(mesh: MemoryMesh, via: number): Promise<string> {
  const id = await begin(mesh, via, preheatOf(mesh));
  await mesh.until('the pulls', () => mesh.hosts.every(({ engine }) => engine.calls.has('pull')));
  return id;
}

for (const kind of ['preheat', 'verify', 'collect'] as const)
  atEveryStep(kind, {
    run: (play) =>
      withImage((mesh) =>
        play(mesh, async () => ({
          start: (via) => begin(mesh, via, commands[kind](mesh)),
          check(operation) {
            const { state, steps } = operation as SequentialOperation;
            expect(state).not.toBe('failed');
            expect(steps).toHaveLength(3);
            if (state === 'succeeded') expect(steps.map((step) => step.state)).toEqual(['done', 'done', 'done']);
          },
        })),
      ),
  });

it('a preheat waits for an agent that restarts within a minute', () =>
  withImage(async (mesh) => {
    const steward = mesh.stewardOf('settings/images');
    const id = await pulling(mesh, steward);
    const other = (steward % 3) + 1;
    await mesh.stopAgent(other);
    await mesh.advance(40_000);
    await mesh.restart(other);
    expect(await mesh.finished(steward, id)).toMatchObject({
      state: 'succeeded',
      steps: mesh.hosts.map(({ name }) => ({ name: `pull-image ${name}`, hostName: name, bytes: expect.any(Number) })),
    });
  }));

it('a preheat names the hosts that were lost, even if they are the majority', () =>
  withImage(async (mesh) => {
    const id = await pulling(mesh, 1);
    mesh.kill(2);
    mesh.kill(3);
    const { problem, done } = await mesh.finished(1, id, 120_000);
    expect([problem?.code, done]).toEqual(['host-unreachable', 1]);
    expect(problem?.detail).toMatch(/^2 of 3 hosts failed.\nh2: .*\nh3: /);
  }));
