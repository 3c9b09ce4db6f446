import { describe, expect, it, vi } from 'vitest';
import { readOffsiteBackup } from '../../../../agent/data/backups/mesh-restore/read-offsite-backup.ts';
import { paths } from '../../../../agent/data/backups/places/restic/layout.ts';
import { subnetRecords } from '../../../../agent/foundation/hosts/records.ts';
import { listRecords } from '../../../../agent/foundation/resources/core/items.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { notificationChannels } from '../../../../protocol/schemas/health/notification.ts';
import { LETS_ENCRYPT_DIRECTORY } from '../../../../protocol/schemas/traffic/certificate.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { lossOf } from '../../fleet/whatif/scenario.ts';
import { begin, deployed, deployOf, MiB, onEngines, onMesh } from '../../framework/agent-scenario.ts';
import { push, testImage } from '../../images/registry/image-scenario.ts';
import { data, onData, onlyReplica, replicasOf, volumesOf } from '../../storage/volumes/scenario.ts';
import { backUp, join, onRestored, restoredAgent, signal } from './offsite-restore-scenario.ts';
import { backupsAt, putTarget, repository, restoreOf, scheduleCommand } from './scenario.ts';

const pinnedTo = (host: string) => ({ constraints: [{ label: 'host', op: '==' as const, values: [host] }] });
const rowOf = (mesh: MemoryMesh, app = 'db') => replicasOf(mesh, app)[0]?.files.get('row');
const report = (mesh: MemoryMesh) => mesh.settle(mesh.host(1).platform.restoreReport(signal));
const blockers = async (mesh: MemoryMesh) =>
  Object.fromEntries((await report(mesh)).unfinished.map(({ kind, name, detail }) => [`${kind} ${name}`, detail]));

const scenario = (play: (mesh: MemoryMesh) => Promise<void>) => () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    await putTarget(mesh, mesh.host(1));
    await play(mesh);
  });

/** Deploys an app whose volume has the app's name, and a file `row`. */
async function withData(mesh: MemoryMesh, app: string, row: string, spec: Partial<VersionSpec> = {}) {
  const volumes = [{ ...data, name: app === 'db' ? 'data' : app }, ...(spec.volumes ?? [])];
  await deployed(mesh, 1, deployOf(app, 1, { ...spec, volumes }));
  onlyReplica(mesh, app).files.set('row', row);
}

/** Returns the apps that have ever run without their file. */
function watchEmptyStarts(mesh: MemoryMesh, ...apps: string[]): Set<string> {
  const empty = new Set<string>();
  mesh.clock.every(20, () => {
    for (const app of apps) if (replicasOf(mesh, app).some(({ files }) => !files.has('row'))) empty.add(app);
  });
  return empty;
}

describe('a backup from after a loss of data', () => {
  it(
    'is named in the report of a mesh',
    scenario(async (old) => {
      await withData(old, 'db', 'precious');
      const good = await backUp(old);
      await deployed(old, 1, { kind: 'volume.reset', ...onData, toHostId: onlyReplica(old).host.id });
      await backUp(old);
      await onRestored(old, {}, async (mesh) => {
        await mesh.advance(3_000);
        expect((await report(mesh)).notes).toMatchObject([
          { detail: expect.stringContaining(`after the backup ${good}: team/data`) },
        ]);
      });
    }),
  );
});

