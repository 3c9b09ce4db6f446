import { describe, expect, it } from 'vitest';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployOf, MiB, onEngines, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import { pulling, push, testImage } from '../../images/registry/image-scenario.ts';
import { cutPower, routedBy, withStandby } from '../../storage/standbys/scenario.ts';

/** Most hosts are in one zone, so that the others look like stragglers. */
const distant = { hosts: 5, zones: ['a', 'a', 'a', 'b', 'c'], latencyMs: 1, zoneLatencyMs: 100 };
/** After this long, each call to another zone needs a new connection. */
const IDLE_MS = 11_000;

/** Collects every status other than `alive` that a host gives to one that runs. */
function watchMisjudgements(mesh: MemoryMesh): Set<string> {
  const found = new Set<string>();
  mesh.clock.every(100, () => {
    for (const { name, platform } of mesh.running)
      for (const { id, name: other, status } of platform.hosts())
        if (status !== 'alive' && mesh.running.some((host) => host.id === id))
          found.add(`${name} sees ${other} as ${status}`);
  });
  return found;
}

describe.each(seeds(1))('with 100 ms between zones, seed %i', (seed) => {
  it('deploys, rolls out, pushes and pulls without a false failure', () =>
    onMesh({ ...distant, seed }, async (mesh) => {
      const misjudged = watchMisjudgements(mesh);
      for (const [app, image] of [
        ['web', 'test:1'],
        ['api', 'test:1'],
        ['web', 'test:2'],
      ] as const) {
        await mesh.advance(IDLE_MS);
        const { state, decisions } = (await mesh.finished(
          4,
          await begin(mesh, 4, deployOf(app, 3, { image })),
        )) as AppOperation;
        expect(state).toBe('succeeded');
        for (const { offers, placed, wanted } of decisions) expect([offers.length, placed.length]).toEqual([5, wanted]);
        await settledAt(mesh, app, 3);
        expect(onEngines(mesh, app).join()).toMatch(/h4.*h5|h5.*h4/);
      }
      const containers = () => mesh.hosts.flatMap(({ engine }) => engine.containers.map(({ engineId }) => engineId));
      await mesh.advance(IDLE_MS);
      const before = containers();
      const { hosts } = await mesh.settle(mesh.host(5).platform.ingress.status());
      expect(hosts.map(({ state }) => state)).toEqual(Array(5).fill('idle'));
      await push(mesh, 5, testImage('thing', 3 * MiB), 'team/thing', '1');
      await mesh.advance(IDLE_MS);
      await mesh.settle(Promise.all(mesh.hosts.map((host) => pulling(host, 'team/thing', '1'))));
      expect(containers()).toEqual(before);
      expect([...misjudged]).toEqual([]);
    }));

  it('keeps the lease of a writer, and fails over only after a power cut', () =>
    onMesh({ ...distant, hosts: 3, zones: ['a', 'b', 'c'], seed }, async (mesh) => {
      const misjudged = watchMisjudgements(mesh);
      // Hosts that start together may miss each other until their first connections are up.
      const startedAt = new Date(mesh.clock.nowMs()).toISOString();
      const { source, standby, third } = await withStandby(mesh, true);
      await mesh.advance(35_000);
      expect(
        source.platform.events().filter(({ kind, at }) => at >= startedAt && /fenced|failed|isolated/.test(kind)),
      ).toEqual([]);
      cutPower(mesh, source);
      await mesh.until('traffic follows', () => routedBy(third).join() === standby.id, 45_000);
      expect([...misjudged]).toEqual([]);
    }));
});
