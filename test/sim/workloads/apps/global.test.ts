import { describe, expect, it } from 'vitest';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  MiB,
  onEngines,
  onMesh,
  planOf,
  scaleOf,
} from '../../framework/agent-scenario.ts';
import { watching } from '../../framework/watch-app.ts';

const three = { hosts: 3, latencyMs: 2, registry: ['slow:1'] };
const only = (label: string, value: string) => ({ constraints: [{ label, op: '==' as const, values: [value] }] });
const v2 = { image: 'test:2' };

function globalOf(change: Partial<VersionSpec> = {}): CommandOf<'app.deploy'> {
  const { replicas: _none, ...command } = deployOf('agent', 1, change);
  return { ...command, mode: 'global' };
}

/** Lists the running containers, such as `h1 v1, h2 v1`. */
const running = (mesh: MemoryMesh): string =>
  onEngines(mesh, 'agent')
    .map((line) => line.split('@')[1])
    .sort()
    .join(', ');
const runsOn = (mesh: MemoryMesh, expected: string) => mesh.until(expected, () => running(mesh) === expected);
const deploymentOf = (mesh: MemoryMesh, via = 1) => mesh.host(via).platform.app('team', 'agent')?.item.deployments[0];

async function setHost(mesh: MemoryMesh, number: number, change: Omit<CommandOf<'host.set'>, 'kind' | 'hostId'>) {
  await mesh.run(1, { kind: 'host.set', hostId: mesh.host(number).id, ...change });
  await mesh.advance(500);
}

