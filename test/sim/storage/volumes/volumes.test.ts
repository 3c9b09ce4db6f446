import { describe, expect, it } from 'vitest';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import {
  begin,
  deployed,
  deployOf,
  drain,
  keptBy,
  onMesh,
  scaleOf,
  settledAt,
} from '../../framework/agent-scenario.ts';
import {
  data,
  db,
  dockerVolumes,
  insertRows,
  onData,
  onlyReplica,
  otherThan,
  powerOff,
  replicasOf,
  three,
  volumesOf,
} from './scenario.ts';

const deployDb = deployOf('db', 1, { volumes: [data] });
const deleteDb = { kind: 'app.delete', stack: 'team', app: 'db' } as const;
const upgrade = { kind: 'app.deploy', ...db, image: 'test:2' } as const;
const scenario = (play: (mesh: MemoryMesh) => Promise<void>) => () => onMesh(three, play);

describe('a volume', () => {
  it(
    'outlives its app, and is deleted only on request',
    scenario(async (mesh) => {
      await deployed(mesh, 1, deployDb);
      const checkRows = insertRows(mesh);
      await expect(mesh.run(1, { kind: 'volume.delete', ...onData })).rejects.toThrow('is used by db');
      await deployed(mesh, 1, deleteDb);
      await deployed(mesh, 2, deployDb);
      await deployed(mesh, 2, upgrade);
      checkRows();
      await deployed(mesh, 1, deleteDb);
      expect(await keptBy(mesh, 1, 'team')).toContain('1 volume');
      await mesh.run(1, { kind: 'volume.delete', ...onData });
      await mesh.until('the data is gone', () => dockerVolumes(mesh).length === 0);
    }),
  );

  it(
    'is not left behind by a failed first deploy',
    scenario(async (mesh) => {
      await expect(
        deployed(mesh, 1, deployOf('db', 1, { volumes: [data], command: ['sh', '-c', 'exit 1'] })),
      ).rejects.toThrow('exit');
      await mesh.until('the volume is gone', () => dockerVolumes(mesh).length + volumesOf(mesh).length === 0);
    }),
  );

  it(
    'adopts a Docker volume once',
    scenario(async (mesh) => {
      const { engine, id: hostId } = mesh.host(2);
      const adopt = (volume: string) =>
        deployed(mesh, 1, { kind: 'volume.create', stack: 'team', volume, hostId, adopt: 'old' });
      await expect(adopt('data')).rejects.toThrow('does not exist on h2');
      engine.volumes.set('old', { labels: {}, options: {}, files: new Map([['a', 'b']]) });
      await adopt('data');
      await expect(adopt('again')).rejects.toThrow('already belongs');
      await deployed(mesh, 1, deployDb);
      expect(onlyReplica(mesh).files.get('a')).toBe('b');
    }),
  );

  it.each(['unreachable', 'missing'])(
    'keeps its replica waiting while it is %s, until a user accepts an empty one',
    (status) =>
      onMesh(three, async (mesh) => {
        await deployed(mesh, 1, deployDb);
        const { host, engineId } = onlyReplica(mesh);
        const other = otherThan(mesh, host);
        await mesh.advance(1_000);
        if (status === 'unreachable') {
          powerOff(mesh, host);
          host.dataplane.isDown = true;
        } else {
          host.engine.volumes.clear();
          await mesh.settle(host.engine.remove(engineId, new AbortController().signal));
        }
        await mesh.advance(60_000);
        expect(replicasOf(mesh)).toHaveLength(0);
        expect(volumesOf(mesh)).toMatchObject([
          { status, detail: expect.stringMatching(/no backup of the volume.*volume reset/) },
        ]);
        await deployed(mesh, other.number, { kind: 'volume.reset', ...onData, toHostId: other.id });
        await settledAt(mesh, 'db', 1, [other], 5_000);
      }),
  );

  it(
    'says how to free an app whose constraint names the lost host',
    scenario(async (mesh) => {
      const [other, lost] = [mesh.host(1), mesh.host(2)];
      const pinnedTo = ({ name }: MemoryHost, replicas: number) =>
        deployOf('db', replicas, { volumes: [data], constraints: [{ label: 'host', op: '==', values: [name] }] });
      const { signal } = new AbortController();
      const chooseHost = () => mesh.settle(other.platform.volumes.chooseHost('team', 'data', other.name, signal));
      await deployed(mesh, 1, pinnedTo(lost, 1));
      powerOff(mesh, lost);
      lost.dataplane.isDown = true;
      await mesh.advance(60_000);
      await expect(chooseHost()).rejects.toThrow('shoal deploy team/db --from latest --replicas 0');
      await deployed(mesh, 1, pinnedTo(other, 0));
      await deployed(mesh, 1, { kind: 'volume.reset', ...onData, toHostId: await chooseHost() });
      await deployed(mesh, 1, scaleOf('db', 1));
      await settledAt(mesh, 'db', 1, [other], 5_000);
    }),
  );

  it(
    'is found again on a host with a new identity',
    scenario(async (mesh) => {
      await deployed(mesh, 1, deployDb);
      const checkRows = insertRows(mesh);
      await mesh.advance(1_000);
      const { host } = onlyReplica(mesh);
      const rejoined = otherThan(mesh, host);
      powerOff(mesh, host);
      await mesh.run(rejoined.number, { kind: 'host.remove', hostId: host.id, force: true });
      await mesh.advance(20_000);
      expect(replicasOf(mesh)).toHaveLength(0);
      await mesh.stopAgent(rejoined.number);
      for (const [name, volume] of host.engine.volumes) rejoined.engine.volumes.set(name, volume);
      await mesh.restart(rejoined.number);
      await settledAt(mesh, 'db', 1);
      checkRows();
    }),
  );
});

