import { expect, it, vi } from 'vitest';
import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const add = async (mesh: MemoryMesh, text: string) =>
  (await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest(text) })).body as RouteRecord;

it('an assigned port is open while the proxy has it, also through a restart of the agent', async () => {
  await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    const openPorts = async () => {
      await mesh.advance(15_000);
      return mesh.hosts.map(({ dataplane }) => dataplane.state?.openPorts);
    };
    const { proxy } = mesh.host(2);
    await deployed(mesh, 1, deployOf('web', 1));
    await add(mesh, 'shop.test:80');
    expect(await openPorts()).toEqual([undefined, undefined]);

    proxy.isDown = true;
    const { id, assignedPort: port = 0 } = await add(mesh, '80');
    expect(await openPorts()).toEqual([[port], undefined]);
    proxy.takenPorts.add(port);
    proxy.isDown = false;
    expect(await openPorts()).toEqual([[port], undefined]);
    proxy.takenPorts.clear();
    expect(await openPorts()).toEqual([[port], [port]]);

    proxy.isDown = true;
    mesh.kill(2);
    await mesh.restart(2);
    expect(await openPorts()).toEqual([[port], [port]]);
    await mesh.run(1, { kind: 'route.delete', stack: 'team', app: 'web', route: id });
    expect(await openPorts()).toEqual([undefined, undefined]);
  });
});

it('the network check names the ports that another host cannot reach, and says when it could not try', async () => {
  await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    const checks = async () =>
      (await mesh.settle(mesh.host(1).platform.checkNetwork())).filter(({ kind }) => kind === 'route');
    await deployed(mesh, 1, deployOf('web', 1));
    expect(await checks()).toEqual([]);
    for (const text of ['shop.test:80', 'tcp/5432:80', 'tcp/5433:81', 'udp/5353']) await add(mesh, text);
    await mesh.advance(1_000);
    mesh.prober.listening = { ports: [80], loopbackPorts: [] };
    vi.spyOn(mesh.prober, 'accepts').mockImplementation(async (_address, port) => port !== 443);
    expect(await checks()).toMatchObject([
      { ok: true, detail: expect.stringMatching(/^h2 reaches the routes of h1 .* ports 80\D+5432$/) },
      { ok: false, detail: expect.stringMatching(/^h2 cannot reach .* port 443\. .*ufw allow 443\/tcp/) },
    ]);

    mesh.partition([1], [2]);
    expect(await checks()).toMatchObject([{ isWarning: true, detail: expect.stringContaining('did not respond') }]);
    await mesh.advance(60_000);
    expect(await checks()).toMatchObject([{ isWarning: true, detail: expect.stringContaining('no other host') }]);
  });
});