describe('a global app', () => {
  it('follows labels, keeps replica numbers, and cannot be scaled or change its mode', async () => {
    await onMesh(three, async (mesh) => {
      const command = globalOf({
        ...only('role', 'edge'),
        volumes: [{ name: 'data', target: '/data', sharing: 'per-replica' as const }],
      });
      const { problem } = await mesh.finished(1, await begin(mesh, 1, command));
      expect(problem?.detail).toMatch(/No host can run this global app.*h1: .*role/s);

      await setHost(mesh, 3, { labels: { role: 'edge' } });
      await deployed(mesh, 1, command);
      await setHost(mesh, 1, { labels: { role: 'edge' } });
      await runsOn(mesh, 'h1 v1, h3 v1');
      const before = onEngines(mesh, 'agent');
      for (const number of [1, 3]) await setHost(mesh, number, { labels: { role: null } });
      await runsOn(mesh, '');
      for (const number of [1, 3]) await setHost(mesh, number, { labels: { role: 'edge' } });
      await runsOn(mesh, 'h1 v1, h3 v1');
      expect(onEngines(mesh, 'agent')).toEqual(before);

      await expect(mesh.run(1, scaleOf('agent', 5))).rejects.toThrow(/is global/);
      await expect(mesh.run(1, { ...command, replicas: 2 })).rejects.toThrow(/is global/);
      await expect(mesh.run(1, { ...command, mode: 'replicated' })).rejects.toThrow(/cannot be changed/);
      await deployed(mesh, 1, { kind: 'app.undeploy', stack: 'team', app: 'agent', cluster: 'default' });
      expect(running(mesh)).toBe('');
    });
  });

  it('rolls host by host, rolls back a bad version, and leaves a cordoned host for later', async () => {
    await onMesh({ ...three, hosts: 4 }, async (mesh) => {
      const ports = [{ container: 80, host: 8_080 }];
      await deployed(mesh, 1, globalOf({ ports }));
      await setHost(mesh, 1, { cordoned: true });
      const upgrade = async (change: Partial<VersionSpec>) => {
        const id = await begin(mesh, 2, globalOf({ ports, ...change }));
        const isOver = () => mesh.host(2).platform.operation(id)?.state !== 'running';
        expect(await watching(mesh, 'agent', 'the end', isOver)).toEqual({ minReady: 3, maxContainers: 4 });
        return mesh.finished(2, id);
      };
      expect(await upgrade(v2)).toMatchObject({ state: 'succeeded', skipped: [{ hostName: 'h1', rule: 'cordoned' }] });
      expect(await upgrade({ command: ['sh', '-c', 'exit 1'] })).toMatchObject({ state: 'failed' });
      expect(running(mesh)).toBe('h1 v1, h2 v2, h3 v2, h4 v2');
      await setHost(mesh, 1, { cordoned: false });
      await runsOn(mesh, 'h1 v2, h2 v2, h3 v2, h4 v2');
    });
  });

  it('holds at a canary host, and can start new containers beside the old ones', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, globalOf());
      const id = await begin(mesh, 1, { ...globalOf(v2), canary: { count: 1 }, rollout: { maxSurge: 1 } });
      await runsOn(mesh, 'h1 v2, h2 v1, h3 v1');
      await mesh.run(1, { kind: 'app.rollout', stack: 'team', app: 'agent', cluster: 'default', action: 'continue' });
      const isDone = () => mesh.host(1).platform.operation(id)?.state === 'succeeded';
      expect(await watching(mesh, 'agent', 'the end', isDone)).toEqual({ minReady: 3, maxContainers: 4 });
      await deployed(mesh, 1, { ...globalOf({ env: { A: '1' } }), rollout: { strategy: 'blue-green' } });
      await runsOn(mesh, 'h1 v3, h2 v3, h3 v3');
    });
  });

  it('goes on without a full host, which keeps its container and catches up later', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('big', 1, { ...only('host', 'h1'), memoryBytes: 900 * MiB }));
      await deployed(mesh, 1, globalOf());
      const larger = globalOf({ memoryBytes: 200 * MiB });
      const refusals = [{ hostName: 'h1', rule: 'insufficient-memory' }];
      expect(await planOf(mesh, 2, larger)).toMatchObject({
        fits: true,
        replicas: 3,
        auctions: [{ placed: [{ hostName: 'h2' }, { hostName: 'h3' }], refusals }],
      });
      await deployed(mesh, 1, larger);
      expect(running(mesh)).toBe('h1 v1, h2 v2, h3 v2');
      expect(deploymentOf(mesh)).toMatchObject({ replicas: 2, skipped: refusals });
      await deployed(mesh, 1, scaleOf('big', 0));
      await runsOn(mesh, 'h1 v2, h2 v2, h3 v2');

      const before = mesh.host(1).engine.containers.map(({ engineId }) => engineId);
      const tooLarge = await mesh.finished(1, await begin(mesh, 1, globalOf({ memoryBytes: 2_000 * MiB })));
      expect(tooLarge).toMatchObject({ state: 'failed', problem: { code: 'unplaceable' } });
      expect(mesh.host(1).engine.containers.map(({ engineId }) => engineId)).toEqual(before);
    });
  });

  it('goes on without a host whose pull fails', async () => {
    await onMesh(three, async (mesh) => {
      const { engine } = mesh.host(2);
      const pull = engine.pull.bind(engine);
      engine.pull = () => Promise.reject(new ShoalError('disk-full', verbatim('no space left on device')));
      const operation = await mesh.finished(1, await begin(mesh, 1, globalOf({ image: 'slow:1' })));
      const detail = expect.stringContaining('no space left on device');
      expect(operation).toMatchObject({ state: 'succeeded', skipped: [{ hostName: 'h2', detail }] });
      engine.pull = pull;
      await runsOn(mesh, 'h1 v1, h2 v1, h3 v1');
    });
  });

  it('finishes a rollout whose steward is lost, and upgrades that host when it returns', async () => {
    await onMesh({ ...three, hosts: 4 }, async (mesh) => {
      await deployed(mesh, 1, globalOf());
      const steward = mesh.stewardOf(appRecords.key('team', 'agent'));
      const via = (steward % 4) + 1;
      const id = await begin(mesh, via, globalOf(v2));
      mesh.kill(steward);
      expect(await mesh.finished(via, id)).toMatchObject({ state: 'succeeded', replicas: 3 });
      await mesh.restart(steward);
      await runsOn(mesh, 'h1 v2, h2 v2, h3 v2, h4 v2');
    });
  });

  it('stops last in a drain, returns after an uncordon, and is never rebalanced', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, globalOf({ memoryBytes: 300 * MiB }));
      await deployed(mesh, 1, deployOf('web', 3));
      const id = await drain(mesh, 1, 3);
      await mesh.until('the global replica stops', () => !running(mesh).includes('h3'));
      expect(onEngines(mesh, 'web', [mesh.host(3)])).toEqual([]);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded', unmoved: [] });
      await mesh.until('two replicas', () => deploymentOf(mesh)?.skipped === undefined);
      expect(deploymentOf(mesh)?.replicas).toBe(2);
      await setHost(mesh, 3, { cordoned: false });
      expect(mesh.host(1).platform.rebalancePlan(10)).not.toContainEqual(expect.objectContaining({ app: 'agent' }));
      await runsOn(mesh, 'h1 v1, h2 v1, h3 v1');
    });
  });
});
