import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onMesh, scaleOf } from '../../framework/agent-scenario.ts';

const web = { stack: 'team', app: 'web' };
const volumes = [{ name: 'data', target: '/data' }];
const upgrade = deployOf('web', 1, { volumes, env: { A: '2' } });
const only = (mesh: MemoryMesh) => mesh.host(1).platform.containers({ app: 'web' })[0] ?? expect.unreachable();
const hostOf = (mesh: MemoryMesh) => mesh.host(Number(only(mesh).hostName.slice(1)));
const power = (mesh: MemoryMesh, action: 'stop' | 'restart') =>
  ({ kind: 'container.power', ...web, containerId: only(mesh).id, action }) as const;

/** Deploys an app with a volume, and records what a request would get from each proxy whenever that changes. */
const withApp = (test: (mesh: MemoryMesh, outcomes: () => string[]) => Promise<void>) =>
  onMesh({ hosts: 3, latencyMs: 20 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('web', 1, { volumes }));
    await mesh.run(1, { kind: 'route.put', ...web, host: 'web.test', targetPort: 80 });
    await mesh.until('the route', () =>
      mesh.running.every(({ proxy }) => proxy.state?.routes[0]?.backend.endpoints[0]),
    );
    const histories = mesh.running.map(({ proxy }) => {
      const history = ['served'];
      const apply = proxy.apply.bind(proxy);
      proxy.apply = (state) => {
        const [route] = state.routes;
        const withoutEndpoint = route?.gap ? 'held' : '503';
        const outcome = route?.backend.endpoints[0] ? 'served' : withoutEndpoint;
        if (outcome !== history.at(-1)) history.push(outcome);
        return apply(state);
      };
      return history;
    });
    await test(mesh, () => [...new Set(histories.map((history) => history.join(' ')))]);
  });

describe("every proxy holds the requests of an app's only replica", () => {
  it.each<[string, (mesh: MemoryMesh) => Command]>([
    ['an upgrade', () => upgrade],
    ['a restart', () => ({ kind: 'app.restart', ...web, cluster: 'default' })],
    ['a restart of its container', (mesh) => power(mesh, 'restart')],
    [
      'a move of its volume',
      (mesh) => {
        const { hostId } = mesh.host(only(mesh).hostName === 'h1' ? 2 : 1).services.calls;
        return { kind: 'volume.move', stack: 'team', volume: 'data', toHostId: hostId };
      },
    ],
  ])('during %s', (_name, commandOf) =>
    withApp(async (mesh, outcomes) => {
      await mesh.run(1, commandOf(mesh));
      await mesh.until('the new replica', () => outcomes().every((each) => each.endsWith(' served')), 120_000);
      expect(outcomes()).toEqual(['served held served']);
    }),
  );

  it('until a version that crashes is rolled back', () =>
    withApp(async (mesh, outcomes) => {
      const id = await begin(mesh, 1, deployOf('web', 1, { volumes, command: ['sh', '-c', 'exit 1'] }));
      expect(await mesh.finished(1, id, 120_000)).toMatchObject({ state: 'failed' });
      expect(outcomes()).toEqual(['served held served']);
    }));

  it('for a minute at most', () =>
    withApp(async (mesh, outcomes) => {
      mesh.prober.listening = { ports: [], loopbackPorts: [] };
      await mesh.run(1, upgrade);
      await mesh.until('the hold', () => outcomes().join() === 'served held');
      const heldMs = await mesh.until('its end', () => outcomes().join() === 'served held 503', 70_000);
      expect(heldMs).toBeGreaterThan(59_000);
    }));

  it('and lets it finish the requests that it has', () =>
    withApp(async (mesh, outcomes) => {
      const { id, address = '' } = only(mesh);
      mesh.host(2).proxy.inFlight.set(address, 1);
      await mesh.run(1, upgrade);
      await mesh.advance(5_000);
      expect([only(mesh).id, ...outcomes()]).toEqual([id, 'served held']);
      // A response that never ends delays the replacement for only a few more seconds.
      await mesh.until('the new replica', () => outcomes().join() === 'served held served', 15_000);
    }));
});

describe('every proxy responds at once', () => {
  it.each<[string, (mesh: MemoryMesh) => unknown]>([
    ['a crash', (mesh) => hostOf(mesh).engine.exit(only(mesh).engineId ?? '', 1)],
    ["a user's stop", (mesh) => mesh.run(1, power(mesh, 'stop'))],
  ])('after %s', (_name, act) =>
    withApp(async (mesh, outcomes) => {
      await act(mesh);
      await mesh.until('the refusal', () => outcomes().every((each) => each.includes('503')));
      expect(outcomes().join()).not.toContain('held');
    }),
  );

  // A proxy can hear of the stop a moment before the app's record tells it why.
  it('after scaling to 0', () =>
    withApp(async (mesh, outcomes) => {
      await mesh.run(1, scaleOf('web', 0));
      await mesh.until('the refusal', () => outcomes().every((each) => each.endsWith('503')), 2_000);
    }));

  it('when a container crashes after its restart', () =>
    withApp(async (mesh, outcomes) => {
      mesh.prober.listening = { ports: [], loopbackPorts: [] };
      await mesh.run(1, power(mesh, 'restart'));
      await mesh.until('the start', () => only(mesh).reason?.code === 'port-closed');
      expect(outcomes()).toEqual(['served held']);
      hostOf(mesh).engine.exit(only(mesh).engineId ?? '', 1);
      await mesh.until('the refusal', () => outcomes().join() === 'served held 503', 1_000);
    }));
});
