import { describe, expect, it } from 'vitest';
import { routeRequest } from '../../../../agent/cli/parse/route.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { RouteRecord, RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { begin, deployed, deployOf, onEngines, onMesh, scaleOf } from '../../framework/agent-scenario.ts';

const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };
const rollout = { healthyDeadlineMs: 10_000 };
const upgrade = { ...deployOf('web', 2, { env: { V: '2' } }), rollout };

const listenOn = (mesh: MemoryMesh, ports: number[], loopbackPorts: number[] = []) => {
  mesh.prober.listening = { ports, loopbackPorts };
};
const add = async (mesh: MemoryMesh, text: string, more: Partial<RouteRequest> = {}) =>
  (await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', ...routeRequest(text), ...more }))
    .body as RouteRecord;
const outcomeOf = async (mesh: MemoryMesh, command: Command) => mesh.finished(1, await begin(mesh, 1, command));
const routesOf = (mesh: MemoryMesh) => mesh.host(1).platform.ingress.routes({});
const eventsOf = (mesh: MemoryMesh, kind: RegExp) =>
  mesh
    .host(1)
    .platform.events()
    .filter((event) => kind.test(event.kind));

/** Runs a scenario on two hosts, with two replicas of an app that listens on port 80. */
const withApp = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    listenOn(mesh, [80]);
    await deployed(mesh, 1, deployOf('web', 2));
    await play(mesh);
  });

describe('a deploy', () => {
  it(
    'says where the container listens while it waits, and succeeds once the port opens',
    withApp(async (mesh) => {
      listenOn(mesh, [80], [8_080]);
      const id = await begin(mesh, 1, { ...deployOf('api', 1), awaitedPorts: [8_080] });
      const detail = () => JSON.stringify(mesh.host(2).platform.operation(id));
      await mesh.until('the reason', () => detail().includes('port 8080, but only on 127.0.0.1'));
      listenOn(mesh, [8_080]);
      expect((await mesh.finished(1, id)).state).toBe('succeeded');
    }),
  );

  it(
    'to an image on another port gets no traffic and replaces nothing, even across restarts of the agents',
    withApp(async (mesh) => {
      await add(mesh, 'shop.test:80');
      const before = onEngines(mesh, 'web');
      const addresses = () =>
        mesh.hosts
          .flatMap(({ proxy }) => proxy.state?.routes[0]?.backend.endpoints ?? [])
          .map(({ address }) => address);
      await mesh.advance(2_000);
      const working = addresses();
      listenOn(mesh, [3_000]);
      const id = await begin(mesh, 1, upgrade);
      await mesh.advance(4_000);
      for (const number of [1, 2]) {
        await mesh.stopAgent(number);
        await mesh.restart(number);
      }
      await mesh.until('the end', () => {
        expect(addresses()).toEqual(working);
        return mesh.host(1).platform.operation(id)?.state === 'failed';
      });
      expect(mesh.host(1).platform.operation(id)?.problem?.detail).toMatch(
        /port 80 did not accept connections within 10 s. The container listens on port 3000/,
      );
      expect(onEngines(mesh, 'web')).toEqual(before);
    }),
  );

  it(
    'takes the corrected port of a request that joins it',
    withApp(async (mesh) => {
      const id = await begin(mesh, 1, { ...upgrade, awaitedPorts: [81] });
      await mesh.advance(3_000);
      expect(await outcomeOf(mesh, { ...upgrade, awaitedPorts: [80] })).toMatchObject({ id, state: 'succeeded' });
    }),
  );

  it(
    'only warns of Compose ports and TCP routes, and needs no port for a redirect or a maintenance page',
    withApp(async (mesh) => {
      await add(mesh, '81', { default: true });
      await add(mesh, 'tcp/5432');
      await add(mesh, 'www.test:82', { options: { policies: [{ redirect: { to: 'shop.test' } }] } });
      await add(mesh, 'old.test:83', { options: { policies: [{ maintenance: {} }] } });
      await deployed(mesh, 1, upgrade);
      const routes = await mesh.settle(mesh.host(1).platform.ingress.withPortWarnings(routesOf(mesh)));
      expect(routes.flatMap(({ targetPort, portWarning }) => (portWarning ? targetPort : [])).sort()).toEqual([
        5_432, 81,
      ]);
    }),
  );

  it(
    'is the only operation that one wrong route of a working app holds up',
    withApp(async (mesh) => {
      await add(mesh, 'www.test:80');
      await add(mesh, 'shop.test:8080');
      await deployed(mesh, 1, scaleOf('web', 3));
      await deployed(mesh, 1, { kind: 'app.restart', stack: 'team', app: 'web', cluster: 'default' });
      expect((await outcomeOf(mesh, upgrade)).state).toBe('failed');
    }),
  );

  it(
    'of a stack waits for the routes of its file, not for those that they replace',
    withApp(async (mesh) => {
      const up = async (version: string, targetPort: number) => {
        const web: StackApp = {
          name: 'web',
          spec: { image: 'test:1', env: { version } },
          rollout,
          routes: [{ host: 'stack.test', targetPort }],
          ports: [{ published: 80, target: 99, protocol: 'tcp' }],
        };
        const command = mesh.host(1).platform.stacks.deployCommand('shop', { document: { apps: [web] } }, context);
        const { state } = await outcomeOf(mesh, await mesh.settle(command));
        return [state, routesOf(mesh).find(({ host }) => host === 'stack.test')?.targetPort];
      };
      expect(await up('1', 8_080)).toEqual(['failed', undefined]);
      expect(await up('1', 80)).toEqual(['succeeded', 80]);
      expect(await up('1', 8_080)).toEqual(['failed', 80]);
      listenOn(mesh, [8_080]);
      expect(await up('2', 8_080)).toEqual(['succeeded', 8_080]);
    }),
  );
});

