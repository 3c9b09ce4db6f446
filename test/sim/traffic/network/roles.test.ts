import { describe, expect, it } from 'vitest';
import type { Exec } from '../../../../agent/foundation/docker/engine.ts';
import { NameResolver } from '../../../../agent/traffic/network/core/name-resolver.ts';
import { namedEndpoints } from '../../../../agent/traffic/network/core/ruleset.ts';
import { staleFlows } from '../../../../agent/traffic/network/core/stale-flows.ts';
import { appAddressRecords } from '../../../../agent/traffic/network/records.ts';
import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, drain, onMesh, scaleOf } from '../../framework/agent-scenario.ts';
import { kindsOn } from '../../health/notifications/alert-scenario.ts';
import { scenario } from '../../stacks/deploys/stack-scenario.ts';
import { boot, cutPower } from '../../storage/standbys/scenario.ts';

const roles = [
  { name: 'primary', http: { port: 8008 } },
  { name: 'replica', http: { port: 8009 }, shared: true },
];
const db = { stack: 'team', app: 'db' } as const;

/** Deploys a database. The containers whose addresses are in `primaries` pass one check, and the others the other. */
async function database(mesh: MemoryMesh, replicas = 3, spec: Partial<VersionSpec> = {}) {
  const primaries = new Set<string | undefined>();
  mesh.prober.probe = async ({ address, port }) => ({
    isHealthy: primaries.has(address) === (port === 8008),
    detail: verbatim(''),
  });
  await deployed(mesh, 1, deployOf('db', replicas, { roles, ...spec }));
  const containers = () => mesh.host(1).platform.containers(db);
  const on = (number: number): Container =>
    containers().find(({ hostId }) => hostId === mesh.host(number).id) ?? expect.fail();
  const roleOn = (number: number, name = 'primary') =>
    mesh.host(number).dataplane.state?.apps[0]?.roles?.find((role) => role.name === name);
  const leadsTo = (wanted: readonly Container[], numbers = [1, 2, 3], name = 'primary') =>
    numbers.every(
      (number) =>
        roleOn(number, name)
          ?.endpoints.map(({ containerId }) => containerId)
          .join() ===
        wanted
          .map(({ id }) => id)
          .sort()
          .join(),
    );
  return {
    primaries,
    containers,
    on,
    roleOn,
    leadsTo,
    async promote(container: Container) {
      primaries.clear();
      primaries.add(container.address);
      return mesh.until('the new primary', () => leadsTo([container]));
    },
    /** Fails if the name leads elsewhere at any moment. */
    async staysWith(container: Container, ms: number, numbers?: number[]) {
      for (let passedMs = 0; passedMs < ms; passedMs += 50) {
        expect(leadsTo([container], numbers)).toBe(true);
        await mesh.advance(50);
      }
    },
    conflicts: () =>
      mesh
        .host(1)
        .platform.events()
        .filter(({ kind }) => kind === 'container.role-conflict'),
  };
}

const withDatabase =
  (play: (it: Awaited<ReturnType<typeof database>>, mesh: MemoryMesh) => Promise<void>, replicas?: number) => () =>
    onMesh({ hosts: 3, latencyMs: 20 }, async (mesh) => play(await database(mesh, replicas), mesh));

