import { expect, it, onTestFinished, vi } from 'vitest';
import { LocalCatalog } from '../../../../agent/foundation/catalog/local-catalog.ts';
import { eventRecords } from '../../../../agent/foundation/events/records.ts';
import { begin, deployed, deployOf, MiB, onMesh, scaleOf } from '../../framework/agent-scenario.ts';
import { FuzzedMesh } from '../access/fuzzed-mesh.ts';

it('survives an exception in each controller in turn, and reports it after a minute', async () => {
  const fuzzed = new FuzzedMesh();
  onTestFinished(() => fuzzed.stop());
  await fuzzed.reset();
  const { mesh } = fuzzed;
  const { platform, services } = mesh.host(1);
  const all = services.controllers.queues();
  expect(all.length).toBeGreaterThan(30);
  for (const queue of all) {
    const { definition } = queue;
    const broken = vi.spyOn(definition, 'reconcile').mockRejectedValue(new TypeError('injected'));
    queue.wake('any/key', 0);
    await mesh.advance(61_000);
    expect(await platform.checkControllers()).toContainEqual(expect.objectContaining({ controller: definition.name }));
    broken.mockRestore();
    const real = definition.reconcile.bind(definition);
    definition.reconcile = (key, signal) => (key === 'any/key' ? undefined : real(key, signal));
    queue.wake('any/key', 0);
    await mesh.until(`${definition.name} recovers`, () => queue.failures.list().length === 0, 600_000);
  }
  await deployed(mesh, 1, deployOf('web', 1));
});

it('fails only one app, and shows that on every host', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    for (const { definition } of mesh.hosts.flatMap(({ services }) => services.controllers.queues())) {
      const real = definition.reconcile.bind(definition);
      if (definition.name === 'apps')
        definition.reconcile = (key, signal) => (key.endsWith('/bad') ? JSON.parse('') : real(key, signal));
    }
    await begin(mesh, 1, deployOf('bad', 1));
    await deployed(mesh, 1, deployOf('good', 1));
    await mesh.advance(65_000);
    await deployed(mesh, 1, scaleOf('good', 2));
    for (const { platform, services } of mesh.hosts) {
      expect(await mesh.settle(platform.checkControllers())).toMatchObject([
        { detail: expect.stringContaining('team/bad') },
      ]);
      const events = services.catalog.list(eventRecords.prefix());
      expect(events.filter(({ value }) => value.kind === 'controller.failed')).toHaveLength(1);
    }
  }));

it('does the same idle work with 10 apps and with many', () =>
  onMesh({ hosts: 2, memoryBytes: 65_536 * MiB }, async (mesh) => {
    const runs = () =>
      mesh.hosts.flatMap(({ services }) => services.controllers.queues()).reduce((sum, each) => sum + each.runs, 0);
    async function idleWorkWith(count: number) {
      for (let app = mesh.host(1).platform.apps().length; app < count; app++)
        await begin(mesh, 1, deployOf(`app${app}`, app < 100 ? 1 : 0));
      await mesh.advance(30_000);
      // After a restart, the next resync is nine minutes away.
      for (const { number } of mesh.hosts) await mesh.stopAgent(number).then(() => mesh.restart(number));
      await mesh.advance(180_000);
      const [reads, before] = [vi.spyOn(LocalCatalog.prototype, 'get'), runs()];
      await mesh.clock.advance(240_000);
      // Every gossip frame is checked against the members, and the number of probes varies.
      const work = {
        reads: reads.mock.calls.filter(([key]) => !/^(members|evictions)\//.test(key)).length,
        runs: runs() - before,
      };
      reads.mockRestore();
      return work;
    }
    const [few, many] = [await idleWorkWith(10), await idleWorkWith(200)];
    expect(many.runs).toBeLessThan(few.runs * 1.1);
    expect(many.reads).toBeLessThan(few.reads * 1.1);
  }));
