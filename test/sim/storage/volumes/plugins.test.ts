import { expect, it } from 'vitest';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, drain, onMesh, scaleOf, settledAt } from '../../framework/agent-scenario.ts';
import { data, db, dockerVolumes, onData, onlyReplica, powerOff, replicasOf, three, volumesOf } from './scenario.ts';

const driver = 'rclone';
const options = { type: 'sftp', pass: 'hunter2' };
const shared = { volumes: [{ ...data, multiWriter: true }] };
const install = (host: MemoryHost, state: 'ready' | 'unresponsive' = 'ready') =>
  host.engine.plugins.set(driver, { state });

const countsOf = (mesh: MemoryMesh) =>
  mesh.hosts.map((host) => replicasOf(mesh).filter((each) => each.host === host).length);

/** h1 and h2 have the plugin, and h3 does not. */
const scenario = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh(three, async (mesh) => {
    for (const host of mesh.hosts.slice(0, 2)) install(host);
    await mesh.run(1, { kind: 'volume-plugin.put', name: driver });
    const plugin = mesh.host(1).platform.volumes.encryptPlugin('team', 'data', { driver, options });
    await mesh.run(1, { kind: 'volume.create', ...onData, plugin });
    await mesh.advance(1_000);
    await play(mesh);
  });

it(
  'runs replicas only on hosts with the plugin, also after a key rotation, and names it in refusals',
  scenario(async (mesh) => {
    await mesh.run(1, { kind: 'key.rotate' });
    await mesh.advance(5_000);
    expect(await mesh.settle(mesh.host(1).platform.meshKeyStatus())).toMatchObject({ pendingRecords: 0 });
    await deployed(mesh, 1, deployOf('db', 4, shared));
    expect(countsOf(mesh)).toEqual([2, 2, 0]);
    expect([...mesh.host(2).engine.volumes.values()]).toMatchObject([{ plugin: driver, options }]);
    expect(
      mesh
        .host(1)
        .platform.capacity({ app: 'team/db' })
        .hosts.filter(({ replicas }) => replicas > 0),
    ).toHaveLength(2);
    const { operationId = '' } = await mesh.run(1, deployOf('wide', 3, { ...shared, maxPerHost: 1 }));
    expect(JSON.stringify(await mesh.finished(1, operationId))).toContain('the volume plugin rclone is not installed');
  }),
);

it(
  'adds the replica of a global app when a host gets the plugin',
  scenario(async (mesh) => {
    const { replicas: _, ...deploy } = deployOf('db', 1, shared);
    await deployed(mesh, 1, { ...deploy, mode: 'global' });
    expect(countsOf(mesh)).toEqual([1, 1, 0]);
    install(mesh.host(3));
    await mesh.until('a replica on h3', () => replicasOf(mesh).length === 3);
  }),
);

it(
  'has one writer through upgrades and drains, even if it is shared, and fails over only on request',
  scenario(async (mesh) => {
    install(mesh.host(3));
    const spec = { volumes: [{ ...data, sharing: 'shared' as const }] };
    let mostWriters = 0;
    mesh.clock.every(20, () => {
      mostWriters = Math.max(mostWriters, replicasOf(mesh).length);
    });
    await deployed(mesh, 1, deployOf('db', 1, spec));
    for (const command of [scaleOf('db', 2), deployOf('other', 1, spec)])
      await expect(mesh.run(1, command)).rejects.toThrow('data:/data:multi-writer');
    await deployed(mesh, 1, { kind: 'app.deploy', ...db, image: 'test:2' });
    const first = onlyReplica(mesh).host;
    await mesh.finished(1, await drain(mesh, 1, first.number));
    await mesh.advance(3_000);
    mesh.kill(onlyReplica(mesh).host.number);
    await mesh.advance(60_000);
    expect(mostWriters).toBe(1);
    await mesh.run(first.number, { kind: 'volume.update', ...onData, failover: true });
    await settledAt(mesh, 'db', 1, mesh.running);
  }),
);

it(
  'moves a replica whose plugin is gone after a reboot, and never starts it on a local volume',
  scenario(async (mesh) => {
    await deployed(mesh, 3, deployOf('db', 1, { volumes: [data] }));
    const { host, engineId } = onlyReplica(mesh);
    powerOff(mesh, host);
    host.engine.plugins.clear();
    host.engine.recover();
    await mesh.restart(host.number);
    await mesh.advance(5_000);
    expect(volumesOf(mesh)).toMatchObject([
      { status: 'unreachable', detail: expect.stringContaining(`not running on ${host.name}`) },
    ]);
    // The plugin is back, but someone has created a local volume of the same name.
    for (const name of host.engine.volumes.keys())
      host.engine.volumes.set(name, { labels: {}, options: {}, files: new Map() });
    install(host);
    await mesh.until('a new replica', () => replicasOf(mesh).length > 0, 180_000);
    expect(onlyReplica(mesh).host).not.toBe(host);
    expect(host.engine.containers.map((each) => each.engineId)).not.toContain(engineId);
  }),
);

it(
  'restarts a replica in place if its plugin starts late and has lost its volumes',
  scenario(async (mesh) => {
    await deployed(mesh, 3, deployOf('db', 1, { volumes: [data] }));
    const { host, engineId } = onlyReplica(mesh);
    powerOff(mesh, host);
    host.engine.plugins.clear();
    host.engine.volumes.clear();
    host.engine.recover();
    await mesh.restart(host.number);
    await mesh.advance(15_000);
    expect(replicasOf(mesh)).toEqual([]);
    install(host);
    await mesh.advance(3_000);
    expect(onlyReplica(mesh)).toMatchObject({ host: { number: host.number }, engineId });
    expect([...host.engine.volumes.values()]).toMatchObject([{ plugin: driver, options }]);
  }),
);

it(
  'reports a plugin that hangs, and keeps new replicas away from its host',
  scenario(async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 2, shared));
    install(mesh.host(2), 'unresponsive');
    await mesh.until('the report', () => volumesOf(mesh)[0]?.detail?.includes('does not respond on h2') === true);
    await deployed(mesh, 1, scaleOf('db', 4));
    expect(countsOf(mesh)).toEqual([3, 1, 0]);
    install(mesh.host(2));
    await mesh.until('the recovery', () => volumesOf(mesh)[0]?.status === 'ready');
  }),
);

it(
  'refuses what needs a copy on a host, and keeps the Docker volume when it is deleted',
  scenario(async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const toHostId = mesh.host(3).id;
    const commands: Command[] = [
      { kind: 'volume.move', ...onData, toHostId },
      { kind: 'volume.reset', ...onData, toHostId },
    ];
    for (const command of commands)
      await expect(mesh.run(1, command)).rejects.toThrow('provided by the volume plugin rclone');
    await expect(mesh.run(1, { kind: 'backup.create', stack: 'team', only: ['data'] })).rejects.toThrow(
      'no local data',
    );
    await expect(mesh.run(1, { kind: 'volume-plugin.delete', name: driver })).rejects.toThrow('team/data');
    await deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'db' });
    await mesh.run(1, { kind: 'volume.delete', ...onData });
    await mesh.run(1, { kind: 'volume-plugin.delete', name: driver });
    await mesh.advance(60_000);
    expect(dockerVolumes(mesh)).toHaveLength(1);
    expect(
      mesh
        .host(1)
        .platform.hosts()
        .flatMap(({ volumePlugins = [] }) => volumePlugins),
    ).toEqual([]);
  }),
);