describe('sharing', () => {
  it(
    'must be declared before a second replica or app writes',
    scenario(async (mesh) => {
      await expect(mesh.run(1, { ...deployDb, replicas: 2 })).rejects.toThrow('data:/data:per-replica');
      await deployed(mesh, 1, deployDb);
      await expect(mesh.run(1, scaleOf('db', 2))).rejects.toThrow('data:/data:shared');
      await expect(mesh.run(1, { kind: 'autoscale.set', ...db, policy: { min: 1, max: 2 } })).rejects.toThrow(
        'Several',
      );
      await expect(mesh.run(1, { ...deployDb, app: 'other' })).rejects.toThrow('already writes');
    }),
  );

  it(
    'lets only one of two undeclared writers start if they are deployed at once',
    scenario(async (mesh) => {
      const results = await mesh.settle(
        Promise.all([mesh.begin(1, deployDb), mesh.begin(2, { ...deployDb, app: 'other' })]),
      );
      for (const { operationId = '' } of results) await mesh.finished(1, operationId, 180_000);
      expect([...replicasOf(mesh), ...replicasOf(mesh, 'other')]).toHaveLength(1);
    }),
  );

  it(
    'gives all replicas and apps the same copy of a shared volume',
    scenario(async (mesh) => {
      const volumes = [{ ...data, sharing: 'shared' as const }];
      const ids = [
        await begin(mesh, 1, deployOf('db', 3, { volumes })),
        await begin(mesh, 2, deployOf('other', 2, { volumes })),
      ];
      for (const id of ids) expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded' });
      expect(dockerVolumes(mesh)).toEqual(['team.data']);
    }),
  );

  it(
    'keeps the data of each replica apart through scaling and upgrades',
    scenario(async (mesh) => {
      await deployed(mesh, 1, deployDb);
      onlyReplica(mesh).files.set('0', 'x');
      await deployed(mesh, 1, deployOf('db', 4, { volumes: [{ ...data, sharing: 'per-replica' }] }));
      for (const { files, replica } of replicasOf(mesh)) if (replica > 0) files.set(String(replica), 'x');
      for (const command of [scaleOf('db', 2), upgrade, scaleOf('db', 4)]) await deployed(mesh, 1, command);
      expect(
        replicasOf(mesh)
          .map(({ replica, files }) => `${replica}:${[...files.keys()]}`)
          .sort(),
      ).toEqual(['0:0', '1:1', '2:2', '3:3']);
    }),
  );
});

