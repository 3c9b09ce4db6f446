import { expect, it, vi } from 'vitest';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { begin, deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

it('only a container that could forge packets waits for the port filter, and all ports are bound in the end', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { engine, dataplane } = mesh.host(1);
    const atStart: (typeof dataplane.ports)[] = [];
    const start = engine.start.bind(engine);
    vi.spyOn(engine, 'start').mockImplementation((...args) => {
      atStart.push(dataplane.ports);
      return start(...args);
    });
    await deployed(mesh, 1, deployOf('web', 1, { sysctls: ['net.core.somaxconn=1024'] }));
    await deployed(mesh, 1, deployOf('vpn', 1, { capAdd: ['NET_ADMIN'] }));
    const [web, vpn] = ['web', 'vpn'].map(
      (name) => dataplane.state?.containers.find(({ app }) => app === name)?.address,
    );
    expect(atStart).toMatchObject([{ starting: [] }, { bound: [web], starting: [vpn] }]);
    await mesh.until('both ports', () => dataplane.ports.bound.length === 2);
    expect(dataplane.ports.starting).toEqual([]);
  });
});

it('a container that the engine cannot describe stays guarded, and does not hold up the others', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { engine, dataplane } = mesh.host(1);
    const endpointOf = engine.endpointOf.bind(engine);
    const stuck = vi
      .spyOn(engine, 'endpointOf')
      .mockImplementation((name) => (name.includes('stuck') ? Promise.reject(new Error('timeout')) : endpointOf(name)));
    for (const app of ['stuck', 'vpn']) await deployed(mesh, 1, deployOf(app, 1, { capAdd: ['NET_RAW'] }));
    await mesh.until('the other port', () => dataplane.ports.bound.length === 1);
    expect(dataplane.ports.starting).toHaveLength(1);
    stuck.mockRestore();
    await mesh.until('both ports', () => dataplane.ports.bound.length === 2);
  });
});

it.for([
  ['web', 'vpn'],
  ['vpn', 'web'],
])('the filter for a slow start never blocks an ordinary container: %s, then %s', async (apps) => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { engine, dataplane } = mesh.host(1);
    const start = engine.start.bind(engine);
    const starts = vi.spyOn(engine, 'start').mockImplementation(async (...args) => {
      // The process runs before Docker reports its link.
      await pause(mesh.clock, 10_000, new AbortController().signal);
      return start(...args);
    });
    for (const app of apps) {
      await begin(mesh, 1, deployOf(app, 1, app === 'vpn' ? { capAdd: ['NET_ADMIN'] } : {}));
      await mesh.until('the first start', () => starts.mock.calls.length > 0);
    }
    await mesh.until('the second start', () => starts.mock.calls.length > 1);
    const [first, second] = apps.map((name) => dataplane.state?.containers.find(({ app }) => app === name)?.address);
    expect(dataplane.ports).toEqual({ bound: [first], starting: apps[1] === 'vpn' ? [second] : [] });
    await mesh.until('both ports', () => dataplane.ports.bound.length === 2);
  });
});