describe('the restore of a mesh', () => {
  it('holds a global app back on a host with a new name, and reports those that lack a host or their paths', () =>
    onMesh({ hosts: 3, latencyMs: 2 }, async (old) => {
      await putTarget(old, old.host(1));
      const deploy = (app: string, spec: Partial<VersionSpec>) => {
        const { replicas: _none, ...command } = deployOf(app, 1, spec);
        return deployed(old, 1, { ...command, mode: 'global' });
      };
      await old.run(1, { kind: 'host.set', hostId: old.host(3).id, labels: { disk: 'ssd' } });
      await old.advance(1_000);
      await deploy('db', { ...pinnedTo('h3'), volumes: [{ ...data, sharing: 'per-replica' }] });
      await deploy('fast', { constraints: [{ label: 'disk', op: '==', values: ['ssd'] }] });
      await deploy('logs', { binds: ['/srv/logs:/logs'] });
      onlyReplica(old).files.set('row', 'of h3');
      await backUp(old);

      await onRestored(old, {}, async (mesh) => {
        const empty = watchEmptyStarts(mesh, 'db');
        await mesh.advance(20_000);
        expect(await blockers(mesh)).toEqual({
          'volume team/data@h3': expect.stringContaining('shoal volume rm team/data@h3'),
          'app team/db': expect.stringContaining('shoal restore team --only team/data@h3 --into team/data@h1'),
          'app team/fast': expect.stringContaining('disk == ssd'),
        });
        expect((await report(mesh)).notes.at(-1)?.detail).toContain('host paths of their old hosts: team/logs');
        const [from, to] = [
          { ...onData, volume: 'data@h3' },
          { ...onData, volume: 'data@h1' },
        ];
        await deployed(
          mesh,
          1,
          await restoreOf(mesh, 'team', { only: ['team/data@h3'], into: { stack: 'team', name: to.volume } }),
        );
        await mesh.until('the data', () => rowOf(mesh) === 'of h3');
        await join(mesh);
        await mesh.advance(20_000);
        expect([replicasOf(mesh, 'db').length, ...empty]).toEqual([1]);

        await expect(mesh.run(1, { kind: 'volume.delete', ...to })).rejects.toThrow('is used by db');
        await mesh.run(1, { kind: 'volume.delete', ...from });
        await mesh.until('a replica on the new host', () => replicasOf(mesh, 'db').length === 2);
        expect(Object.keys(await blockers(mesh)).filter((key) => key.startsWith('volume'))).toEqual([]);
        await mesh.run(1, { kind: 'restore.resume' });
        await backUp(mesh);
        expect(backupsAt(mesh.host(1), { stack: 'team' })[0]).toMatchObject({ state: 'complete', volumes: [{}, {}] });
      });
    }));

  it(
    'drops pins, completes a partial backup, and never starts a replica without its data',
    scenario(async (old) => {
      await withData(old, 'db', 'older', pinnedTo('h2'));
      await withData(old, 'wiki', 'first');
      await withData(old, 'cache', 'left out');
      await old.run(1, { kind: 'volume.update', stack: 'team', volume: 'cache', backup: false });
      await deployed(old, 1, deployOf('files', 1, { ...pinnedTo('h1'), binds: ['/srv/files:/files'] }));
      await old.run(1, { kind: 'route.put', stack: 'team', app: 'wiki', host: 'wiki.example.com', targetPort: 80 });
      old.host(1).restic.hostPaths.set('/srv/files', new Map([['a', 'b']]));
      await push(old, 1, testImage('unused', 100), 'team/unused', '1');
      const first = await backUp(old);
      await old.run(1, scheduleCommand({ keep: { last: 9 }, hostPaths: [{ hostName: 'h1', path: '/srv/files' }] }));
      await old.advance(20_000);
      onlyReplica(old, 'wiki').files.set('row', 'second');
      await backUp(old, 'data');

      await onRestored(old, {}, async (mesh) => {
        const empty = watchEmptyStarts(mesh, 'db', 'wiki', 'cache');
        mesh.host(1).restic.transferMs = 5_000;
        await mesh.until('a restore', () => mesh.host(1).engine.volumes.size > 0);
        mesh.kill(1);
        mesh.backupServer.fault = 'down';
        await mesh.restart(1, restoredAgent);
        await mesh.advance(25_000);
        expect((await blockers(mesh))['volume team/data']).toContain('cannot be reached');
        mesh.backupServer.fault = undefined;
        await mesh.until('the data', () => rowOf(mesh) === 'older' && rowOf(mesh, 'wiki') === 'second', 120_000);
        await mesh.advance(12_000);

        const { notes, dns, volumesLeft } = await report(mesh);
        expect(notes.map(({ detail }) => detail)).toEqual([
          'No longer pinned to the old hosts: team/db, team/files.',
          expect.stringMatching(`earlier backup ${first} .*: team/data.`),
          expect.stringContaining('lacks 1 image: team/unused:1'),
          expect.stringContaining('move DIR/hosts/h1/srv/files to /srv/files'),
        ]);
        expect([dns.map(({ name }) => name), volumesLeft]).toEqual([['wiki.example.com'], 0]);
        expect(await blockers(mesh)).toEqual({
          'volume team/cache': expect.stringContaining('shoal volume reset team/cache'),
          'app team/cache': expect.stringContaining('shoal volume reset team/cache'),
          'app team/files': expect.stringContaining('shoal host set HOST --label restored.team.files=true'),
        });
        expect([...empty, ...onEngines(mesh, 'files')]).toEqual([]);
        expect(mesh.host(1).services.catalog.keys(subnetRecords.prefix())).toEqual([
          subnetRecords.key(mesh.host(1).id),
        ]);

        const { id: hostId } = mesh.host(1);
        await deployed(mesh, 1, { kind: 'volume.reset', stack: 'team', volume: 'cache', toHostId: hostId });
        await mesh.run(1, { kind: 'host.set', hostId, labels: { 'restored.team.files': 'true' } });
        // The label ends the backoff of the placement, which has grown to a minute.
        await mesh.until(
          'the rest',
          () => replicasOf(mesh, 'cache').length + onEngines(mesh, 'files').length === 2,
          10_000,
        );
      });
      await onRestored(old, { backupId: first }, (mesh) =>
        mesh.until('the older data', () => rowOf(mesh, 'wiki') === 'first').then(() => {}),
      );
    }),
  );

  it(
    'starts what does not fit on a host that joins later, with the volumes that it mounts together',
    scenario(async (old) => {
      await old.run(1, { kind: 'host.set', hostId: old.host(2).id, labels: { disk: 'ssd' } });
      const constraints = [{ label: 'disk', op: '==' as const, values: ['ssd'] }];
      await withData(old, 'db', 'db', { constraints, volumes: [{ name: 'wal', target: '/wal' }] });
      // Each fits on the new host, but not both.
      for (const app of ['one', 'two']) await withData(old, app, app, { memoryBytes: 400 * MiB });
      await backUp(old);

      await onRestored(old, { memoryBytes: 600 * MiB }, async (mesh) => {
        const empty = watchEmptyStarts(mesh, 'db', 'one', 'two');
        await mesh.advance(30_000);
        const reasons = await blockers(mesh);
        expect(reasons['volume team/data']).toContain('disk == ssd');
        expect(reasons['app team/one'] ?? reasons['app team/two']).toContain('needs 400 MiB');
        await join(mesh);
        await mesh.run(1, { kind: 'host.set', hostId: mesh.host(2).id, labels: { disk: 'ssd' } });
        await mesh.until('all apps', () => ['db', 'one', 'two'].every((app) => rowOf(mesh, app) === app), 120_000);
        await mesh.advance(12_000);
        expect(volumesOf(mesh).filter(({ name }) => ['data', 'wal'].includes(name))).toMatchObject([
          { hostName: 'h2' },
          { hostName: 'h2' },
        ]);
        expect([...empty, ...(await report(mesh)).unfinished]).toEqual([]);
      });
    }),
  );

  it('makes the fresh host a name server of its zones, and says which app waits for a worker', () =>
    onMesh({ hosts: 3, workers: [3], latencyMs: 2, hasPublicAddresses: true }, async (old) => {
      const zone = 'apps.example.com';
      await putTarget(old, old.host(1));
      const constraints = [{ label: 'worker-host', op: '==' as const, values: ['true'] }];
      await deployed(old, 1, deployOf('web', 1, { allowWorkers: true, constraints }));
      expect((await lossOf(old, { host: 'h3' })).findings[0]?.command).toBe('shoal host add --worker');
      await old.run(1, {
        kind: 'dns-zone.put',
        name: zone,
        provider: 'mesh',
        ...old.host(1).platform.dnsZones.chooseNameServers(zone, undefined, false),
      });
      for (const host of [`web.${zone}`, 'example.com'])
        await old.run(1, { kind: 'route.put', stack: 'team', app: 'web', host, targetPort: 80 });
      await backUp(old);

      await onRestored(old, { address: '203.0.113.9' }, async (mesh) => {
        await mesh.advance(20_000);
        const { delegation, dns } = await report(mesh);
        expect(delegation.map(({ type, value }) => `${type} ${value}`)).toEqual([`NS ns1.${zone}`, 'A 203.0.113.9']);
        expect(dns.map(({ name }) => name)).toEqual(['example.com']);
        expect(mesh.host(1).dataplane.model?.local.publicDns).toMatchObject({
          zones: [{ name: zone }],
          ingressHosts: [{ addresses: ['203.0.113.9'] }],
        });
        expect((await blockers(mesh))['app team/web']).toContain('shoal host add --worker');
      });
    }));

  it(
    'refuses a wrong passphrase or id, and asks which backup to use if two meshes share the repository',
    scenario(async (old) => {
      const first = await backUp(old);
      const read = (id?: string, passphrase = repository.passphrase) =>
        old.settle(
          readOffsiteBackup({ restic: old.host(1).restic, repository: { ...repository, passphrase }, signal }, id),
        );
      await expect(read(undefined, 'wrong')).rejects.toThrow('passphrase does not open');
      await withData(old, 'db', 'row');
      const ofStack = await begin(old, 1, { kind: 'backup.create', stack: 'team', places: ['main'] });
      await old.finished(1, ofStack);
      await expect(read(backupIdOf(ofStack))).rejects.toThrow('has no such backup');
      await onRestored(old, {}, async (mesh) => {
        await mesh.advance(3_000);
        await mesh.run(1, { kind: 'restore.resume' });
        await backUp(mesh);
      });
      expect((await read()).mesh.meshId).toBe('restored');
      await old.advance(60_000);
      await backUp(old);
      await expect(read()).rejects.toThrow('Several meshes');
      expect((await read(first)).mesh.id).toBe(first);
      // Of two manifests of one backup, the later one counts.
      const older = { path: paths.manifest, chunks: ReadableStream.from([Buffer.from('{"version":1}')]) };
      await old.settle(old.host(1).services.places.get('main').put(older, { backupId: first, signal }));
      await expect(read(first)).rejects.toThrow('has a data format that');
    }),
  );

  it(
    'changes no outside system until it is resumed, and does not catch up on cron ticks',
    scenario(async (old) => {
      const { replicas: _none, ...job } = deployOf('report', 1);
      await deployed(old, 1, { ...job, schedule: '* * * * *' });
      await deployed(old, 1, deployOf('web', 1));
      const nfs = { server: '192.0.2.1', path: '/export' };
      await old.run(1, { kind: 'volume.create', stack: 'team', volume: 'share', nfs });
      await begin(old, 1, deployOf('writer', 0, { volumes: [{ name: 'share', target: '/share' }] }));
      await old.run(1, { kind: 'log-forward.put', name: 'main', url: 'https://collector.test/' });
      await old.run(1, webhookChannel(old.host(1).platform, 'https://hooks.test/secret'));
      const spec = {
        git: { url: 'https://git.test/team/web.git', pollIntervalMs: 60_000 },
        recipe: { type: 'dockerfile' },
        repository: 'team/web',
      } as const;
      await old.run(1, { kind: 'build-definition.put', stack: 'team', name: 'web', spec });
      await old.run(1, { kind: 'acme.put', email: 'ops@example.com', directory: LETS_ENCRYPT_DIRECTORY });
      // It stays down in the restored mesh, which is an incident.
      await withData(old, 'cache', 'left out');
      await old.run(1, { kind: 'volume.update', stack: 'team', volume: 'cache', backup: false });
      await backUp(old);
      const snapshots = () => old.backupServer.repositories.get(repository.address)?.snapshots.size;
      const before = snapshots();

      await onRestored(old, {}, async (mesh) => {
        const { platform, services } = mesh.host(1);
        let posts = 0;
        mesh.postWebhook = async () => void posts++;
        const polls = vi.spyOn(mesh.git, 'findRef');
        const runs = platform.runs({}).length;
        await mesh.advance(3_000);
        await mesh.run(1, { kind: 'route.put', stack: 'team', app: 'web', host: 'web.example.com', targetPort: 80 });
        const writer = await begin(mesh, 1, {
          kind: 'app.scale',
          stack: 'team',
          app: 'writer',
          cluster: 'default',
          replicas: 1,
        });
        expect(JSON.stringify(await mesh.finished(1, writer))).toContain(
          'may still be using the storage of team/share',
        );
        await mesh.advance(150_000);
        const [channel = expect.unreachable()] = listRecords(platform.resources.view, notificationChannels);
        await expect(mesh.settle(platform.notifications.test(channel))).rejects.toThrow('shoal agent restore resume');
        await expect(mesh.run(1, { kind: 'backup.create', places: ['main'] })).rejects.toThrow(
          'shoal agent restore resume',
        );
        await expect(mesh.run(1, { kind: 'previews.refresh', stack: 'team' })).rejects.toThrow(
          'shoal agent restore resume',
        );
        expect([posts, mesh.collectors.lines.size, platform.runs({}).length, snapshots()]).toEqual([
          0,
          0,
          runs,
          before,
        ]);
        expect([polls.mock.calls, mesh.acme.orders]).toEqual([[], []]);
        expect(onEngines(mesh, 'web')).toHaveLength(1);
        expect(platform.view().pausedAt).toBeDefined();
        // A controller that lacks the condition would have failed at its adapter.
        expect(
          services.controllers
            .queues()
            .flatMap(({ definition, failures }) => (failures.total > 0 ? definition.name : [])),
        ).toEqual([]);

        await mesh.run(1, { kind: 'restore.resume' });
        const resumedAtMs = mesh.clock.nowMs();
        await mesh.until('a run', () => platform.runs({}).length > runs, 70_000);
        await mesh.until(
          'the other work',
          () => posts > 0 && polls.mock.calls.length > 0 && mesh.acme.orders.length > 0,
        );
        const ticks = platform
          .runs({})
          .slice(runs)
          .map(({ scheduledAt = '' }) => Date.parse(scheduledAt) > resumedAtMs);
        expect(ticks).not.toContain(false);
        expect(platform.view().pausedAt).toBeUndefined();
      });
    }),
  );
});