describe('the name of a role', () => {
  it(
    'keeps one address, and leads to the replicas that pass its check or to nothing',
    withDatabase(async ({ on, roleOn, leadsTo, promote, primaries, conflicts }, mesh) => {
      const resolve = (name: string) => {
        const state = mesh.host(2).dataplane.state ?? expect.fail();
        return new NameResolver(state).resolve(gatewayOf(state.subnet), name);
      };
      const found = { kind: 'found', addresses: [roleOn(1)?.address] };
      expect(leadsTo([])).toBe(true);
      expect(resolve('primary.db.team.internal')).toMatchObject(found);
      expect(resolve('db.team.internal')).not.toMatchObject(found);
      expect(resolve('other.db.team.internal')).toEqual({ kind: 'forward' });

      await promote(on(1));
      await mesh.until('two replicas', () => leadsTo([on(2), on(3)], undefined, 'replica'));
      expect(await promote(on(2))).toBeLessThan(3_000);
      expect(resolve('primary.db.team.internal')).toMatchObject(found);
      primaries.clear();
      await mesh.until('no primary', () => leadsTo([]));
      expect(conflicts()).toEqual([]);

      const allocations = () => mesh.host(1).agent?.services.catalog.keys(appAddressRecords.prefix()).length;
      expect(allocations()).toBe(3);
      await deployed(mesh, 1, deployOf('db', 3, { roles: roles.slice(1) }));
      await mesh.until('a freed address', () => allocations() === 2);
      await mesh.run(1, { kind: 'app.delete', ...db });
      await mesh.until('no addresses', () => allocations() === 0);
    }),
  );

  it(
    'does not lead to a standby that redirects its check to the primary',
    withDatabase(async ({ on, leadsTo, conflicts }, mesh) => {
      const primary = on(2);
      mesh.prober.probe = async (target) => ({
        isHealthy: target.kind === 'http' && target.isExpectedStatus(target.address === primary.address ? 204 : 307),
        detail: verbatim(''),
      });
      await mesh.advance(5_000);
      expect(conflicts()).toEqual([]);
      expect(leadsTo([primary])).toBe(true);
    }),
  );

  it.each([0, -20_000, 20_000])('stays with the earlier of two primaries, whose clock is off by %i ms', (skewMs) =>
    withDatabase(async ({ on, promote, primaries, staysWith, leadsTo, conflicts }, mesh) => {
      const [earlier, later] = [on(3), on(2)];
      mesh.host(3).skewMs = skewMs;
      await promote(earlier);
      primaries.add(later.address);
      await staysWith(earlier, 5_000);
      expect(on(2).roles).toMatchObject([{ name: 'primary', isOutranked: true }]);
      expect(kindsOn(mesh)).toContain('role.conflict');

      for (const number of [3, 2]) {
        mesh.kill(number);
        await staysWith(earlier, 20_000);
        await mesh.restart(number);
        await staysWith(earlier, 5_000);
      }
      expect(conflicts().map(({ message }) => message)).toEqual([
        expect.stringContaining(`${earlier.name} and ${later.name} pass`),
      ]);
      primaries.delete(earlier.address);
      await mesh.until('the other primary', () => leadsTo([later]));
      primaries.clear();
      await mesh.until('the vacant role', () => kindsOn(mesh).includes('role.vacant'));
    })(),
  );

  it(
    'stays with a primary whose agent is dead, until another one is promoted',
    withDatabase(async ({ on, promote, primaries, staysWith, leadsTo, conflicts }, mesh) => {
      await mesh.run(1, { kind: 'app.put', ...db, onHostLoss: { replace: 'never', afterMs: 0 } });
      const [old, next] = [on(3), on(2)];
      await promote(old);
      mesh.kill(3);
      await staysWith(old, 20_000, [1, 2]);
      primaries.clear();
      primaries.add(next.address);
      expect(await mesh.until('the new primary', () => leadsTo([next], [1, 2]))).toBeLessThan(3_000);
      await mesh.restart(3);
      await staysWith(next, 5_000, [1, 2]);
      expect(leadsTo([next])).toBe(true);
      expect(conflicts()).toEqual([]);
    }),
  );

  it.each([0, 200])('stays with the new primary while the old host boots, and is alone for %i ms', (aloneMs) =>
    withDatabase(async ({ on, promote, primaries, leadsTo }, mesh) => {
      await mesh.run(1, { kind: 'app.put', ...db, onHostLoss: { replace: 'never', afterMs: 0 } });
      await mesh.run(1, { kind: 'route.put', ...db, host: 'db.test', targetPort: 80 });
      const [host, next] = [mesh.host(3), on(2)];
      await promote(on(3));
      cutPower(mesh, host);
      primaries.clear();
      primaries.add(next.address);
      await mesh.advance(30_000);
      // The runtime directories are in memory.
      host.dataplane.model = undefined;
      host.proxy.state = undefined;

      const faults = new Set<string>();
      const proxiedBy = ({ proxy }: MemoryHost) => proxy.state?.routes[0]?.backend.endpoints;
      const stop = mesh.clock.every(2, () => {
        if (!leadsTo([next], [1, 2])) faults.add('the role has moved');
        const isRunning = host.engine.containers.some(({ state }) => state === 'running');
        for (const each of mesh.hosts) {
          if (proxiedBy(each)?.length === 0) faults.add(`${each.name} serves the route without endpoints`);
          if (proxiedBy(each)?.length === 3 && !isRunning) faults.add(`${each.name} routes to a dead container`);
        }
      });
      if (aloneMs > 0) mesh.partition([3], [1, 2]);
      await boot(mesh, host);
      await mesh.advance(aloneMs);
      mesh.heal();
      await mesh.until('all replicas', () => mesh.hosts.every((each) => proxiedBy(each)?.length === 3));
      stop();
      expect([...faults]).toEqual([]);
    })(),
  );

  it(
    'survives a few timeouts, but not many',
    withDatabase(async ({ on, promote, staysWith, leadsTo }, mesh) => {
      await promote(on(1));
      mesh.prober.probe = async () => ({ isHealthy: false, detail: msg('runtime.check-timeout', { timeoutMs: 1 }) });
      await staysWith(on(1), 8_000);
      await mesh.until('no primary', () => leadsTo([]));
    }),
  );

  it('follows a command, unless that fails, floods its output or hangs', () =>
    onMesh({ hosts: 1 }, async (mesh) => {
      const checks = ['true', 'false', 'yes', 'cat'].map((name) => ({ name, command: [name] }));
      const { engine } = mesh.host(1);
      const [exec, unfinished] = [engine.exec.bind(engine), new Set<Exec>()];
      engine.exec = async (engineId, request, signal) => {
        const started = await exec(engineId, request, signal);
        const kill = started.kill.bind(started);
        if (request.command[0] === 'cat') unfinished.add(started);
        // The fake's processes would end with their input.
        return Object.assign(started, { endInput() {}, kill: () => kill().finally(() => unfinished.delete(started)) });
      };
      await deployed(mesh, 1, deployOf('db', 1, { roles: checks }));
      await mesh.advance(10_000);
      expect(mesh.host(1).platform.containers(db)[0]?.roles).toMatchObject([{ name: 'true' }]);
      expect(unfinished.size).toBeLessThanOrEqual(1);
    }));
});