describe("an image's VOLUME", () => {
  const withImage = (play: (mesh: MemoryMesh) => Promise<void>) =>
    scenario(async (mesh) => {
      for (const { engine } of mesh.hosts)
        for (const image of ['test:1', 'test:2']) engine.imageVolumes.set(image, ['/data']);
      await deployed(mesh, 1, deployOf('db', 1));
      await play(mesh);
    });

  it(
    'keeps its data through an upgrade, and cannot be hidden by accident',
    withImage(async (mesh) => {
      const checkRows = insertRows(mesh);
      await mesh.advance(100);
      await deployed(mesh, 1, upgrade);
      checkRows();
      expect(volumesOf(mesh)).toMatchObject([{ name: 'db_data', image: { path: '/data' }, users: [{ app: 'db' }] }]);
      await expect(mesh.run(1, deployDb)).rejects.toThrow('Mount "db_data"');
    }),
  );

  it(
    'does not tie its replica to a host while it is empty',
    withImage(async (mesh) => {
      const first = onlyReplica(mesh).host;
      expect(await mesh.finished(1, await drain(mesh, 1, first.number))).toMatchObject({ state: 'succeeded' });
      await settledAt(mesh, 'db', 1);
      await mesh.advance(2_000);
      powerOff(mesh, onlyReplica(mesh).host);
      await settledAt(mesh, 'db', 1);
      expect(first.engine.volumes.size).toBe(0);
    }),
  );

  it(
    'moves with a drain if its app first writes to it while stopping',
    withImage(async (mesh) => {
      const { host, files } = onlyReplica(mesh);
      const stop = host.engine.stop.bind(host.engine);
      host.engine.stop = (...args) => {
        files.set('dump.rdb', 'keys');
        return stop(...args);
      };
      expect(await mesh.finished(1, await drain(mesh, 1, host.number))).toMatchObject({ state: 'succeeded' });
      expect(onlyReplica(mesh).host.name).not.toBe(host.name);
      expect(onlyReplica(mesh).files.get('dump.rdb')).toBe('keys');
    }),
  );

  it(
    'is not kept if it is marked as scratch',
    withImage(async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 1, { scratch: [data] }));
      await mesh.until('the volume is gone', () => volumesOf(mesh).length === 0);
    }),
  );
});

describe('an NFS volume', () => {
  const nfs = { server: 'nas', path: '/export' };

  it(
    'refuses options outside the allow-list, and names an unreachable server',
    scenario(async (mesh) => {
      for (const option of ['bind', 'soft,bind', 'addr=other'])
        await expect(
          mesh.run(1, { kind: 'volume.create', ...onData, nfs: { ...nfs, options: [option] } }),
        ).rejects.toThrow('not allowed');
      await mesh.run(1, { kind: 'volume.create', ...onData, nfs });
      await expect(deployed(mesh, 1, deployDb)).rejects.toThrow('cannot reach the NFS server nas on port 2049');
    }),
  );

  it(
    "is mounted by its checked address if it is a team's",
    scenario(async (mesh) => {
      mesh.prober.set(2049, true);
      await mesh.addTeam('team');
      await mesh.run(1, { kind: 'grant.set', team: 'team', cluster: 'default', privileges: ['nfs'] });
      await mesh.run(1, { kind: 'volume.create', ...onData, nfs });
      await mesh.run(1, { kind: 'owner.set', type: 'stack', name: onData.stack, team: 'team', from: null });
      await deployed(mesh, 1, deployDb);
      expect([...onlyReplica(mesh).host.engine.volumes.values()]).toMatchObject([
        { options: { o: 'addr=192.0.2.1,nfsvers=4' } },
      ]);
    }),
  );

  it(
    'has one writer through upgrades and drains, and fails over only if a user opts in',
    scenario(async (mesh) => {
      mesh.prober.set(2049, true);
      await mesh.run(1, { kind: 'volume.create', ...onData, nfs });
      let mostWriters = 0;
      mesh.clock.every(20, () => {
        mostWriters = Math.max(mostWriters, replicasOf(mesh).length);
      });
      for (const command of [deployDb, upgrade]) await deployed(mesh, 1, command);
      const first = onlyReplica(mesh).host;
      expect([...first.engine.volumes.values()]).toMatchObject([
        { options: { type: 'nfs', device: ':/export', o: 'addr=nas,nfsvers=4' } },
      ]);
      await mesh.finished(1, await drain(mesh, 1, first.number));
      await mesh.advance(3_000);
      mesh.kill(onlyReplica(mesh).host.number);
      await mesh.advance(60_000);
      expect(mostWriters).toBe(1);
      await mesh.run(first.number, { kind: 'volume.update', ...onData, failover: true });
      await settledAt(mesh, 'db', 1, mesh.running);
    }),
  );
});