it(
  'a route that fails most requests degrades its app, is notified once, and recovers',
  withApp(async (mesh) => {
    const incidents: object[] = [];
    mesh.postWebhook = async (_url, body) => void incidents.push(...JSON.parse(body).incidents);
    await mesh.run(1, webhookChannel(mesh.host(1).platform, 'https://hooks.test'));
    const { id } = await add(mesh, 'shop.test:8080');
    const serve = async (seconds: number, errors: number) => {
      for (let second = 0; second < seconds; second++) {
        await mesh.advance(1_000);
        mesh.host(2).proxy.serve(id, { requests: 1, errors, latencyMs: 1, reason: 'refused' });
      }
      return routesOf(mesh)[0]?.problem?.detail;
    };
    expect(await serve(8, 1)).toBeUndefined();
    const reason = 'on h2. Connection refused on port 8080. The container listens on port 80';
    expect(await serve(60, 1)).toContain(reason);
    expect(incidents).toMatchObject([{ kind: 'route.failing', message: expect.stringContaining(reason) }]);
    expect(await serve(14, 0)).toBeUndefined();
    await deployed(mesh, 1, scaleOf('web', 0));
    expect(await serve(20, 1)).toBeUndefined();
  }),
);

it(
  'a host whose proxy is out of date is unhealthy, and a rollout names it',
  withApp(async (mesh) => {
    await add(mesh, 'shop.test:80');
    const unhealthy = () =>
      mesh
        .host(1)
        .platform.hosts()
        .flatMap(({ name, proxyProblem }) => (proxyProblem ? name : []));
    mesh.host(2).proxy.isDown = true;
    expect(await outcomeOf(mesh, upgrade)).toMatchObject({
      state: 'succeeded',
      warnings: [{ detail: expect.stringContaining('The proxy on h2 is out of date') }],
    });
    expect(unhealthy()).toEqual(['h2']);
    expect(await outcomeOf(mesh, deployOf('unrouted', 1))).not.toHaveProperty('warnings');
    const states = () =>
      mesh
        .host(1)
        .platform.stacks.list()
        .flatMap(({ health, apps }) => [health, ...apps.map((app) => `${app.name} ${app.health}`)]);
    expect(states()).toEqual(['degraded', 'unrouted healthy', 'web degraded']);
    mesh.host(2).proxy.isDown = false;
    await mesh.until('the recovery', () => unhealthy().length === 0);
    expect(states()).toEqual(['healthy', 'unrouted healthy', 'web healthy']);
  }),
);

it(
  'each item that a proxy skips gets one event, and is shown until it loads',
  withApp(async (mesh) => {
    const { id } = await add(mesh, 'shop.test:80');
    mesh.host(2).proxy.skipped = [
      { kind: 'route', id, reason: 'bad text' },
      { kind: 'endpoint', id, address: '10.0.0.9', reason: 'bad address' },
      { kind: 'certificate', id: 'shop.test', reason: 'bad key' },
    ];
    const shown = async () =>
      JSON.stringify([routesOf(mesh), await mesh.settle(mesh.host(1).platform.ingress.status())]);
    await mesh.advance(10_000);
    expect(eventsOf(mesh, /-skipped$/)).toHaveLength(3);
    expect(await shown()).toMatch(/bad text.*bad address.*bad key/);
    mesh.host(2).proxy.skipped = [];
    await mesh.advance(5_000);
    expect(await shown()).not.toContain('bad ');
  }),
);
