import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import type { Death } from '../../../../agent/foundation/lib/controllers/core/blame.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { appRecords } from '../../../../agent/workloads/apps/records.ts';
import type { AgentBuild, MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, onEngines, onMesh, scaleOf, settledAt } from '../../framework/agent-scenario.ts';
import { inject } from '../access/api-scenario.ts';

const MINUTE_MS = 60_000;
const RESTART_MS = 2_000;

interface Where {
  readonly controller: string;
  readonly key: string;
  readonly sign: Death['sign'];
  /** The default is every host. */
  readonly host?: string;
  /** How long the agent hangs before it is restarted. */
  readonly downMs?: number;
  /** After this many deaths, the bug is gone. */
  readonly times?: number;
}

/** A bug that ends every agent which runs one key, and a service manager that restarts them. The key `*` is the listing. */
class Bug {
  isPresent = true;
  agentVersion = 'test';
  /** The names of the hosts that it has ended. */
  readonly deaths: string[] = [];
  readonly #mesh: MemoryMesh;
  readonly #where: Where;

  constructor(mesh: MemoryMesh, where: Where) {
    this.#mesh = mesh;
    this.#where = where;
    for (const { name, services } of mesh.hosts) this.#plant(name, services);
  }

  readonly build: AgentBuild = (adapters) => {
    const { agentVersion } = this;
    const host = this.#mesh.hosts.find(({ name }) => name === adapters.name);
    if (host !== undefined) host.crashRecorder.agentVersion = agentVersion;
    const services = assemble({ ...adapters, agentVersion });
    this.#plant(adapters.name, services);
    return services;
  };

  /** Lets time pass until a condition holds, or else for the whole time. */
  async supervise(limitMs: number, isDone = () => false): Promise<void> {
    const mesh = this.#mesh;
    const endMs = mesh.clock.monotonicMs() + limitMs;
    while (mesh.clock.monotonicMs() < endMs && !(mesh.running.length === mesh.hosts.length && isDone())) {
      await mesh.advance(RESTART_MS);
      const dead = mesh.hosts.filter(({ agent }) => agent === undefined);
      if (dead.length > 0) await mesh.advance(this.#where.downMs ?? 0);
      for (const { number } of dead) await mesh.restart(number, this.build);
    }
  }

  #plant(hostName: string, { controllers }: ReturnType<typeof assemble>): void {
    const { controller, key, sign, host: onlyHost = hostName } = this.#where;
    const host = this.#mesh.hosts.find(({ name }) => name === hostName) ?? expect.unreachable();
    const { definition } = controllers.queues().find((each) => each.definition.name === controller) ?? {};
    if (definition === undefined || onlyHost !== hostName) return;
    const strikes = (each: string): boolean => {
      if (each !== key || !this.isPresent || host.agent?.services.controllers !== controllers) return false;
      this.deaths.push(hostName);
      if (this.deaths.length === this.#where.times) this.isPresent = false;
      host.crashRecorder.die(sign);
      this.#mesh.kill(host.number);
      return true;
    };
    const { keys = () => [''] } = definition;
    const reconcile = definition.reconcile.bind(definition);
    Object.assign(definition, { keys: () => (strikes('*') ? [] : keys()) });
    definition.reconcile = (each, signal) => (strikes(each) ? new Promise(() => {}) : reconcile(each, signal));
  }
}

const listed = (mesh: MemoryMesh, number = 1) =>
  mesh
    .host(number)
    .platform.problems.find()
    .filter(({ kind }) => kind === 'controller.skipped');
const isListed = (mesh: MemoryMesh) => () => listed(mesh).length > 0;
const IN_BAD_APP = { controller: 'apps', key: 'team/bad', sign: 'watchdog' } as const;

async function withSkippedApp(mesh: MemoryMesh, downMs = 0): Promise<Bug> {
  await deployed(mesh, 1, deployOf('bad', 1));
  const bug = new Bug(mesh, { ...IN_BAD_APP, downMs });
  for (const { services } of mesh.hosts) for (const queue of services.controllers.queues()) queue.wakeAll();
  await bug.supervise(20 * MINUTE_MS, isListed(mesh));
  expect(listed(mesh)).toHaveLength(1);
  return bug;
}

/** Skips time without the cost of simulating it. */
async function idle(mesh: MemoryMesh, bug: Bug, minutes: number): Promise<void> {
  mesh.clock.sleep((minutes - 1) * MINUTE_MS);
  await bug.supervise(MINUTE_MS);
}

it('skips a key that has ended each steward in turn, keeps its app running, and serves all other keys', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const bug = await withSkippedApp(mesh, 35_000);
    await bug.supervise(4 * MINUTE_MS);
    // The first death of a host is not traced.
    const counts = Object.values(Object.groupBy(bug.deaths, String)).map((each) => each?.length ?? 0);
    expect([counts.length > 1, Math.max(...counts)]).toEqual([true, 4]);
    const before = bug.deaths.length;
    await deployed(mesh, 2, deployOf('good', 2));
    expect([bug.deaths.length, onEngines(mesh, 'bad').length]).toEqual([before, 1]);
    for (const { platform, services } of mesh.hosts) {
      expect(services.catalog.get(appRecords.key('team', 'bad'))).toBeDefined();
      const problems = await mesh.settle(platform.problems.present(platform.problems.find()));
      expect(problems).toMatchObject([
        { detail: expect.stringMatching(/apps \(team\/bad\) is skipped on h.*30 seconds/) },
      ]);
    }
  }));