describe('a default role', () => {
  const withDefault = roles.map((role) => ({ ...role, default: !role.shared }));

  it('gets all traffic of the app address and of routes, and resets it when it moves', () =>
    onMesh({ hosts: 3 }, async (mesh) => {
      const { on, promote } = await database(mesh, 3, { roles: withDefault });
      const state = () => mesh.host(2).dataplane.state ?? expect.fail();
      const app = () => state().apps[0] ?? expect.fail();
      const proxied = () => mesh.host(2).proxy.state?.routes[0]?.backend.endpoints.map(({ address }) => address);
      await mesh.run(1, { kind: 'route.put', ...db, host: 'db.test', targetPort: 80 });
      expect(namedEndpoints(app())).toEqual([]);
      await promote(on(1));
      const before = state();
      await promote(on(3));
      expect(namedEndpoints(app())).toMatchObject([{ address: on(3).address }]);
      expect(staleFlows(before, state()).resets).toContain(
        `-p tcp --orig-dst ${app().address} --reply-src ${on(1).address}`,
      );
      await mesh.until('the route', () => proxied()?.join() === on(3).address);

      const shared = roles.map((role) => ({ ...role, default: true }));
      await expect(mesh.run(1, deployOf('db', 3, { roles: shared }))).rejects.toThrow('Only one role');
    }));
});

