import { expect, it } from 'vitest';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { restoreOf } from '../../data/backups/scenario.ts';
import { begin, deployOf, drain, onMesh } from '../../framework/agent-scenario.ts';
import { onHost } from '../../inspection/jobs/job-scenario.ts';
import { cutPower, withStandby } from '../../storage/standbys/scenario.ts';
import { data, onData, onlyReplica, otherThan, powerOff, stageOf } from '../../storage/volumes/scenario.ts';
import { alertsAre, alertsOn, kindsOn, MINUTE_MS, notifiedKinds } from './alert-scenario.ts';

const health = { tcp: { port: 8_080 }, intervalMs: 5_000, startPeriodMs: 2 * MINUTE_MS };
const two = { hosts: 2, latencyMs: 2 };

async function succeeds(mesh: MemoryMesh, id: Promise<string>): Promise<void> {
  const operation = await mesh.finished(1, await id, 5 * MINUTE_MS);
  expect(operation.problem?.detail ?? operation.state).toBe('succeeded');
}

/** Deploys `db` with one replica, which needs a minute to get ready after each start. */
async function withSlowApp(mesh: MemoryMesh, spec: Parameters<typeof deployOf>[2]): Promise<Set<string>> {
  mesh.prober.probe = async () => ({
    isHealthy: mesh.running
      .flatMap(({ engine }) => engine.containers)
      .some(({ state, startedAt }) => state === 'running' && mesh.clock.nowMs() - Date.parse(startedAt) > MINUTE_MS),
    detail: verbatim('checked'),
  });
  await succeeds(mesh, begin(mesh, 1, deployOf('db', 1, { health, ...spec })));
  return notifiedKinds(mesh);
}

async function isReadyAgain(mesh: MemoryMesh): Promise<void> {
  await mesh.advance(15_000);
  const containers = () => mesh.host(1).platform.containers({});
  await mesh.until('a ready replica', () => containers().some(({ ready }) => ready), 3 * MINUTE_MS);
  await mesh.advance(15_000);
}

async function shutDown(mesh: MemoryMesh, number: number): Promise<void> {
  await mesh.settle(mesh.host(number).services.shutDown());
  await mesh.stopAgent(number);
  mesh.host(number).engine.crash();
}

async function boot(mesh: MemoryMesh, number: number): Promise<void> {
  mesh.host(number).engine.recover();
  await mesh.restart(number);
}

it('without visitors, sends nothing for a redeploy, a restart, a stop, a backup that stops the app, a restore and a move', () =>
  onMesh(two, async (mesh) => {
    const notified = await withSlowApp(mesh, { volumes: [data] });
    const power = (action: 'stop' | 'start' | 'restart') => {
      const { id: containerId } = mesh.host(1).platform.containers({})[0] ?? expect.unreachable();
      return mesh.run(1, { kind: 'container.power', stack: 'team', app: 'db', containerId, action });
    };
    const steps = {
      redeploy: () => succeeds(mesh, begin(mesh, 1, deployOf('db', 1, { health, volumes: [data], env: { V: '2' } }))),
      restart: () => power('restart'),
      stop: () =>
        power('stop')
          .then(() => mesh.advance(MINUTE_MS))
          .then(() => power('start')),
      backup: () => succeeds(mesh, begin(mesh, 1, { kind: 'backup.create', stack: 'team', mode: 'stop' })),
      restore: async () => succeeds(mesh, begin(mesh, 1, await restoreOf(mesh, 'team'))),
      move: () => {
        const toHostId = otherThan(mesh, onlyReplica(mesh).host).id;
        return succeeds(mesh, begin(mesh, 1, { kind: 'volume.move', ...onData, toHostId }));
      },
    };
    for (const [name, step] of Object.entries(steps)) {
      onlyReplica(mesh).files.set('row', name);
      await step();
      await isReadyAgain(mesh);
      expect([...notified], name).toEqual([]);
    }
    onlyReplica(mesh).host.engine.exit(onlyReplica(mesh).engineId, 1);
    await mesh.until('an alert for a crash of the same app', () => notified.has('app.down'), 2 * MINUTE_MS);
  }));

