import { expect, it } from 'vitest';
import { restartRecords } from '../../../../agent/foundation/hosts/records.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';
import { db, replicasOf, three } from '../volumes/scenario.ts';
import {
  boot,
  cutPower,
  eventsOn,
  hasStandby,
  isolate,
  routedBy,
  rowsIn,
  standbyRows,
  volumeOn,
  withStandby,
} from './scenario.ts';

const writersOn = (mesh: MemoryMesh, hosts = mesh.hosts) =>
  hosts.filter(({ engine }) => engine.containers.some(({ state }) => state === 'running' || state === 'paused'));

it('starts the app on the standby within 45 s of a power cut, and says what was lost', () =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true);
    cutPower(mesh, source);
    await mesh.until('traffic follows', () => routedBy(third).join() === standby.id, 45_000);
    await hasStandby(mesh, standby, source);
    expect(eventsOn(third, 'volume.failed-over')).toEqual([
      expect.stringMatching(/team\/data, team\/log .* Up to \d\ds of writes/),
    ]);
  }));

it('keeps a replica that a user has stopped stopped, on the standby', () =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true);
    const phases = () =>
      third.platform.containers({ app: 'db' }).flatMap(({ hostId, phase }) => (hostId === standby.id ? phase : []));
    const containerId = third.platform.containers({ app: 'db' })[0]?.id ?? expect.unreachable();
    await mesh.run(third.number, { kind: 'container.power', ...db, containerId, action: 'stop' });
    await mesh.advance(20_000);
    cutPower(mesh, source);
    await mesh.until('the failover', () => volumeOn(third).hostId === standby.id, 120_000);
    await mesh.advance(60_000);
    expect([phases(), writersOn(mesh, [standby, third])]).toEqual([['stopped'], []]);
  }));

it('stops a cut-off writer at least 5 s before the promotion, even if it ignores SIGTERM', () =>
  onMesh(three, async (mesh) => {
    const { source, standby } = await withStandby(mesh, true);
    source.engine.stop = () => new Promise(() => {});
    isolate(mesh, source);
    await mesh.until('the writer has stopped', () => writersOn(mesh).length === 0);
    expect(await mesh.until('the promotion', () => volumeOn(standby).hostId === standby.id)).toBeGreaterThan(5_000);
  }));

it('starts the writer again if the partition heals in time, and keeps it through restarts and a redeploy', () =>
  onMesh(three, async (mesh) => {
    const { source, standby } = await withStandby(mesh, true);
    isolate(mesh, source);
    await mesh.until('the writer has stopped', () => writersOn(mesh).length === 0);
    mesh.heal();
    await settledAt(mesh, 'db', 1, [source]);
    await deployed(mesh, source.number, { kind: 'app.deploy', ...db, image: 'test:2' });
    for (const { number } of [source, standby]) {
      await mesh.stopAgent(number);
      await mesh.advance(25_000);
      await mesh.restart(number);
      await mesh.advance(20_000);
    }
    expect(writersOn(mesh)).toEqual([source]);
    expect(eventsOn(standby, 'volume.fenced')).toHaveLength(1);
    expect(eventsOn(standby, 'volume.failed-over')).toEqual([]);
  }));

it('keeps a writer whose agent is down out of routing, and its new agent stops it while cut off', () =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true);
    mesh.kill(source.number);
    isolate(mesh, source);
    await mesh.until('traffic follows', () => routedBy(third).join() === standby.id);
    mesh.heal();
    await mesh.advance(10_000);
    expect([writersOn(mesh).length, routedBy(third)]).toEqual([2, [standby.id]]);
    isolate(mesh, source);
    await mesh.restart(source.number);
    await mesh.until('the old writer has stopped', () => writersOn(mesh).length === 1, 25_000);
  }));