it('retries hourly at the cost of one death, with one problem throughout, and ends it when the key works', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const bug = await withSkippedApp(mesh, 35_000);
    await bug.supervise(3 * MINUTE_MS);
    const before = bug.deaths.length;
    const [{ id, since } = expect.unreachable()] = listed(mesh);
    await idle(mesh, bug, 45);
    expect(bug.deaths).toHaveLength(before);
    await idle(mesh, bug, 15);
    await bug.supervise(MINUTE_MS);
    expect([bug.deaths.length, listed(mesh)]).toMatchObject([before + 1, [{ id, since }]]);
    bug.isPresent = false;
    await idle(mesh, bug, 61);
    await bug.supervise(3 * MINUTE_MS, () => !isListed(mesh)());
    expect(listed(mesh)).toEqual([]);
  }));

it('retries when the record changes, and not for other records or a restart', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const bug = await withSkippedApp(mesh);
    await deployed(mesh, 1, deployOf('good', 1));
    await mesh.stopAgent(1);
    await bug.supervise(2 * MINUTE_MS);
    expect([bug.deaths.length, listed(mesh).length]).toEqual([4, 1]);
    bug.isPresent = false;
    await begin(mesh, 1, scaleOf('bad', 2));
    await settledAt(mesh, 'bad', 2);
    await mesh.until('the end of the problem', () => listed(mesh).length === 0, 2 * MINUTE_MS);
  }));

it('retries once after an upgrade', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const bug = await withSkippedApp(mesh);
    bug.agentVersion = 'next';
    await mesh.stopAgent(1);
    await bug.supervise(4 * MINUTE_MS);
    expect([bug.deaths.length, listed(mesh).length]).toEqual([5, 1]);
  }));

it.each([
  { controller: 'alerts', key: '', sign: 'heap', host: 'h1' },
  { controller: 'app-repairs', key: '*', sign: 'exception', host: 'h1' },
  { controller: 'host-inventory', key: '', sign: 'heap', host: 'h2' },
] as const)('lists the key $key of $controller on $host, where h2 is a worker', (where) =>
  onMesh({ hosts: 2, workers: [2] }, async (mesh) => {
    const bug = new Bug(mesh, where);
    for (const { services } of mesh.hosts) for (const queue of services.controllers.queues()) queue.wakeAll();
    await bug.supervise(MINUTE_MS);
    expect([bug.deaths.length, listed(mesh).length]).toEqual([4, 1]);
    expect(JSON.stringify(listed(mesh)[0]?.message)).toContain(where.controller);
  }),
);

it('sets nothing aside after kills from outside that all hit one key, and writes nothing while it is healthy', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { crashRecorder } = mesh.host(1);
    await deployed(mesh, 1, deployOf('bad', 1));
    expect(crashRecorder.writes).toBe(0);
    const bug = new Bug(mesh, { ...IN_BAD_APP, sign: undefined, times: 6 });
    await begin(mesh, 1, deployOf('good', 1));
    for (const queue of mesh.host(1).services.controllers.queues()) queue.wakeAll();
    await bug.supervise(MINUTE_MS, () => !bug.isPresent);
    await idle(mesh, bug, 17);
    expect([bug.deaths.length, crashRecorder.load(), crashRecorder.isTracing]).toEqual([6, [], false]);
  }));

it('forgets two deaths that the agent has survived for 15 minutes', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await deployed(mesh, 1, deployOf('bad', 1));
    const bug = new Bug(mesh, { ...IN_BAD_APP, times: 3 });
    for (const queue of mesh.host(1).services.controllers.queues()) queue.wakeAll();
    await bug.supervise(MINUTE_MS, () => !bug.isPresent);
    expect(mesh.host(1).crashRecorder.load()).toMatchObject([{ key: 'team/bad', deaths: 2 }]);
    await idle(mesh, bug, 17);
    expect(mesh.host(1).crashRecorder.load()).toEqual([]);
  }));

it('shows the problem to mesh admins and to the team of the stack, and to no other team', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const team of ['ours', 'theirs']) await mesh.addTeam(team);
    await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'team', team: 'ours', from: null });
    await withSkippedApp(mesh);
    const seenBy = async (actor: Actor) => {
      const platform = { ...mesh.host(1).platform, authenticate: async () => actor, isRevoked: () => false };
      const api = await createApi({ platform, log: silentLog });
      const { text } = await inject(mesh, api, { url: '/v1/problems', headers: { authorization: 'Bearer token' } });
      await api.close();
      return text.includes('controller.skipped');
    };
    const memberOf = (team: string): Actor => ({ id: team, role: 'member', teams: [{ team, role: 'admin' }] });
    const actors = [{ id: 'admin', role: 'admin' } as const, memberOf('ours'), memberOf('theirs')];
    const seen = [];
    for (const actor of actors) seen.push(await seenBy(actor));
    expect(seen).toEqual([true, true, false]);
  }));
