import { describe, expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh, scaleOf, settledAt } from '../../framework/agent-scenario.ts';
import { deployDb, failover, hasStandby, INTERVAL_MS, volumeOn } from '../../storage/standbys/scenario.ts';
import { onData } from '../../storage/volumes/scenario.ts';

const hosts = { hosts: 3, latencyMs: 20 };
const othersOf = (number: number) => [1, 2, 3].filter((other) => other !== number);
const viaOther = (number: number) => (number % 3) + 1;
const stewardOfApp = (mesh: MemoryMesh, app: string) => mesh.stewardOf(appRecords.key('team', app));
const statesOf = (mesh: MemoryMesh, id: string) => mesh.running.map(({ platform }) => platform.operation(id)?.state);
/** A replica needs this long to count as healthy, so that its operation is still running when a host is cut off. */
const slow = { rollout: { minHealthyMs: 8_000 } };

/** Lists the containers that the engines of some hosts run. */
const containersOn = (mesh: MemoryMesh, numbers: readonly number[]) =>
  numbers.flatMap((number) =>
    mesh.host(number).engine.containers.flatMap((c) => (c.state === 'running' ? c.name : [])),
  );

describe('after a partition', () => {
  it('every operation ends, and one that was superseded stays so, whichever host was cut off', () =>
    onMesh(hosts, async (mesh) => {
      const apps = ['a', 'b', 'c', 'd'];
      for (const app of apps) await deployed(mesh, 1, deployOf(app, 1));
      const superseded: string[] = [];
      for (const cut of [1, 2, 3]) {
        const via = viaOther(cut);
        const first = await mesh.settle(Promise.all(apps.map((app) => mesh.begin(via, scaleOf(app, 3)))));
        mesh.partition([cut], othersOf(cut));
        await mesh.settle(Promise.all(apps.map((app) => mesh.begin(via, scaleOf(app, 1)))));
        const ids = first.flatMap(({ operationId }) => operationId ?? []);
        superseded.push(...ids.filter((id) => mesh.host(via).platform.operation(id)?.state === 'superseded'));
        await mesh.advance(10_000);
        mesh.heal();
        await mesh.advance(4_000);
        const isIdle = () => mesh.hosts.every(({ services }) => services.catalog.runningOperations().length === 0);
        await mesh.until('the end of all operations', isIdle);
      }
      expect(superseded.length).toBeGreaterThan(0);
      for (const id of superseded) expect(statesOf(mesh, id)).toEqual(['superseded', 'superseded', 'superseded']);
      for (const app of apps) await settledAt(mesh, app, 1);
    }));

  it.each(['larger', 'smaller'])('no steward stops the replicas that the %s side has added', (side) =>
    onMesh(hosts, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      // Both sides may have this replica, and either copy may go.
      const first = `web-${mesh.host(1).platform.containers()[0]?.replica}`;
      const steward = stewardOfApp(mesh, 'web');
      const cut = side === 'larger' ? steward : viaOther(steward);
      const scaled = side === 'larger' ? othersOf(cut) : [cut];
      mesh.partition([cut], othersOf(cut));
      await mesh.advance(side === 'larger' ? 10_000 : 50_000);
      await deployed(mesh, scaled[0] ?? 0, scaleOf('web', 5));
      const added = containersOn(mesh, scaled).filter((name) => !name.includes(first));
      expect(added).toHaveLength(4);
      mesh.heal();
      await mesh.advance(15_000);
      expect(containersOn(mesh, scaled)).toEqual(expect.arrayContaining(added));
      await settledAt(mesh, 'web', 5);
    }),
  );

  it('a steward that has missed a failover does not stop the new writer', () =>
    onMesh(hosts, async (mesh) => {
      const cut = stewardOfApp(mesh, 'db');
      const cordon = async (cordoned: boolean) => {
        for (const number of othersOf(cut))
          await mesh.run(cut, { kind: 'host.set', hostId: mesh.host(number).id, cordoned });
        await mesh.advance(500);
      };
      await cordon(true);
      await deployed(mesh, cut, deployDb);
      await cordon(false);
      await mesh.run(cut, { kind: 'volume.update', ...onData, standbyIntervalMs: INTERVAL_MS });
      await hasStandby(mesh, mesh.host(cut));
      const { hostName } = volumeOn(mesh.host(cut)).standby ?? {};
      const standby = mesh.hosts.find(({ name }) => name === hostName) ?? expect.unreachable();
      mesh.partition([cut], othersOf(cut));
      await mesh.advance(40_000);
      await deployed(mesh, standby.number, failover);
      await settledAt(mesh, 'db', 1, [standby]);
      const writer = containersOn(mesh, [standby.number]);
      mesh.heal();
      await mesh.advance(15_000);
      expect(containersOn(mesh, [1, 2, 3])).toEqual(writer);
    }));

  it('a rollout that one side has finished is not reverted by the other', () =>
    onMesh(hosts, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      const cut = stewardOfApp(mesh, 'web');
      const id = await begin(mesh, cut, { ...deployOf('web', 1, { image: 'test:2' }), ...slow });
      await mesh.advance(1_000);
      mesh.partition([cut], othersOf(cut));
      expect(await mesh.finished(viaOther(cut), id)).toMatchObject({ state: 'succeeded' });
      await mesh.cancel(cut, id);
      expect(await mesh.finished(cut, id, 120_000)).toMatchObject({ state: 'cancelled' });
      mesh.heal();
      await mesh.advance(20_000);
      expect(statesOf(mesh, id)).toEqual(['succeeded', 'succeeded', 'succeeded']);
      expect(onEngines(mesh, 'web')).toEqual([expect.stringMatching(/ v2$/)]);
    }));

  it('a cancellation takes effect even if the other side has written more progress', () =>
    onMesh(hosts, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 2));
      const id = await begin(mesh, 1, { ...deployOf('web', 2, { image: 'test:2' }), canary: { count: 1 } });
      await mesh.advance(3_000);
      const cut = viaOther(stewardOfApp(mesh, 'web'));
      mesh.partition([cut], othersOf(cut));
      await mesh.cancel(cut, id).catch(() => mesh.cancel(cut, id));
      const { catalog } = mesh.host(viaOther(cut)).services;
      const key = operationRecords.key(id as OperationId);
      for (let count = 0; count < 30; count++)
        await mesh.settle(catalog.commit(catalog.draft([{ key, value: catalog.get(key)?.value }])));
      mesh.heal();
      expect(await mesh.finished(viaOther(cut), id)).toMatchObject({ state: 'cancelled' });
    }));
});

it('one of two hosts stays ready and goes on with its long work while the other restarts', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const { services, platform } = mesh.host(1);
    const signals: AbortSignal[] = [];
    services.controllers.define({
      name: 'long-work',
      requires: ['synced'],
      reconcile: (_key, signal) => new Promise<void>(() => signals.push(signal)),
    });
    mesh.kill(2);
    await mesh.advance(40_000);
    await deployed(mesh, 1, deployOf('web', 1));
    await mesh.restart(2);
    const scaling = mesh.begin(1, scaleOf('web', 2));
    for (let leftMs = 3_000; leftMs > 0; leftMs -= 50) {
      expect(platform.readiness()).toEqual({ ready: true });
      await mesh.advance(50);
    }
    expect(await mesh.finished(1, (await scaling).operationId ?? '')).toMatchObject({ state: 'succeeded' });
    expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
  }));