it('sends nothing for a reboot that returns in time, and alerts when one does not', () =>
  onMesh(two, async (mesh) => {
    const notified = await withSlowApp(mesh, onHost(2));
    await shutDown(mesh, 2);
    await mesh.advance(3 * MINUTE_MS);
    expect(kindsOn(mesh)).toEqual([]);
    await boot(mesh, 2);
    await isReadyAgain(mesh);
    expect([...notified]).toEqual([]);
    await shutDown(mesh, 2);
    await mesh.advance(12 * MINUTE_MS);
    expect([...notified].sort()).toEqual(['app.down', 'host.shut-down']);
    expect(alertsOn(mesh.host(1))).toMatchObject([{ hostName: 'h2' }, { hostName: 'h2', app: 'db' }]);
  }));

it('sends nothing for a drained host that is turned off, or a cordoned one that is shut down', () =>
  onMesh({ ...two, hosts: 5 }, async (mesh) => {
    const notified = await withSlowApp(mesh, { constraints: [{ label: 'host', op: 'in', values: ['h2', 'h3'] }] });
    const { host } = onlyReplica(mesh);
    await succeeds(mesh, drain(mesh, 1, host.number));
    powerOff(mesh, host);
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(4).id, cordoned: true });
    await shutDown(mesh, 4);
    await mesh.advance(12 * MINUTE_MS);
    expect([...notified, ...kindsOn(mesh)]).toEqual([]);
    const last = onlyReplica(mesh, 'db').host;
    await mesh.run(1, { kind: 'host.set', hostId: last.id, cordoned: true });
    cutPower(mesh, last);
    await alertsAre(mesh, ['app.down', 'host.lost'], MINUTE_MS);
  }));

it('reports a drain that fails', () =>
  onMesh(two, async (mesh) => {
    const notified = await withSlowApp(mesh, onHost(2));
    await drain(mesh, 1, 2, MINUTE_MS);
    await mesh.advance(3 * MINUTE_MS);
    expect([...notified].sort()).toEqual(['app.down', 'maintenance.failed']);
  }));

it('reports a move that keeps its app stopped', () =>
  onMesh(two, async (mesh) => {
    const notified = await withSlowApp(mesh, { volumes: [data] });
    const { host } = onlyReplica(mesh);
    host.volumeFiles.passMs = 5_000;
    const id = await begin(mesh, 1, { kind: 'volume.move', ...onData, toHostId: otherThan(mesh, host).id });
    await mesh.until('the last pass', () => stageOf(host, id) === 'stopped');
    host.volumeFiles.passMs = 60 * MINUTE_MS;
    await mesh.advance(9 * MINUTE_MS);
    expect([...notified]).toEqual([]);
    await mesh.advance(3 * MINUTE_MS);
    expect([...notified]).toEqual(['maintenance.failed']);
  }));

it('reports a backup that keeps its app stopped', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await withSlowApp(mesh, { volumes: [data] });
    mesh.host(1).volumeFiles.cloneMs.final = 60 * MINUTE_MS;
    await begin(mesh, 1, { kind: 'backup.create', stack: 'team', mode: 'stop' });
    await mesh.advance(9 * MINUTE_MS);
    expect(kindsOn(mesh)).toEqual([]);
    await alertsAre(mesh, ['maintenance.stuck'], 2 * MINUTE_MS);
  }));

it('reports a stale standby only once the reboot of its host overruns', () =>
  onMesh(two, async (mesh) => {
    const { standby, stopWriting } = await withStandby(mesh);
    stopWriting();
    const notified = await notifiedKinds(mesh);
    await shutDown(mesh, standby.number);
    await mesh.advance(3 * MINUTE_MS);
    await boot(mesh, standby.number);
    await mesh.advance(2 * MINUTE_MS);
    await shutDown(mesh, standby.number);
    await mesh.advance(9 * MINUTE_MS);
    expect([...notified, ...kindsOn(mesh)]).toEqual([]);
    await mesh.advance(3 * MINUTE_MS);
    expect([...notified].sort()).toEqual(['host.shut-down', 'standby.stale']);
  }));
