import { describe, expect, it } from 'vitest';
import type { ContainerId } from '../../../../protocol/ids.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const checked = { health: { http: { port: 8_080, path: '/ok' }, intervalMs: 500, retries: 2 } };
const all = (mesh: MemoryMesh, app: string) => mesh.host(1).platform.containers({ app });
const areReady = (mesh: MemoryMesh, app: string) => () => all(mesh, app).every(({ ready }) => ready);

describe('a health check run by the agent', () => {
  it('lets a deploy succeed if it passes, and fails the deploy if it never does', async () => {
    await onMesh(three, async (mesh) => {
      mesh.prober.set(8_080, true);
      await deployed(mesh, 1, deployOf('good', 3, checked));
      expect(all(mesh, 'good').every(({ health }) => health === 'healthy')).toBe(true);

      const bad = { health: { tcp: { port: 9_090 }, intervalMs: 500, retries: 2 } };
      const operation = await mesh.finished(
        1,
        await begin(mesh, 1, { ...deployOf('bad', 2, bad), rollout: { healthyDeadlineMs: 5_000 } }),
      );
      expect(operation).toMatchObject({ state: 'failed', problem: { code: 'container-unhealthy' } });
      expect(operation.problem?.detail).toMatch(/ECONNREFUSED .*:9090/);
      await mesh.advance(5_000);
      expect(onEngines(mesh, 'bad')).toEqual([]);
    });
  });

  it('shows the health deadline as the end of the wait', async () => {
    await onMesh(three, async (mesh) => {
      const id = await begin(mesh, 1, { ...deployOf('web', 1, checked), rollout: { healthyDeadlineMs: 50_000 } });
      await mesh.advance(35_000);
      const until = mesh.host(1).platform.operation(id)?.waiting?.until ?? '';
      expect((Date.parse(until) - mesh.clock.nowMs()) / 10_000).toBeCloseTo(1.5, 0);
    });
  });

  it('gives new containers until the deadline of their deploy, also when they replace others later', async () => {
    await onMesh(three, async (mesh) => {
      const slowly = async () => {
        await mesh.advance(20_000);
        mesh.prober.set(8_080, true);
        await mesh.until('ready', areReady(mesh, 'web'));
        expect(all(mesh, 'web')).toMatchObject([{ restarts: 0 }]);
        mesh.prober.set(8_080, false);
        const containerId = all(mesh, 'web')[0]?.id as ContainerId;
        await mesh.run(1, { kind: 'container.power', stack: 'team', app: 'web', containerId, action: 'remove' });
      };
      await begin(mesh, 1, { ...deployOf('web', 1, checked), rollout: { healthyDeadlineMs: 30_000 } });
      await slowly();
      await slowly();
      await mesh.advance(25_000);
      const [waiting] = all(mesh, 'web');
      expect(waiting?.reason?.detail).toMatch(/last check: .*ECONNREFUSED/);
      await mesh.until('replaced', () => all(mesh, 'web').every(({ id }) => id !== waiting?.id), 10_000);
    });
  });

  it('restarts unhealthy containers and recreates those that keep failing, with backoff', async () => {
    for (const seed of seeds(2)) {
      await onMesh({ ...three, seed }, async (mesh) => {
        mesh.prober.set(8_080, true);
        await deployed(mesh, 1, deployOf('web', 2, checked));
        const ids = new Set(all(mesh, 'web').map(({ id }) => id));
        mesh.prober.set(8_080, false);
        await mesh.until('restarted', () => all(mesh, 'web').some(({ restarts }) => restarts > 0), 20_000);
        await mesh.until('recreated', () => all(mesh, 'web').some(({ id }) => !ids.has(id)), 120_000);
        const before = mesh.hosts.reduce((sum, { engine }) => sum + (engine.calls.get('create') ?? 0), 0);
        await mesh.advance(10 * 60_000);
        const made = mesh.hosts.reduce((sum, { engine }) => sum + (engine.calls.get('create') ?? 0), 0) - before;
        expect(made, `seed ${seed}`).toBeLessThan(60);
        mesh.prober.set(8_080, true);
        await settledAt(mesh, 'web', 2, mesh.hosts, 180_000);
        await mesh.until('ready', areReady(mesh, 'web'));
      });
    }
  });

  it.each([0, 70_000])('continues if the agent restarts after %i ms, and containers stay ready', async (afterMs) => {
    await onMesh(three, async (mesh) => {
      mesh.prober.set(8_080, true);
      await deployed(mesh, 1, deployOf('web', 3, checked));
      await mesh.advance(afterMs);
      mesh.kill(2);
      await mesh.restart(2);
      expect(
        mesh
          .host(2)
          .platform.containers({ host: mesh.host(2).id })
          .every(({ ready }) => ready),
      ).toBe(true);
      const looks = mesh.prober.probes;
      await mesh.advance(5_000);
      expect(mesh.prober.probes).toBeGreaterThan(looks + 20);
      expect(all(mesh, 'web').every(({ health }) => health === 'healthy')).toBe(true);
    });
  });

  it('ends with its container', async () => {
    await onMesh(three, async (mesh) => {
      mesh.prober.set(8_080, true);
      await deployed(mesh, 1, deployOf('web', 3, checked));
      await mesh.run(1, { kind: 'app.delete', stack: 'team', app: 'web' });
      await mesh.until('gone', () => onEngines(mesh, 'web').length === 0);
      const looks = mesh.prober.probes;
      await mesh.advance(20_000);
      expect(mesh.prober.probes).toBe(looks);
    });
  });
});

describe("an image's own health check", () => {
  it('is waited for', async () => {
    await onMesh({ ...three, registry: ['test-checked'] }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2, { image: 'test-checked' }));
      expect(all(mesh, 'web').every(({ health }) => health === 'healthy')).toBe(true);
    });
  });

  it('is skipped if the version disables it', async () => {
    await onMesh({ ...three, registry: ['test-checked'] }, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2, { image: 'test-checked', health: { none: true } }));
      expect(all(mesh, 'web').every(({ health }) => health === 'none')).toBe(true);
    });
  });
});
