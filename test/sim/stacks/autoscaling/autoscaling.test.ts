import { describe, expect, it } from 'vitest';
import type { AutoscalePolicy } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  MiB,
  onEngines,
  onMesh,
  scaleOf,
  settledAt,
} from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const web = { stack: 'team', app: 'web', cluster: 'default' };
const KEY = 'apps/team/web';
const byCpu = { max: 10, cpuMilli: 100, scaleDownWindowMs: 30_000 };

const setPolicy = (mesh: MemoryMesh, policy: AutoscalePolicy) => mesh.run(1, { kind: 'autoscale.set', ...web, policy });
const anyHost = (mesh: MemoryMesh) => mesh.running[0] ?? mesh.host(1);
const countOf = (mesh: MemoryMesh, host = anyHost(mesh)) => host.platform.autoscalers()[0]?.replicas;
const eventsOf = (mesh: MemoryMesh, kind: string) =>
  anyHost(mesh)
    .platform.events()
    .flatMap((event) => (event.kind === `autoscale.${kind}` ? event.message : []));

async function statusOf(mesh: MemoryMesh, { platform } = anyHost(mesh)) {
  return (await mesh.settle(platform.withAutoscaleStatus(platform.autoscalers())))[0]?.status;
}

/** Spreads a CPU load evenly over the app's running containers. */
function load(mesh: MemoryMesh, totalMilli: number): void {
  for (const { meter } of mesh.hosts) meter.cpuMilli = () => totalMilli / Math.max(1, onEngines(mesh, 'web').length);
}

/** Deploys the app under a load that exactly fits its replicas, and waits until the autoscaler has measured that. */
async function steady(mesh: MemoryMesh, replicas: number, autoscale: AutoscalePolicy = byCpu): Promise<void> {
  load(mesh, replicas * 100);
  await deployed(mesh, 1, { ...deployOf('web', replicas), autoscale });
  await mesh.advance(20_000);
}

