import { describe, expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin } from '../../framework/agent-scenario.ts';
import { routed, scenario, type TestStack } from './stack-scenario.ts';

const volume = 'volumes: ["one:/data"]';
const hostPort = 'ports: [{ target: 80, published: 8080, mode: host }]';
const web = (keys: string, port = 8_000) => `${volume}, ${routed('', `a.test:${port}`)}, ${keys}`;

it(
  'warns that a deploy starts a stopped app, but only if it replaces its containers',
  scenario(async (stack, mesh) => {
    await stack.up({ web: '' });
    for (const { id } of mesh.host(1).platform.containers({ app: 'web' }))
      await mesh.run(1, { kind: 'container.power', stack: 'shop', app: 'web', containerId: id, action: 'stop' });
    await mesh.advance(2_000);
    const warns = async (web: string) => JSON.stringify((await stack.plan({ web })).notices).includes('starts-stopped');
    expect([await warns(''), await warns('environment: [A=1]')]).toEqual([false, true]);
  }),
);

describe('a plan', () => {
  const stopsIn = async (stack: TestStack, services: Record<string, string>) =>
    (await stack.plan(services)).notices.flatMap(({ level, detail }) =>
      /stops? (first|before)/.test(detail) ? `${level}: ${detail}` : [],
    );

  it.each([
    [volume, /^warning: web stops first and is down .* because a volume/],
    ['deploy: { update_config: { order: stop-first } }', /^warning: .* its update order/],
    [`${hostPort}, deploy: { replicas: 2 }`, /^note: .* 1 at a time, because port tcp.8080 is taken/],
    ['deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } }', /^note: .* web allows 1 per host/],
    [hostPort, /^$/],
    ['init: true', /^$/],
  ])('says whether an update stops an app with %s first', (keys, expected) =>
    scenario(async (stack) => {
      expect(await stopsIn(stack, { web: keys })).toEqual([]);
      await stack.up({ web: keys });
      expect(await stopsIn(stack, { web: keys })).toEqual([]);
      expect((await stopsIn(stack, { web: `${keys}, command: [new]` })).join()).toMatch(expected);
    })(),
  );

  it(
    'says that requests wait, and names the option that avoids it',
    scenario(async (stack) => {
      await stack.up({ web: web('init: true') });
      expect((await stack.plan({ web: web('command: [new]') })).notices.map(({ detail }) => detail)).toContainEqual(
        expect.stringMatching(/requests to web wait up to 60 s.*x-shoal.multiWriter/),
      );
    }),
  );

  it(
    'names the apps that are deleted before their replacements start',
    scenario(async (stack) => {
      await stack.up({ web: volume, api: '' });
      expect(await stopsIn(stack, { site: volume, api: 'deploy: { mode: global }' })).toEqual([
        expect.stringMatching(/web stops first .* takes over its data/),
        expect.stringMatching(/api stops first .* created again/),
      ]);
    }),
  );
});

describe('a deploy that has stopped the old replica', () => {
  async function update(stack: TestStack, mesh: MemoryMesh, from: string, to: string, ports: number[]) {
    mesh.prober.listening = { ports: [8_000], loopbackPorts: [] };
    await stack.up({ web: from });
    await mesh.advance(1_000);
    mesh.prober.listening = { ports, loopbackPorts: [] };
    const id = await begin(mesh, 1, await stack.commandOf({ web: to }));
    const oldIds = mesh
      .host(1)
      .services.view.containers()
      .map((container) => container.id);
    // All containers share the prober, and the old version listens on its port again after a rollback.
    mesh.clock.every(500, () => {
      const containers = mesh.host(1).services.view.containers();
      if (containers.some((each) => each.version === 1 && !oldIds.includes(each.id)))
        mesh.prober.listening = { ports: [8_000], loopbackPorts: [] };
    });
    return () => mesh.host(1).platform.operation(id);
  }

  it.each([
    [
      'command',
      web('command: [sh, -c, "serve -p 8000; sleep 1000"]'),
      web('command: [sh, -c, "serve -p 3000; sleep 1000"]'),
      3_000,
    ],
    ['new variable', web(''), web('environment: [PORT=3000]'), 3_000],
    ['removed variable', web('environment: [PORT=8000]'), web(''), 3_000],
    ['route', web(''), web('environment: [VERSION=2]', 3_000), 8_000],
  ])('goes back after a minute if its %s has changed the port', (_name, from, to, port) =>
    scenario(async (stack, mesh) => {
      const operation = await update(stack, mesh, from, to, [port]);
      await mesh.advance(55_000);
      expect(operation()?.state).toBe('running');
      await mesh.until('the rollback', () => operation()?.state === 'failed', 35_000);
      expect(operation()?.problem?.detail).toMatch(new RegExp(`changed a port.* listens on port ${port}`));
      expect(stack.routes()).toMatchObject([{ targetPort: 8_000 }]);
    })(),
  );

  const pauses = 'deploy: { update_config: { failure_action: pause } }';
  it.each([
    [
      'has no port yet',
      web('command: [sh, -c, "serve -p 8000; sleep 1000"]'),
      web('command: [sh, -c, "serve -p 3000; sleep 1000"]', 3_000),
      [],
    ],
    ['serves only its metrics', web(''), web('environment: [VERSION=2]'), [9_090]],
    ['has got a second port', web('environment: [PORTS=8000]'), web('environment: [PORTS=8000 9090]'), [9_090]],
    ['must not be rolled back', web(''), web(`environment: [PORT=3000], ${pauses}`), [3_000]],
  ])('waits for a slow starter that %s', (_name, from, to, ports) =>
    scenario(async (stack, mesh) => {
      const operation = await update(stack, mesh, from, to, ports);
      await mesh.advance(100_000);
      expect(JSON.stringify(mesh.host(1).services.view.containers())).not.toContain('any port');
      mesh.prober.listening = { ports: [3_000, 8_000], loopbackPorts: [] };
      await mesh.until('the end', () => operation()?.state !== 'running');
      expect(operation()?.state).toBe('succeeded');
    })(),
  );

  it(
    'goes back after the third exit, also if each run is long',
    scenario(async (stack, mesh) => {
      const operation = await update(stack, mesh, web(''), web('environment: [VERSION=2], restart: always'), []);
      for (let exits = 0; exits < 3; exits++) {
        await mesh.advance(15_000);
        const [{ hostName, engineId = '' } = expect.unreachable()] = mesh.host(1).services.view.containers();
        mesh.host(Number(hostName.slice(1))).engine.exit(engineId, 3);
      }
      await mesh.until('the rollback', () => operation()?.state === 'failed', 30_000);
      expect(operation()?.problem?.detail).toMatch(/code 3.*3 times in a row/);
    }),
  );
});

it(
  'an app without any port gets a warning only after its health deadline',
  scenario(async (stack, mesh) => {
    const warning = async () =>
      (await mesh.settle(mesh.host(1).platform.ingress.withPortWarnings(stack.routes())))[0]?.portWarning?.detail;
    mesh.prober.listening = { ports: [], loopbackPorts: [] };
    await stack.up(
      { web: 'ports: ["8080:80"], healthcheck: { test: [CMD, "true"], interval: 1s }' },
      { healthyDeadlineMs: 30_000 },
    );
    expect(await warning()).toBeUndefined();
    await mesh.advance(30_000);
    expect(await warning()).toContain('does not listen on any port');
  }),
);