type Fault = (mesh: MemoryMesh, source: MemoryHost, standby: MemoryHost) => Promise<void> | void;
const faults: [reason: string, fault: Fault][] = [
  ['still responds through the tunnel', (mesh, source) => mesh.kill(source.number)],
  [
    'on purpose',
    async (mesh, source) => {
      await mesh.settle(source.services.shutDown());
      await mesh.stopAgent(source.number);
      cutPower(mesh, source);
    },
  ],
  [
    'being upgraded',
    async (mesh, source, { services: { catalog } }) => {
      const untilAt = new Date(mesh.clock.nowMs() + 120_000).toISOString();
      await mesh.settle(catalog.commit(catalog.draft([{ key: restartRecords.key(source.id), value: { untilAt } }])));
      cutPower(mesh, source);
    },
  ],
  [
    'more than three intervals',
    async (mesh, source) => {
      // The app keeps writing while only its agent is down.
      mesh.kill(source.number);
      await mesh.advance(45_000);
      cutPower(mesh, source);
    },
  ],
  ['No majority', (mesh, _source, standby) => isolate(mesh, standby)],
];

it.each(faults)('alerts instead: %s', (reason, fault) =>
  onMesh(three, async (mesh) => {
    const { source, standby } = await withStandby(mesh, true);
    await fault(mesh, source, standby);
    const alerts = () => eventsOn(standby, 'volume.failover-blocked').filter((message) => message.includes(reason));
    await mesh.until('an alert', () => alerts().length > 0, 90_000);
    await mesh.advance(15_000);
    const mayBeServing = /tunnel|upgraded/.test(reason);
    const advice = mayBeServing
      ? /systemctl status shoal/
      : /loses the writes after .* shoal volume failover team.data/;
    expect(alerts()).toEqual([expect.stringMatching(advice)]);
    expect(volumeOn(standby)).toMatchObject({ hostId: source.id, standby: { detail: alerts()[0] } });
  }),
);

it.each(seeds(3))('never runs or routes to two writers, and loses no finished copy (seed %i)', (seed) =>
  onMesh({ hosts: seed % 2 === 0 ? 5 : 3, latencyMs: 2, seed }, async (mesh) => {
    await withStandby(mesh, true);
    const faults = new Set<string>();
    const pick = (hosts: readonly MemoryHost[]) =>
      hosts[Math.floor(mesh.clock.random() * hosts.length)] ?? mesh.host(1);
    let finishedRows = 0;
    mesh.clock.every(100, () => {
      if (writersOn(mesh).length > 1) faults.add('two writers');
      for (const host of mesh.running) {
        if (new Set(routedBy(host)).size > 1) faults.add(`${host.name} routes to two writers`);
        const [rows = 0, log = 0] = standbyRows(host);
        if (rows !== log) faults.add(`the copies on ${host.name} do not match`);
        finishedRows = Math.max(finishedRows, rows);
      }
    });
    for (let round = 0; round < 4; round++) {
      const victim = pick([...writersOn(mesh), ...writersOn(mesh), pick(mesh.hosts)]);
      const fault = mesh.clock.random();
      if (fault < 0.35) cutPower(mesh, victim);
      else isolate(mesh, victim, ...(fault < 0.7 && mesh.hosts.length > 3 ? [pick(mesh.hosts)] : []));
      await mesh.advance(10_000 + Math.floor(mesh.clock.random() * 40_000));
      if (victim.agent === undefined) await boot(mesh, victim);
      mesh.heal();
      await mesh.advance(Math.floor(mesh.clock.random() * 25_000));
    }
    const required = finishedRows;
    await mesh.until('one writer', () => replicasOf(mesh).length === 1, 120_000);
    await hasStandby(mesh, mesh.host(1), undefined, 120_000);
    expect([...faults]).toEqual([]);
    const [host = mesh.host(1)] = writersOn(mesh);
    expect(rowsIn(host, volumeOn(host).dockerName)).toBeGreaterThanOrEqual(required);
  }),
);
