import { describe, expect, it } from 'vitest';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, onMesh } from '../../framework/agent-scenario.ts';
import { context, type Services, stackOn } from './stack-scenario.ts';

const names = ['a', 'b', 'c'];

/** A member takes 5 s to become healthy. */
const member = (setting: string, check = 'true') =>
  `volumes: [/data], mem_limit: 16m, restart: always, environment: [SETTING=${setting}], ` +
  `healthcheck: { test: [CMD, "${check}"], interval: 5s, retries: 1 }`;
const cluster = (setting: string, more = ''): Services =>
  Object.fromEntries(names.map((name) => [name, `${member(setting)}, ${more}`]));

function shopOn(mesh: MemoryMesh) {
  const containersOf = (name: string) =>
    mesh.hosts.flatMap(({ engine }) => engine.containers).filter(({ labels }) => labels[labelKeys.app] === name);
  const isUp = (name: string) =>
    containersOf(name).some(({ state, health }) => state === 'running' && health === 'healthy');
  const operationOf = (id: string) => mesh.host(1).platform.operation(id);
  const stack = stackOn(mesh);
  return {
    ...stack,
    mesh,
    operationOf,
    idsOf: (...apps: string[]) => apps.flatMap(containersOf).map(({ engineId }) => engineId),
    deploy: async (services: Services) => begin(mesh, 1, await stack.commandOf(services)),
    restart: (app: string, via = 1) =>
      begin(mesh, via, { kind: 'app.restart', stack: 'shop', app, cluster: 'default' }),
    notes: async (services: Services) =>
      (await stack.plan(services)).notices.flatMap(({ codedDetail, detail }) =>
        codedDetail?.code.startsWith('stacks.peers-') ? detail : [],
      ),
    async stop(app: string) {
      for (const { id } of mesh.host(1).platform.containers({ app }))
        await mesh.run(1, { kind: 'container.power', stack: 'shop', app, containerId: id, action: 'stop' });
      await mesh.advance(2_000);
    },
    /** Follows operations to their end. `outages` has the members that were down together, each time that this changed. */
    async follow(...ids: string[]) {
      const seen: string[] = [];
      const hasEnded = (id: string) => (operationOf(id)?.state ?? 'running') !== 'running';
      const look = () => {
        const down = names.filter((name) => !isUp(name)).join('+');
        if (seen.at(-1) !== down) seen.push(down);
        return ids.every(hasEnded);
      };
      await mesh.until('the operations', look, 1_200_000);
      return { states: ids.map((id) => operationOf(id)?.state), outages: seen.filter(Boolean) };
    },
  };
}

const onCluster = (play: (shop: ReturnType<typeof shopOn>) => Promise<void>) => () =>
  onMesh({ hosts: 3, latencyMs: 20 }, async (mesh) => {
    const shop = shopOn(mesh);
    expect(await shop.notes(cluster('one'))).toEqual([]);
    expect((await shop.follow(await shop.deploy(cluster('one')))).outages[0]).toBe('a+b+c');
    await play(shop);
  });

