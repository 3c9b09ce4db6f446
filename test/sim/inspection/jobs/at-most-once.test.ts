import { describe, expect, it } from 'vitest';
import { awardCodec, releaseCodec } from '../../../../agent/workloads/placement/auction-codec.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { onHost, powerOff, reached, roles, runOf, runsOn, starts } from './job-scenario.ts';

/** With this latency, each message between the request and the award takes one step of its own. */
const LATENCY_MS = 20;
const three = { hosts: 3, latencyMs: LATENCY_MS };

/** From the request, through the auction, the record of the attempt, the award and the start, to the record of the result. */
const stepsMs = [...Array.from({ length: 10 }, (_, step) => 10 + step * LATENCY_MS), 300, 500, 1_320, 1_360, 1_400];

describe('a job runs at most once', () => {
  it('whenever its steward is killed', async () => {
    for (const atMs of stepsMs) {
      await onMesh(three, async (mesh) => {
        const { steward, worker, other } = roles(mesh);
        const request = mesh.begin(other, runOf('sleep 1; exit 0', onHost(worker)));
        await mesh.advance(atMs);
        mesh.kill(steward);
        await mesh.settle(request);
        await reached(mesh, other);
        await mesh.restart(steward);
        await mesh.advance(12_000);
        const runs = runsOn(mesh, steward);
        expect(runs, `killed after ${atMs} ms`).toMatchObject([{ attempts: { length: 1 } }]);
        expect([runs[0]?.state, starts(mesh)], `killed after ${atMs} ms`).toEqual(['succeeded', 1]);
      });
    }
  });

  it.for([
    ['is still running', 'succeeded', 1],
    ['has restarted', 'unknown', 0],
    ['has already answered another steward', 'unknown', 0],
  ] as const)('if its steward dies before the award, and the host %s, it ends as %s', async ([host, state, count]) => {
    await onMesh(three, async (mesh) => {
      const { steward, worker, other } = roles(mesh);
      const transport = mesh.host(steward).agent?.transport ?? expect.unreachable();
      const call = transport.call.bind(transport);
      const awarding = Promise.withResolvers<unknown>();
      transport.call = (to, method, body, options) => {
        if (method !== 'host.award') return call(to, method, body, options);
        const revoke = () => call(to, 'host.revoke', releaseCodec.encode(awardCodec.decode(body)), options);
        awarding.resolve(host === 'has already answered another steward' && revoke());
        return new Promise(() => {});
      };
      await mesh.run(other, runOf('sleep 1; exit 0', onHost(worker)));
      await mesh.settle(awarding.promise);
      mesh.kill(steward);
      if (host === 'has restarted') {
        mesh.kill(worker);
        await mesh.restart(worker);
      }
      expect([(await reached(mesh, other)).state, starts(mesh)]).toEqual([state, count]);
    });
  });

  it.for([50, 90, 130, 170])('if its steward is cut off after %i ms', async (atMs) => {
    await onMesh(three, async (mesh) => {
      const { steward, worker, other } = roles(mesh);
      const request = mesh.begin(other, runOf('sleep 1; exit 0'));
      await mesh.advance(atMs);
      mesh.partition([steward], [worker, other]);
      await mesh.settle(request);
      await mesh.advance(50_000);
      mesh.heal();
      await mesh.advance(20_000);
      expect(starts(mesh)).toBeLessThanOrEqual(1);
      expect(runsOn(mesh, other)).toMatchObject([{ state: starts(mesh) === 0 ? 'unknown' : 'succeeded' }]);
    });
  });

  const disruptions: Record<string, (mesh: MemoryMesh, worker: number) => Promise<unknown>> = {
    'its host is lost': async (mesh, worker) => powerOff(mesh, worker),
    'its container is pruned': (mesh, worker) => {
      const { engine } = mesh.host(worker);
      return mesh.settle(engine.remove(engine.containers[0]?.engineId ?? '', new AbortController().signal));
    },
    'every host reboots': async (mesh) => {
      for (const { number } of mesh.hosts) powerOff(mesh, number);
      for (const { engine } of mesh.hosts) engine.recover();
      for (const { number } of mesh.hosts) await mesh.restart(number);
    },
  };
  it.for(Object.entries(disruptions))('and keeps its result if %s afterwards', async ([, disrupt]) => {
    await onMesh(three, async (mesh) => {
      const { worker, other } = roles(mesh);
      await mesh.run(other, runOf('exit 0', { retries: 3, ...onHost(worker) }));
      const run = await reached(mesh, other, 'succeeded');
      await disrupt(mesh, worker);
      await mesh.advance(30_000);
      expect([runsOn(mesh, other), starts(mesh)]).toEqual([[run], 1]);
    });
  });

  it.for(Object.entries(disruptions))('and does not succeed if %s meanwhile', async ([, disrupt]) => {
    await onMesh(three, async (mesh) => {
      const { worker, other } = roles(mesh);
      await mesh.run(other, runOf('sleep 600', onHost(worker)));
      await reached(mesh, other, 'running');
      await disrupt(mesh, worker);
      expect((await reached(mesh, other)).state).toMatch(/^(unknown|failed)$/);
      await mesh.advance(15_000);
      expect(starts(mesh)).toBe(1);
    });
  });
});

describe('a run whose host is lost', () => {
  it('is unknown, and gets its real result when the host returns', async () => {
    await onMesh(three, async (mesh) => {
      const { worker, other } = roles(mesh);
      await mesh.run(other, runOf('sleep 5; exit 7', onHost(worker)));
      await reached(mesh, other, 'running');
      mesh.kill(worker);
      expect(await reached(mesh, other)).toMatchObject({ state: 'unknown', detail: expect.stringContaining('lost') });
      await mesh.restart(worker);
      expect(await reached(mesh, other, 'failed')).toMatchObject({ exitCode: 7 });
      expect(starts(mesh)).toBe(1);
    });
  });

  it('is retried on another host if it has retries, and the first container is stopped when its host returns', async () => {
    await onMesh(three, async (mesh) => {
      await mesh.run(1, runOf('sleep 600', { retries: 1, stopGraceMs: 500 }));
      const { attempts } = await reached(mesh, 1, 'running');
      const lost = mesh.hosts.find(({ id }) => id === attempts[0]?.hostId)?.number ?? 0;
      mesh.kill(lost);
      await mesh.until('the retry', () => starts(mesh) === 2);
      await mesh.advance(1_000);
      await mesh.restart(lost);
      await mesh.until('one container', () => onEngines(mesh, 'job').length === 1);
      expect(runsOn(mesh, (lost % 3) + 1)).toMatchObject([
        { state: 'running', attempts: [{ outcome: 'unknown' }, {}] },
      ]);
      expect(onEngines(mesh, 'job', [mesh.host(lost)])).toEqual([]);
    });
  });
});

it('ends the operations of all waiting runs of a job that another job of its name replaces after a partition', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1));
    mesh.partition([1, 2], [3]);
    await mesh.advance(40_000);
    // These runs never start.
    mesh.host(3).engine.create = () => new Promise(() => {});
    const ids = [await begin(mesh, 3, runOf('exit 0')), await begin(mesh, 3, runOf('exit 1'))];
    await mesh.advance(1_000);
    await deployed(mesh, 1, runOf('exit 2'));
    mesh.heal();
    await mesh.advance(10_000);
    for (const id of ids)
      expect(await mesh.finished(3, id, 150_000)).toMatchObject({
        state: 'superseded',
        problem: { code: 'superseded' },
      });
  }));
