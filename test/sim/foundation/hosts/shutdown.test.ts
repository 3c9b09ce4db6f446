import { describe, expect, it } from 'vitest';
import { eventRecords } from '../../../../agent/foundation/events/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import { onHost, reached, runOf } from '../../inspection/jobs/job-scenario.ts';
import { data } from '../../storage/volumes/scenario.ts';

const IGNORES_TERM = 'trap "" TERM; sleep 9999';
const slow = { command: ['sh', '-c', IGNORES_TERM], stopGraceMs: 30_000 };

/** Does what the agent and systemd do in a shutdown. The caller advances the time. */
async function shutDown(mesh: MemoryMesh, number: number): Promise<void> {
  const { services, engine } = mesh.host(number);
  await services.shutDown();
  await services.stop();
  mesh.kill(number);
  engine.crash();
}

async function boot(mesh: MemoryMesh, number: number): Promise<void> {
  mesh.host(number).engine.recover();
  await mesh.restart(number);
}

const seenBy = (mesh: MemoryMesh, via: number, number: number) => mesh.host(via).platform.host(mesh.host(number).id);
const eventKinds = (mesh: MemoryMesh, via: number) =>
  mesh
    .host(via)
    .services.catalog.list(eventRecords.prefix())
    .map(({ value }) => value.kind);
const alarms = (mesh: MemoryMesh, via: number) =>
  eventKinds(mesh, via).filter((kind) => /dead|isolated|exited|failed|unplaced/.test(kind));