describe('peers that are up', () => {
  it(
    'are replaced one at a time by a deploy and by its rollback, and the plan says so',
    onCluster(async (shop) => {
      expect(await shop.notes(cluster('two'))).toEqual([expect.stringMatching(/^a, b, c .* one at a time/)]);
      const deploy = await shop.follow(await shop.deploy(cluster('two')));
      expect([deploy.states, deploy.outages.sort()]).toEqual([['succeeded'], names]);
      const command = await shop.mesh.settle(
        shop.mesh.host(1).platform.stacks.rollbackCommand('shop', undefined, context),
      );
      const rollback = await shop.follow(await begin(shop.mesh, 1, command));
      expect([rollback.states, rollback.outages.sort()]).toEqual([['succeeded'], names]);
    }),
  );

  it(
    'restart one at a time when each gets its request through another host, and say what they wait for',
    onCluster(async (shop) => {
      const ids = [await shop.restart('b', 1), await shop.restart('c', 2), await shop.restart('a', 3)];
      await shop.mesh.advance(1_000);
      expect(shop.operationOf(ids[1] ?? '')?.waiting?.detail).toBe(
        'waiting for b, because peers are replaced one at a time',
      );
      expect(await shop.follow(...ids)).toEqual({ states: Array(3).fill('succeeded'), outages: ['b', 'c', 'a'] });
    }),
  );

  it(
    'keep their containers after one has failed',
    onCluster(async (shop) => {
      const before = shop.idsOf('b', 'c');
      const spec = (app: string, check: string) => {
        const [{ spec } = expect.unreachable()] = shop.mesh.host(1).platform.versions('shop', app);
        const health = { command: [check], intervalMs: 5_000, retries: 1 };
        return { ...spec, health, env: { SETTING: 'two' } };
      };
      const upgrade = (app: string, check: string) =>
        begin(shop.mesh, 1, {
          kind: 'app.deploy',
          stack: 'shop',
          app,
          cluster: 'default',
          spec: spec(app, check),
          rollout: { healthyDeadlineMs: 20_000 },
        });
      const ids = [await upgrade('a', 'false'), await upgrade('b', 'true'), await upgrade('c', 'true')];
      expect(await shop.follow(...ids)).toEqual({ states: Array(3).fill('failed'), outages: ['a'] });
      expect(shop.operationOf(ids[1] ?? '')?.problem?.detail).toContain(
        'b was not replaced, because its peer a has failed',
      );
      expect(shop.idsOf('b', 'c')).toEqual(before);
    }),
  );

  it(
    'stop a deploy at the first that fails, and the deploy names that one',
    onCluster(async (shop) => {
      const before = names.map((name) => shop.idsOf(name).join());
      const id = await shop.deploy(Object.fromEntries(names.map((name) => [name, member('two', 'false')])));
      const { states, outages } = await shop.follow(id);
      expect([states, outages.length]).toEqual([['failed'], 1]);
      expect(names.filter((name, index) => shop.idsOf(name).join() !== before[index])).toEqual(outages);
      expect(shop.operationOf(id)?.problem?.detail).not.toContain('was not replaced');
    }),
  );

  it(
    'do not follow a peer that its restart has just left down',
    onCluster(async (shop) => {
      const before = shop.idsOf('b');
      const id = await shop.restart('a');
      const failEachStart = () => {
        for (const { engine } of shop.mesh.hosts)
          for (const { engineId, labels, state } of engine.containers)
            if (labels[labelKeys.app] === 'a' && state === 'running') engine.setHealth(engineId, 'unhealthy');
        return shop.operationOf(id)?.state === 'failed';
      };
      await shop.mesh.until('the failure', failEachStart, 3_600_000);
      const next = await shop.restart('b');
      const hasEnded = () => failEachStart() && shop.operationOf(next)?.state === 'failed';
      await shop.mesh.until('the refusal', hasEnded);
      expect(shop.operationOf(next)?.problem?.detail).toContain('its peer a has failed');
      expect(shop.idsOf('b')).toEqual(before);
    }),
  );

  it(
    'go back one at a time when a failed deploy is undone',
    onCluster(async (shop) => {
      const broken = { ...cluster('two'), c: `${member('two', 'false')}, depends_on: [a, b]` };
      const { states, outages } = await shop.follow(await shop.deploy(broken));
      expect([states, outages.sort()]).toEqual([['failed'], ['a', 'a', 'b', 'b', 'c']]);
    }),
  );

  it(
    'move to another cluster one at a time',
    onCluster(async (shop) => {
      await shop.mesh.run(1, {
        kind: 'cluster.put',
        cluster: 'all',
        selector: [{ label: 'os', op: '==', values: ['linux'] }],
      });
      const { states, outages } = await shop.follow(await shop.deploy(cluster('one', 'x-shoal: { cluster: all }')));
      expect([states, outages.sort()]).toEqual([['succeeded'], names]);
    }),
  );
});

describe('peers that are not up', () => {
  it(
    'start together and first, also if they depend on one that is up',
    onCluster(async (shop) => {
      await shop.stop('b');
      await shop.stop('c');
      const dependent = `${member('two')}, depends_on: { a: { condition: service_healthy } }`;
      const services = { a: member('two'), b: dependent, c: dependent };
      expect(await shop.notes(services)).toEqual(['Peers that are not up start first: b, c. Then Shoal replaces a.']);
      const old = shop.idsOf('b', 'c');
      const id = await shop.deploy(services);
      await shop.mesh.until(
        'both starts',
        () => shop.idsOf('b', 'c').filter((each) => !old.includes(each)).length === 2,
      );
      const { states, outages } = await shop.follow(id);
      expect(states).toEqual(['succeeded']);
      expect([outages[0], outages.filter((down) => down.includes('a')), outages.at(-1)]).toEqual(['b+c', ['a'], 'a']);
    }),
  );
});
