import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, MiB, onEngines, onMesh, planOf } from '../../framework/agent-scenario.ts';
import { job, onHost, reached, runOf, runsOn, starts } from './job-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const containers = (mesh: MemoryMesh) => mesh.hosts.flatMap(({ engine }) => engine.containers);

describe('a run', () => {
  it('streams the output of every attempt, and ends with the last exit code', async () => {
    await onMesh(three, async (mesh) => {
      await mesh.run(1, runOf('echo trying; exit 3', { retries: 2, ...onHost(2) }));
      const run = await reached(mesh, 1, 'pending');
      const read = async () => {
        const log = mesh.host(1).platform.runLogs(run, { follow: true }, new AbortController().signal);
        return (await Array.fromAsync(log)).flat().map((entry) => (entry.type === 'line' ? entry.text : entry.detail));
      };
      expect(await mesh.settle(read())).toEqual(['trying', 'trying', 'trying']);
      expect(runsOn(mesh, 1)).toMatchObject([{ state: 'failed', exitCode: 3, attempts: { length: 3 } }]);
      await mesh.advance(10_000);
      expect(starts(mesh)).toBe(3);
      expect(await mesh.settle(read())).toHaveLength(3);
    });
  });

  it('is stopped by its timeout or by a user, and is retried only after the timeout', async () => {
    await onMesh(three, async (mesh) => {
      await mesh.run(1, runOf('sleep 600', { timeoutMs: 2_000, retries: 1, stopGraceMs: 500 }));
      expect(await reached(mesh, 1)).toMatchObject({ state: 'timed-out', attempts: { length: 2 } });
      await mesh.run(1, runOf('sleep 600', { retries: 1, stopGraceMs: 500 }));
      const { id } = await reached(mesh, 1, 'running');
      await mesh.run(1, { kind: 'job.stop', ...job, run: id });
      expect(await reached(mesh, 1)).toMatchObject({ state: 'cancelled', attempts: { length: 1 } });
      expect(onEngines(mesh, 'job')).toEqual([]);
    });
  });

  it('never starts if it is cancelled while its image is pulled, and fails at once if no host fits', async () => {
    await onMesh({ ...three, registry: ['slow:1'] }, async (mesh) => {
      const operationId = await begin(mesh, 1, runOf('exit 0', { image: 'slow:1' }));
      await mesh.advance(100);
      await mesh.run(1, { kind: 'job.stop', ...job, run: runsOn(mesh, 1)[0]?.id ?? '' });
      expect(await mesh.finished(1, operationId, 5_000)).toMatchObject({ state: 'cancelled' });
      const large = await begin(mesh, 1, runOf('exit 0', { memoryBytes: 4_096 * MiB }));
      expect(await mesh.finished(1, large, 2_000)).toMatchObject({ problem: { code: 'unplaceable' } });
      expect(runsOn(mesh, 1).map(({ state }) => state)).toEqual(['cancelled', 'failed']);
      expect(starts(mesh)).toBe(0);
    });
  });

  it('frees its memory, returns to its volumes, and leaves the history with its container', async () => {
    await onMesh(three, async (mesh) => {
      const spec = { memoryBytes: 900 * MiB, volumes: [{ name: 'data', target: '/data' }] };
      for (let count = 0; count < 3; count++) {
        await mesh.run(1, runOf('exit 0', spec));
        expect(await reached(mesh, 1)).toMatchObject({ state: 'succeeded' });
      }
      expect(new Set(runsOn(mesh, 1).map(({ attempts }) => attempts[0]?.hostId)).size).toBe(1);
      await mesh.run(1, { kind: 'app.put', ...job, history: 1 });
      await mesh.until('old runs to go', () => containers(mesh).length === 1, 150_000);
      expect(runsOn(mesh, 1)).toHaveLength(1);
      await deployed(mesh, 1, { kind: 'app.delete', ...job });
      expect([runsOn(mesh, 1), containers(mesh)]).toEqual([[], []]);
    });
  });

  it('may finish on a draining host, and is not started again elsewhere', async () => {
    await onMesh(three, async (mesh) => {
      await mesh.run(1, runOf('sleep 5; exit 0'));
      const { attempts } = await reached(mesh, 1, 'running');
      const host = mesh.hosts.find(({ id }) => id === attempts[0]?.hostId)?.number ?? 0;
      expect(await mesh.finished(1, await drain(mesh, 1, host))).toMatchObject({ state: 'succeeded' });
      await mesh.advance(10_000);
      expect([runsOn(mesh, 1)[0]?.state, starts(mesh)]).toEqual(['succeeded', 1]);
    });
  });
});

it('a deploy with the restart policy never starts one run per version, and returns once it has started', async () => {
  await onMesh(three, async (mesh) => {
    const deploy = deployOf('job', 1, { restart: 'never', command: ['sh', '-c', 'sleep 3; exit 0'] });
    expect(await planOf(mesh, 1, deploy)).toMatchObject({ fits: true, auctions: [{ placed: { length: 1 } }] });
    await deployed(mesh, 1, deploy);
    expect(runsOn(mesh, 1)).toMatchObject([{ state: 'running' }]);
    await reached(mesh, 1, 'succeeded');
    await deployed(mesh, 1, deploy);
    await mesh.advance(2_000);
    expect(starts(mesh)).toBe(1);
  });
});

it('a service comes back after its engine stops it with exit code 0', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1, { restart: 'on-failure' }));
    const { engine } = mesh.host(1);
    mesh.kill(1);
    engine.exit(engine.containers[0]?.engineId ?? '', 0);
    await mesh.restart(1);
    await mesh.until('the service', () => onEngines(mesh, 'web').length === 1, 5_000);
  });
});