describe.each(seeds(5))('a clean shutdown, seed %i', (seed) => {
  const hosts = (count: number) => ({ hosts: count, seed, latencyMs: 20 });

  it.each([
    [1, 2],
    [2, 1],
  ])('of h%i leaves routing first, and h%i takes over without a partition', (leaver, survivor) =>
    onMesh(hosts(2), async (mesh) => {
      const [leaving, staying] = [mesh.host(leaver), mesh.host(survivor)];
      await deployed(mesh, 1, deployOf('web', 2));
      await deployed(mesh, 1, deployOf('db', 1, { ...slow, ...onHost(leaver), volumes: [data] }));
      await mesh.advance(1_000);
      const routed = () =>
        staying.dataplane.state?.containers.filter((c) => c.hostId === leaving.id && c.isReady).length;
      expect(routed()).toBe(2);
      const routedAtStop: unknown[] = [];
      const stop = leaving.engine.stop.bind(leaving.engine);
      leaving.engine.stop = (...args) => {
        routedAtStop.push(routed());
        return stop(...args);
      };

      const done = shutDown(mesh, leaver);
      await settledAt(mesh, 'web', 2, [staying], 5_000);
      // The database is still reachable while its client stops.
      expect(routedAtStop).toEqual([1, 0]);
      await deployed(mesh, survivor, deployOf('new', 2));
      expect(onEngines(mesh, 'new', [staying])).toHaveLength(2);
      expect(onEngines(mesh, 'db')).toHaveLength(1);
      expect(seenBy(mesh, survivor, leaver)).toMatchObject({ status: 'alive', isShuttingDown: true });
      await mesh.settle(done);
      await mesh.advance(40_000);
      expect(seenBy(mesh, survivor, leaver)?.status).toBe('left');
      expect(eventKinds(mesh, survivor)).toContain('host.left');
      expect(alarms(mesh, survivor).filter((kind) => !kind.endsWith('unplaced'))).toEqual([]);
      expect(onEngines(mesh, 'db')).toEqual([]);

      await boot(mesh, leaver);
      await settledAt(mesh, 'db', 1, [leaving]);
      await settledAt(mesh, 'web', 2);
      await mesh.until('the host is back', () => seenBy(mesh, survivor, leaver)?.status === 'alive');
      expect(seenBy(mesh, survivor, leaver)?.isShuttingDown).toBeUndefined();
      mesh.kill(leaver);
      await mesh.until('the crash is noticed', () => seenBy(mesh, survivor, leaver)?.status === 'dead');
    }),
  );

  it("follows each app's host loss policy", () =>
    onMesh(hosts(2), async (mesh) => {
      const policies = [
        { replace: 'never', afterMs: 0 },
        { replace: 'majority', afterMs: 0 },
        { replace: 'always', afterMs: 20_000 },
      ] as const;
      for (const onHostLoss of policies) {
        await deployed(mesh, 1, deployOf(onHostLoss.replace, 2));
        await mesh.run(1, { kind: 'app.put', stack: 'team', app: onHostLoss.replace, onHostLoss });
      }
      const counts = () => policies.map(({ replace }) => onEngines(mesh, replace).length);
      await mesh.settle(shutDown(mesh, 2));
      await mesh.advance(10_000);
      expect(counts()).toEqual([1, 2, 1]);
      await mesh.advance(30_000);
      expect(counts()).toEqual([1, 2, 2]);
    }));

  it.each([1, 3])('of all %i hosts stops every container, and the same ones start again', (count) =>
    onMesh(hosts(count), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3, { sidecars: [{ name: 'ship', image: 'test:1', ...slow }] }));
      const { replicas: _, ...everywhere } = deployOf('monitor', 1);
      await deployed(mesh, 1, { ...everywhere, mode: 'global' });
      const running = () =>
        mesh.hosts.flatMap(({ engine }) => engine.containers.flatMap((c) => (c.state === 'running' ? c.name : [])));
      const before = running();
      await mesh.settle(Promise.all(mesh.hosts.map(({ services }) => services.shutDown())));
      expect(running()).toEqual([]);
      await mesh.settle(Promise.all(mesh.hosts.map(({ number }) => shutDown(mesh, number))));
      for (const { number } of mesh.hosts) await boot(mesh, number);
      await mesh.advance(40_000);
      expect(running()).toEqual(before);
      expect(alarms(mesh, 1)).toEqual([]);
    }),
  );

  it.each([false, true])('does not take an exit with 0 for finished work (cut off: %s)', (isCutOff) =>
    onMesh(hosts(3), async (mesh) => {
      const steward = mesh.stewardOf('apps/team/job');
      const { number, engine } = mesh.host((steward % 3) + 1);
      await deployed(
        mesh,
        1,
        deployOf('web', 1, { ...slow, ...onHost(number), restartRules: { onlyOnFailure: true } }),
      );
      await mesh.run(1, runOf(IGNORES_TERM, onHost(number)));
      await reached(mesh, steward, 'running');
      if (isCutOff)
        mesh.partition(
          [number],
          [1, 2, 3].filter((other) => other !== number),
        );
      const done = shutDown(mesh, number);
      await mesh.until('the stop signals', () => engine.calls.get('stop') === 2);
      for (const { engineId } of engine.containers) engine.exit(engineId, 0);
      await mesh.settle(done);
      mesh.heal();
      await boot(mesh, number);
      const { attempts } = await reached(mesh, steward, 'failed');
      expect(attempts).toMatchObject([{ exitCode: 0, detail: 'was stopped because its host shut down' }]);
      await settledAt(mesh, 'web', 1);
      expect(onEngines(mesh, 'job')).toEqual([]);
    }),
  );

  it.each([0, 200, 1_500])("of the app's steward, %i ms into a rollout, does not fail it", (delayMs) =>
    onMesh(hosts(3), async (mesh) => {
      const steward = mesh.stewardOf('apps/team/web');
      const other = (steward % 3) + 1;
      await deployed(mesh, other, deployOf('web', 6));
      const operationId = await begin(mesh, other, deployOf('web', 6, { image: 'test:2' }));
      await mesh.advance(delayMs);
      await mesh.settle(shutDown(mesh, steward));
      expect(await mesh.finished(other, operationId, 180_000)).toMatchObject({ state: 'succeeded' });
      await settledAt(mesh, 'web', 6);
    }),
  );

  it('ends although Docker hangs', () =>
    onMesh(hosts(2), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      mesh.host(2).engine.freeze();
      void shutDown(mesh, 2);
      await mesh.until('the host has shut down', () => seenBy(mesh, 1, 2)?.status === 'left', 110_000);
      await settledAt(mesh, 'web', 2, [mesh.host(1)]);
    }));
});