describe('the primary', () => {
  /** Returns the replica numbers in the order in which their containers begin to go. Those at the same moment are joined. */
  async function removals(mesh: MemoryMesh, operationId: string, before: readonly Container[]): Promise<string[]> {
    const [order, left] = [[] as string[], new Set(before)];
    await mesh.until('the end of the operation', () => {
      const running = mesh
        .host(1)
        .platform.containers(db)
        .filter(({ phase }) => phase === 'running');
      const gone = [...left].filter(({ id }) => !running.some((each) => each.id === id));
      for (const each of gone) left.delete(each);
      if (gone.length > 0) order.push(gone.map(({ replica }) => replica).join());
      return mesh.host(1).platform.operation(operationId)?.state === 'succeeded';
    });
    return order;
  }

  it.each<CommandOf<'app.restart'>['rollout'] & object>([
    {},
    { batch: 3 },
    { batch: 3, maxSurge: 0, maxUnavailable: 3 },
    { strategy: 'blue-green' },
  ])('is replaced last in a restart with %j', (rollout) =>
    withDatabase(async ({ containers, promote }, mesh) => {
      const before = containers();
      await promote(before.find(({ replica }) => replica === 0) ?? expect.fail());
      const id = await begin(mesh, 1, { kind: 'app.restart', ...db, cluster: 'default', rollout });
      expect((await removals(mesh, id, before)).at(-1)).toBe('0');
    })(),
  );

  it(
    'does not block a rollout if it is promoted while it is being replaced',
    withDatabase(async ({ containers, primaries }, mesh) => {
      const before = containers();
      const rollout = { batch: 1, minHealthyMs: 5_000 };
      const id = await begin(mesh, 1, { kind: 'app.restart', ...db, cluster: 'default', rollout });
      await mesh.until('a replacement', () => containers().length === 4);
      primaries.add(before.find(({ replica }) => replica === 0)?.address);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
    }),
  );

  it(
    'leaves a drained host last',
    withDatabase(async ({ containers, promote }, mesh) => {
      const before = containers().filter(({ hostId }) => hostId === mesh.host(3).id);
      const [primary = expect.fail(), other] = before.toSorted((a, b) => a.replica - b.replica);
      await promote(primary);
      expect(await removals(mesh, await drain(mesh, 1, 3), before)).toEqual([
        `${other?.replica}`,
        `${primary.replica}`,
      ]);
    }, 6),
  );

  it('leaves a drained host last with its volume', () =>
    onMesh({ hosts: 3 }, async (mesh) => {
      const volumes = [{ name: 'data', target: '/data', sharing: 'per-replica' as const }];
      const { containers, promote } = await database(mesh, 6, { volumes });
      const { id: hostId } = mesh.host(3);
      const before = containers().filter((each) => each.hostId === hostId);
      const [primary = expect.fail(), other] = before.toSorted((a, b) => a.replica - b.replica);
      await promote(primary);
      const id = await begin(mesh, 1, { kind: 'host.drain', hostId, moves: [], moveVolumes: true });
      expect(await removals(mesh, id, before)).toEqual([`${other?.replica}`, `${primary.replica}`]);
    }));

  it.each([1, 2, 3])('stays when the app is scaled down, on host %i', (number) =>
    withDatabase(async ({ containers, on, promote }, mesh) => {
      const primary = on(number);
      await promote(primary);
      await deployed(mesh, 1, scaleOf('db', 1));
      expect(containers().map(({ id }) => id)).toEqual([primary.id]);
    })(),
  );
});

describe('a route with a role', () => {
  it(
    'reaches only its holder, and nothing once the app drops the role',
    withDatabase(async ({ on, promote }, mesh) => {
      const put = { kind: 'route.put', ...db, host: 'db.test', targetPort: 80 } as const;
      const route = () => mesh.host(2).platform.ingress.routes(db)[0];
      const proxied = () => mesh.host(2).proxy.state?.routes[0]?.backend.endpoints.map(({ address }) => address);
      await expect(mesh.run(1, { ...put, role: 'leader' })).rejects.toThrow('does not declare the role "leader"');
      await mesh.run(1, { ...put, role: 'primary' });
      await mesh.run(1, { ...put, options: { sticky: true } });
      await mesh.until('the route', () => proxied()?.length === 0);
      await promote(on(3));
      await mesh.until('the primary', () => proxied()?.join() === on(3).address);

      await deployed(mesh, 1, deployOf('db', 3));
      await mesh.until('a problem', () => route()?.problem?.detail.includes('does not declare') === true);
      expect([route()?.endpoints, proxied()]).toEqual([[], []]);
      expect(mesh.host(2).platform.ingress.routes({ isFailing: true })).toHaveLength(1);
      await mesh.run(1, { ...put, role: null });
      await mesh.until('all replicas', () => proxied()?.length === 3);
    }),
  );

  it(
    'keeps it beside the same entry of `ports` in a stack, and loses it with the file',
    scenario(async (stack) => {
      const app = (routes: string) => ({
        web: `ports: ["5432:5432"], x-shoal: { roles: { primary: { tcp: 1 } }, routes: [${routes}] }`,
      });
      const withRole = app('{ route: tcp/5432, role: primary }');
      await stack.up(withRole);
      expect(stack.routes()).toMatchObject([{ port: 5432, role: 'primary' }]);
      expect((await stack.plan(withRole)).apps).toMatchObject([{ change: 'unchanged' }]);
      await stack.up(app(''));
      expect(stack.routes().map(({ role }) => role)).toEqual([undefined]);
    }),
  );
});
