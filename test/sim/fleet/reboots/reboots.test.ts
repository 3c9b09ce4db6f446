import { describe, expect, it } from 'vitest';
import type { RebootRequest } from '../../../../protocol/schemas/fleet/reboot.ts';
import { rebootDefaults, rebootWindow } from '../../../../protocol/schemas/fleet/reboot.ts';
import type { SequentialOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand } from '../../../framework/put-command.ts';
import { begin, deployed, deployOf, onEngines, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { onHost, reached, runOf } from '../../inspection/jobs/job-scenario.ts';
import { boot, cutPower, eventsOn, volumeOn, withStandby } from '../../storage/standbys/scenario.ts';
import { data, onlyReplica } from '../../storage/volumes/scenario.ts';
import { electedApp } from '../../workloads/apps/elected-app.ts';

const MINUTE_MS = 60_000;
const long = { tags: 'long' };

async function start(mesh: MemoryMesh, { host, skipOffline, ...options }: RebootRequest = {}) {
  const plan = await mesh.settle(
    mesh.host(1).platform.planReboot({ ...options, ...(host && { host }), ...(skipOffline && { skipOffline }) }),
  );
  return { plan, id: await begin(mesh, 1, { kind: 'reboot.start', ...options, ...plan }) };
}

const latest = (mesh: MemoryMesh) =>
  mesh.running[0]?.platform.operations().findLast((each): each is SequentialOperation => each.kind === 'reboot');
const cordoned = (mesh: MemoryMesh) =>
  mesh.running[0]?.platform.hosts().flatMap((host) => (host.cordoned ? host.name : []));
const restored = (mesh: MemoryMesh) => mesh.until('no cordon', () => cordoned(mesh)?.length === 0);
const boots = (mesh: MemoryMesh) => mesh.hosts.map(({ maintainer }) => maintainer.boots);

async function shutDown(mesh: MemoryMesh, host: MemoryHost): Promise<void> {
  await mesh.settle(host.services.shutDown());
  await mesh.settle(host.services.stop());
  mesh.kill(host.number);
  host.engine.crash();
}

async function comeBack(mesh: MemoryMesh, host: MemoryHost): Promise<void> {
  host.maintainer.boots += 1;
  host.maintainer.needsReboot = false;
  await boot(mesh, host);
}

async function reboot(mesh: MemoryMesh, host: MemoryHost): Promise<void> {
  await shutDown(mesh, host);
  await mesh.advance(8_000);
  await comeBack(mesh, host);
}

/** Acts as bin/shoal-reboot on every host until the run ends. Returns it. */
async function play(mesh: MemoryMesh, onReboot = reboot, upgradeFailure?: string): Promise<SequentialOperation> {
  for (;;) {
    const ordered = () => mesh.hosts.find(({ maintainer }) => maintainer.pending !== undefined);
    await mesh
      .until(
        'an order or the end',
        () => ordered() !== undefined || (latest(mesh)?.state ?? 'running') !== 'running',
        5 * MINUTE_MS,
      )
      .catch((error: Error) => expect.unreachable(`${error.message} ${JSON.stringify(latest(mesh))}`));
    const host = ordered();
    if (host === undefined) return latest(mesh) ?? expect.unreachable();
    const isUpgrade = host.maintainer.pending?.action === 'upgrade';
    host.maintainer.finish(isUpgrade ? upgradeFailure : undefined);
    if (!isUpgrade) await onReboot(mesh, host);
  }
}

it('reboots three hosts with a replica each, and never the one with the primary', () =>
  onMesh({ hosts: 3, latencyMs: 10 }, async (mesh) => {
    const app = await electedApp(mesh);
    expect((await start(mesh)).plan.outages).toEqual([]);
    const run = await play(mesh, (_, host) => {
      expect(app.hosts()[0]).not.toBe(host.number);
      return reboot(mesh, host);
    });
    expect([run.state, boots(mesh), app.hosts().length]).toEqual(['succeeded', [1, 1, 1], 3]);
    app.expectOneAtATime();
  }));

describe.each(seeds(4))('a rolling reboot, seed %i', (seed) => {
  const hosts = (count: number) => ({ hosts: count, seed, latencyMs: 10 });

  it('reboots each host once, its own steward included, and only announced apps go down', () =>
    onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
      await deployed(mesh, 1, deployOf('pinned', 2, onHost(2)));
      const { replicas: _replicas, ...agent } = deployOf('agent', 1);
      await deployed(mesh, 1, { ...agent, mode: 'global' });
      const { name } = onlyReplica(mesh).host;
      const down = new Set<string>();
      mesh.clock.every(500, () => {
        for (const app of ['web', 'db', 'pinned', 'agent']) if (onEngines(mesh, app).length === 0) down.add(app);
      });
      const { plan } = await start(mesh, { upgradePackages: true });
      expect(plan.hosts.map(({ hostName }) => hostName)).toEqual(['h2', 'h3', 'h1']);
      expect(plan.outages).toEqual([
        { app: 'team/db', hostName: name, cause: 'volume' },
        { app: 'team/pinned', hostName: 'h2', cause: 'no-host' },
      ]);
      await expect(start(mesh)).rejects.toMatchObject({ code: 'in-progress' });
      expect(await play(mesh)).toMatchObject({ state: 'succeeded', done: 3 });
      expect([boots(mesh), cordoned(mesh), [...down].sort()]).toEqual([[1, 1, 1], [], ['db', 'pinned']]);
      expect(onEngines(mesh, 'db')).toEqual([`0@${name} v1`]);
      await settledAt(mesh, 'agent', 3);
    }));

  it('stops at a host that does not return, without a failover, and uncordons it when it does', () =>
    onMesh(hosts(3), async (mesh) => {
      const { source, third } = await withStandby(mesh, true);
      await start(mesh, { host: source.name, bootTimeoutMs: MINUTE_MS });
      // The agent cannot announce the shutdown.
      const run = await play(mesh, async () => cutPower(mesh, source));
      expect(run.problem?.detail).toContain(
        `Stopped at ${source.name}: Timed out after 1m0s: waiting for the host to return`,
      );
      await mesh.advance(15_000);
      expect([eventsOn(third, 'volume.failed-over'), volumeOn(third).hostName]).toEqual([[], source.name]);
      await comeBack(mesh, source);
      await restored(mesh);
      await settledAt(mesh, 'db', 1, [source]);
    }));

  it('does not take a restart of the agent for a reboot, and leaves later hosts alone', long, () =>
    onMesh(hosts(3), async (mesh) => {
      await start(mesh, { bootTimeoutMs: MINUTE_MS });
      const run = await play(mesh, async (_mesh, { number }) => {
        await mesh.stopAgent(number);
        await mesh.restart(number);
      });
      expect(run.steps.flatMap(({ depth, state }) => (depth === 0 ? state : []))).toEqual([
        'failed',
        'skipped',
        'skipped',
      ]);
      await restored(mesh);
    }),
  );

  it('moves volumes if asked, and keeps an earlier cordon', long, () =>
    onMesh(hosts(3), async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
      const { host } = onlyReplica(mesh);
      await mesh.run(1, { kind: 'host.set', hostId: host.id, cordoned: true });
      const { plan } = await start(mesh, { host: host.name, moveVolumes: true });
      expect(plan.outages).toMatchObject([{ cause: 'move' }]);
      const run = await play(mesh, async () => {
        expect(volumeOn(host).hostName).not.toBe(host.name);
        await reboot(mesh, host);
      });
      expect([run.state, cordoned(mesh)]).toEqual(['succeeded', [host.name]]);
    }),
  );

  it.each([1, 2])('works in a mesh of %i', long, (count) =>
    onMesh(hosts(count), async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 1));
      expect((await start(mesh)).plan.outages).toHaveLength(2 - count);
      expect((await play(mesh)).state).toBe('succeeded');
      expect(boots(mesh)).toEqual(Array(count).fill(1));
      await settledAt(mesh, 'web', 1);
    }),
  );

  it('announces sleeping apps that only one host can wake, and leaves them asleep', () =>
    onMesh(hosts(2), async (mesh) => {
      const specs = { free: {}, pinned: onHost(2), wiki: { ...onHost(2), volumes: [data] } };
      for (const [app, spec] of Object.entries(specs)) {
        await deployed(mesh, 1, { ...deployOf(app, 1, spec), sleepAfterMs: 10_000 });
        await mesh.run(1, { kind: 'route.put', stack: 'team', app, host: `${app}.test`, targetPort: 80 });
      }
      await mesh.until('sleep', () => mesh.host(1).platform.containers().length === 0);
      expect((await start(mesh)).plan.outages).toEqual([
        { app: 'team/pinned', hostName: 'h2', cause: 'no-host' },
        { app: 'team/wiki', hostName: 'h2', cause: 'volume' },
      ]);
      expect((await play(mesh)).state).toBe('succeeded');
      expect(mesh.host(1).platform.events({ kind: 'app.waking' })).toEqual([]);
      mesh.host(1).proxy.want('team/wiki');
      await settledAt(mesh, 'wiki', 1);
    }));

  it('waits for a job, and can be cancelled meanwhile', () =>
    onMesh(hosts(2), async (mesh) => {
      await begin(mesh, 1, runOf('sleep 9999', onHost(2)));
      await reached(mesh, 1, 'running');
      const { id } = await start(mesh);
      await mesh.until('the wait', () => /the job team.* to end/.test(latest(mesh)?.waiting?.detail ?? ''));
      await mesh.cancel(1, id);
      expect((await play(mesh)).state).toBe('cancelled');
      await restored(mesh);
      await reached(mesh, 1, 'running');
      expect(boots(mesh)).toEqual([0, 0]);
    }));

  it('does not reboot after a failed upgrade, or with an app that the plan did not list', long, () =>
    onMesh(hosts(2), async (mesh) => {
      await start(mesh, { upgradePackages: true });
      expect((await play(mesh, reboot, 'E: no space')).problem?.detail).toContain('E: no space');
      await restored(mesh);
      const plan = await mesh.settle(mesh.host(1).platform.planReboot({}));
      await deployed(mesh, 1, deployOf('late', 1, onHost(2)));
      await begin(mesh, 1, { kind: 'reboot.start', ...plan, drainTimeoutMs: MINUTE_MS });
      expect((await play(mesh)).problem?.detail).toContain('team/late to move');
      await restored(mesh);
      expect([boots(mesh), onEngines(mesh, 'late')]).toEqual([[0, 0], ['0@h2 v1']]);
    }),
  );

  it('refuses to start while a member is offline, or if no majority would be left', () =>
    onMesh(hosts(3), async (mesh) => {
      await shutDown(mesh, mesh.host(3));
      await mesh.advance(1_000);
      await expect(start(mesh)).rejects.toThrow('do not respond: h3');
      await expect(start(mesh, { skipOffline: true })).rejects.toThrow('no majority');
    }));

  it('reboots workers last, and skips those that are offline', long, () =>
    onMesh({ ...hosts(4), workers: [2, 3, 4] }, async (mesh) => {
      await deployed(mesh, 1, deployOf('edge', 1, { ...onHost(2), allowWorkers: true }));
      mesh.kill(4);
      const { plan } = await start(mesh, { upgradePackages: true });
      expect(plan.outages).toMatchObject([{ app: 'team/edge', cause: 'no-host' }]);
      mesh.kill(3);
      const { state, steps } = await play(mesh);
      expect([state, ...steps.map(({ name, state, detail = state }) => `${name}: ${detail}`)]).toEqual([
        'succeeded',
        'reboot h1: done',
        'reboot h2: done',
        'reboot h3: it is offline',
        'reboot h4: it is offline',
      ]);
      expect([boots(mesh), onEngines(mesh, 'edge')]).toEqual([[1, 1, 0, 0], ['0@h2 v1']]);
    }),
  );

  it('runs once in its window, for the hosts that need a reboot', long, () =>
    onMesh(hosts(3), async (mesh) => {
      mesh.host(2).maintainer.needsReboot = true;
      // The simulation begins on a Tuesday at 00:00 UTC.
      const window = { ...rebootDefaults, day: 'mon', time: '19:01', durationMs: 60 * MINUTE_MS } as const;
      const set = (timeZone: string) =>
        mesh.run(1, putCommand(mesh.host(1).platform, rebootWindow, {}, { ...window, timeZone }));
      await expect(set('Mars')).rejects.toMatchObject({ code: 'invalid-request' });
      await set('America/New_York');
      const run = await play(mesh);
      expect([run.state, run.createdAt.slice(0, 16), boots(mesh)]).toEqual([
        'succeeded',
        '2030-01-01T00:01',
        [0, 1, 0],
      ]);
      mesh.host(2).maintainer.needsReboot = true;
      await set('America/New_York');
      await mesh.advance(10_000);
      expect(latest(mesh)?.id).toBe(run.id);
    }),
  );
});

atEveryStep('reboot', {
  run: (play) =>
    onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
      const { maintainer } = mesh.host(2);
      // The machine gets its new boot ID at once, because the faults of this test stop agents already.
      mesh.clock.every(500, () => {
        if (maintainer.pending === undefined) return;
        if (maintainer.pending.action === 'reboot') maintainer.boots += 1;
        maintainer.finish();
      });
      await play(mesh, async () => {
        const before = maintainer.boots;
        return {
          start: async () => (await start(mesh, { host: 'h2', upgradePackages: true })).id,
          async check({ state }) {
            expect(maintainer.boots - before).toBeOneOf(state === 'succeeded' ? [1] : [0, 1]);
            expect(state).not.toBe('failed');
            await restored(mesh);
          },
        };
      });
    }),
});