describe('an autoscaled app', () => {
  it('follows its CPU load up within 30 s, and down after the window', async () => {
    await onMesh(three, async (mesh) => {
      await steady(mesh, 2);
      for (const host of mesh.hosts)
        expect(await statusOf(mesh, host)).toMatchObject({ state: 'active', metrics: [{ value: 100 }] });
      load(mesh, 490);
      await mesh.until('a decision', () => countOf(mesh) !== 2, 30_000);
      await settledAt(mesh, 'web', 5);
      await mesh.advance(20_000);
      load(mesh, 50);
      expect(await mesh.until('a scale-down', () => countOf(mesh) !== 5)).toBeGreaterThan(25_000);
      await settledAt(mesh, 'web', 1);
      expect(eventsOf(mesh, 'scaled')[0]).toMatch(
        /^Autoscaled team\/web in default from 2 to \d replicas \(CPU 0\.\d+ per replica, target 0\.1; min 1, max 10\)$/,
      );

      await mesh.run(2, { kind: 'autoscale.delete', ...web });
      load(mesh, 900);
      await mesh.advance(20_000);
      expect(onEngines(mesh, 'web')).toHaveLength(1);
    });
  });

  it('follows the requests to all hosts, and keeps its replicas while a proxy or an agent is down', async () => {
    await onMesh(three, async (mesh) => {
      await steady(mesh, 1, { max: 10, requestsPerSecond: 10, scaleDownWindowMs: 0 });
      expect(await statusOf(mesh)).toMatchObject({ state: 'no-metrics', metrics: [] });
      const { id } = (await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', targetPort: 80 }))
        .body as RouteRecord;
      await mesh.advance(15_000);
      const stopTraffic = mesh.clock.every(1_000, () => {
        for (const { proxy } of mesh.hosts) proxy.serve(id, { requests: 12, errors: 0, latencyMs: 1 });
      });
      await mesh.until('a decision', () => countOf(mesh) !== 1, 30_000);
      await settledAt(mesh, 'web', 4);

      const other = (mesh.stewardOf(KEY) % 3) + 1;
      mesh.host(other).proxy.isDown = true;
      await mesh.advance(10_000);
      stopTraffic();
      await mesh.advance(25_000);
      mesh.kill(other);
      await mesh.advance(30_000);
      expect(countOf(mesh)).toBe(4);
      mesh.host(other).proxy.isDown = false;
      await mesh.restart(other);
      await settledAt(mesh, 'web', 1);
    });
  });

  it('is not scaled down while the usage of a replica is unknown, but is scaled up', async () => {
    await onMesh(three, async (mesh) => {
      await steady(mesh, 3);
      mesh.host(2).meter.isBroken = true;
      load(mesh, 0);
      await mesh.advance(70_000);
      expect(countOf(mesh)).toBe(3);
      expect(eventsOf(mesh, 'no-metrics')).toHaveLength(1);
      load(mesh, 900);
      await mesh.until('a scale-up', () => (countOf(mesh) ?? 0) > 3, 30_000);
    });
  });

  it('waits a whole window on a new steward before it scales down', async () => {
    await onMesh(three, async (mesh) => {
      await steady(mesh, 3);
      load(mesh, 0);
      await mesh.advance(20_000);
      mesh.kill(mesh.stewardOf(KEY));
      expect(await mesh.until('a scale-down', () => countOf(mesh) !== 3, 120_000)).toBeGreaterThan(30_000);
      await settledAt(mesh, 'web', 1, mesh.running);
    });
  });

  it('is not scaled down by the minority of a partition, and keeps a policy that a user changed meanwhile', async () => {
    await onMesh(three, async (mesh) => {
      await steady(mesh, 3);
      const cutOff = mesh.stewardOf(KEY);
      const others = [1, 2, 3].filter((number) => number !== cutOff);
      mesh.partition([cutOff], others);
      load(mesh, 0);
      await mesh.advance(15_000);
      await mesh.run(others[0] ?? 0, { kind: 'autoscale.set', ...web, policy: { ...byCpu, min: 2 } });
      await mesh.advance(75_000);
      expect(countOf(mesh, mesh.host(cutOff))).toBe(3);
      load(mesh, 3_000);
      await mesh.until('the minority to scale up', () => countOf(mesh, mesh.host(cutOff)) !== 3);
      load(mesh, 0);
      mesh.heal();
      await settledAt(mesh, 'web', 2, mesh.hosts, 120_000);
      for (const { platform } of mesh.hosts) expect(platform.autoscalers()).toMatchObject([{ policy: { min: 2 } }]);
    });
  });

  it('gets replicas of the old version while a canary waits, and the rollout still succeeds', async () => {
    await onMesh(three, async (mesh) => {
      await steady(mesh, 3);
      const rollout = await begin(mesh, 1, { ...deployOf('web', 1, { image: 'test:2' }), canary: { count: 1 } });
      load(mesh, 0);
      await mesh.advance(50_000);
      expect(countOf(mesh)).toBe(3);
      load(mesh, 490);
      await settledAt(mesh, 'web', 5);
      expect(onEngines(mesh, 'web').filter((line) => line.endsWith('v2'))).toHaveLength(1);
      await mesh.run(1, { kind: 'app.rollout', ...web, action: 'continue' });
      expect(await mesh.finished(1, rollout)).toMatchObject({ state: 'succeeded', replicas: 5 });
    });
  });

  it('takes the capacity that is left, says so once, and takes more when it is freed', async () => {
    await onMesh({ hosts: 2, memoryBytes: 200 * MiB }, async (mesh) => {
      await deployed(mesh, 1, deployOf('other', 2));
      await steady(mesh, 1);
      load(mesh, 600);
      await settledAt(mesh, 'web', 4);
      await mesh.advance(70_000);
      expect(countOf(mesh)).toBe(4);
      expect(eventsOf(mesh, 'no-capacity')).toEqual([expect.stringContaining('6 replicas are needed, but only 4 fit')]);
      await deployed(mesh, 1, scaleOf('other', 0));
      await settledAt(mesh, 'web', 6);
    });
  });

  it('follows a schedule, and stays at 0 when a user scales it there', async () => {
    await onMesh({ hosts: 1 }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      const cron = `${new Date(mesh.clock.nowMs() + 60_000).getUTCMinutes()} * * * *`;
      await setPolicy(mesh, { max: 8, scaleDownWindowMs: 20_000, schedules: [{ cron, durationMs: 60_000, min: 7 }] });
      await settledAt(mesh, 'web', 7, mesh.hosts, 70_000);
      await settledAt(mesh, 'web', 1, mesh.hosts, 70_000);
      await mesh.advance(1_000);
      expect(eventsOf(mesh, 'scaled')).toEqual([
        `Autoscaled team/web in default from 1 to 7 replicas (schedule "${cron}" is active; min 7, max 8)`,
        'Autoscaled team/web in default from 7 to 1 replica (min 1, max 8)',
      ]);
      await deployed(mesh, 1, scaleOf('web', 0));
      await mesh.advance(30_000);
      expect([countOf(mesh), (await statusOf(mesh))?.state]).toEqual([0, 'paused']);
    });
  });
});
