import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onDb, withDatabase } from '../../data/databases/scenario.ts';
import {
  begin,
  deployed,
  deployOf,
  keptBy,
  MiB,
  onMesh,
  scaleOf,
  seeds,
  settledAt,
} from '../../framework/agent-scenario.ts';
import { intBetween, makeRng, sample } from '../../framework/rng.ts';
import { pulling, push, testImage } from '../../images/registry/image-scenario.ts';
import {
  data,
  dockerVolumes,
  onData,
  onlyReplica,
  otherThan,
  replicasOf,
  three,
  volumesOf,
} from '../../storage/volumes/scenario.ts';

const web = { stack: 'team', app: 'web' };
const withFile = (content: string) => ({ files: [{ path: '/etc/app.conf', content }], env: { SIDE: content } });
const attached = { networks: [{ name: 'lan' }], secrets: [{ name: 'key' }] };
const deletions: readonly Command[] = [
  { kind: 'network.delete', network: 'lan' },
  { kind: 'secret.delete', stack: 'team', secret: 'key' },
];
const sidesOf = (mesh: MemoryMesh) =>
  mesh
    .host(3)
    .platform.versions('team', 'web')
    .map(({ spec }) => spec.env?.SIDE);

async function deployAttached(mesh: MemoryMesh): Promise<void> {
  const encrypted = mesh.host(1).platform.secrets.encrypt('team', 'key', Buffer.from('value'));
  await mesh.run(1, { kind: 'secret.set', stack: 'team', secret: 'key', encrypted });
  await mesh.run(1, { kind: 'network.create', network: 'lan' });
  await deployed(mesh, 1, deployOf('web', 2, { ...withFile('first'), ...attached }));
}

async function cut(mesh: MemoryMesh, number = 3): Promise<void> {
  await mesh.advance(1_000);
  mesh.partition(
    [number],
    [1, 2, 3].filter((other) => other !== number),
  );
  await mesh.advance(45_000);
}

async function heal(mesh: MemoryMesh): Promise<void> {
  mesh.heal();
  await mesh.advance(30_000);
  for (const { platform } of mesh.hosts) expect(platform.danglingReferences()).toEqual([]);
}

describe.each(seeds(2))('after a partition heals (seed %i)', (seed) => {
  const options = { ...three, seed };

  it('an app that survives its deletion has its versions, files, secret, network, image, route and stack', () =>
    onMesh(options, async (mesh) => {
      await deployAttached(mesh);
      const image = testImage('one', MiB);
      await push(mesh, 1, image, 'team/app', '1');
      const spec = { image: 'team/app:1', env: { SIDE: 'pushed' } };
      await mesh.run(1, { kind: 'version.create', ...web, spec, resolvedImage: `team/app@${image.digest}` });
      await mesh.run(1, { kind: 'route.put', ...web, host: 'a.test', targetPort: 80 });
      await cut(mesh);
      await deployed(mesh, 3, { kind: 'app.delete', ...web });
      await mesh.advance(15_000);
      for (const command of deletions) await mesh.run(3, command);
      expect(await keptBy(mesh, 3, 'team')).toBeUndefined();
      await mesh.run(3, { kind: 'image.delete', repository: 'team/app', digest: image.digest });
      await deployed(mesh, 1, scaleOf('web', 3));
      await heal(mesh);
      expect(sidesOf(mesh)).toEqual(['first', 'pushed']);
      expect(mesh.host(3).platform.ingress.routes({ stack: 'team' })).toMatchObject([{ host: 'a.test' }]);
      await deployed(mesh, 3, scaleOf('web', 5));
      await mesh.settle(pulling(mesh.host(3), 'team/app', image.digest));
    }));

  it('an app that survives its deletion does not take its domain back from another app', () =>
    onMesh(options, async (mesh) => {
      await deployAttached(mesh);
      await mesh.run(1, { kind: 'route.put', ...web, host: 'a.test', targetPort: 80 });
      await cut(mesh);
      await deployed(mesh, 3, { kind: 'app.delete', ...web });
      await deployed(mesh, 3, deployOf('site', 1));
      await mesh.run(3, { kind: 'route.put', ...web, app: 'site', host: 'a.test', targetPort: 80 });
      await mesh.advance(15_000);
      await deployed(mesh, 1, scaleOf('web', 3));
      await heal(mesh);
      expect(mesh.host(1).platform.ingress.routes({ stack: 'team' })).toMatchObject([{ app: 'site' }]);
    }));

  it.each(['network', 'image'])('an app that has not changed gets back its deleted %s', (kind) =>
    onMesh(options, async (mesh) => {
      const image = testImage('one', MiB);
      await push(mesh, 1, image, 'team/app', '1');
      await mesh.run(1, { kind: 'network.create', network: 'lan' });
      const steward = mesh.stewardOf('apps/team/web');
      const other = (steward % 3) + 1;
      await cut(mesh, other);
      await deployed(mesh, steward, deployOf('web', 1, { networks: attached.networks }));
      const resolvedImage = `team/app@${image.digest}`;
      await mesh.run(steward, { kind: 'version.create', ...web, spec: { image: 'team/app:1' }, resolvedImage });
      await mesh.advance(60_000);
      if (kind === 'network') await mesh.run(other, { kind: 'network.delete', network: 'lan' });
      else await mesh.run(other, { kind: 'image.delete', repository: 'team/app', digest: image.digest });
      await heal(mesh);
      expect(mesh.host(other).platform.events({ kind: 'app.restored' })).not.toEqual([]);
    }),
  );

  it('a later deletion also deletes the versions of the other side', () =>
    onMesh(options, async (mesh) => {
      await deployAttached(mesh);
      await cut(mesh);
      await deployed(mesh, 1, deployOf('web', 2, withFile('second')));
      await deployed(mesh, 3, { kind: 'app.delete', ...web });
      for (const command of deletions) await mesh.run(3, command);
      expect(await keptBy(mesh, 3, 'team')).toBeUndefined();
      await heal(mesh);
      expect(sidesOf(mesh)).toEqual([]);
      expect(mesh.host(1).platform.stacks.list()).toEqual([]);
    }));

  it.each([true, false])(
    'a failed first deploy leaves the app of the other side intact (edited later: %s)',
    (isEdited) =>
      onMesh(options, async (mesh) => {
        await cut(mesh);
        await deployed(mesh, 1, deployOf('web', 1, withFile('good')));
        const failed = await mesh.finished(3, await begin(mesh, 3, deployOf('web', 1, { image: 'unknown:1' })));
        expect(failed.state).toBe('failed');
        if (isEdited) await mesh.run(1, { kind: 'app.put', ...web, description: 'edited' });
        const { engineId } = onlyReplica(mesh, 'web');
        await heal(mesh);
        expect(sidesOf(mesh)).toEqual(['good']);
        expect(onlyReplica(mesh, 'web').engineId).toBe(engineId);
        await deployed(mesh, 3, scaleOf('web', 3));
      }),
  );

  it('an app whose first deploy was superseded does not return when that of the other side fails', () =>
    onMesh(options, async (mesh) => {
      const ids: string[] = [];
      // Each deploy waits for the hosts that have just gone down, so both still run when the partition heals.
      await mesh.advance(1_000);
      mesh.partition([3], [1, 2]);
      await mesh.advance(10_000);
      for (const via of [3, 1]) ids.push(await begin(mesh, via, deployOf('web', 3, { memoryBytes: 2 ** 40 })));
      await heal(mesh);
      const { platform } = mesh.host(1);
      expect(ids.map((id) => platform.operation(id)?.state).sort()).toEqual(['failed', 'superseded']);
      expect([platform.apps('team'), platform.versions('team', 'web')]).toEqual([[], []]);
    }));

  it.each([true, false])('two different v1 are kept, and the later keeps its containers (same app: %s)', (isSameApp) =>
    onMesh(options, async (mesh) => {
      if (isSameApp) await mesh.run(1, { kind: 'app.put', ...web });
      await cut(mesh);
      await deployed(mesh, 3, deployOf('web', 1, withFile('loser')));
      const loser = onlyReplica(mesh, 'web');
      await deployed(mesh, 1, deployOf('web', 1, withFile('winner')));
      const { engineId, host } =
        replicasOf(mesh, 'web').find((each) => each.host !== loser.host) ?? expect.unreachable();
      await mesh.run(3, { kind: 'app.put', ...web, description: 'edited' });
      await heal(mesh);
      expect(sidesOf(mesh)).toEqual(['winner', 'loser']);
      expect(replicasOf(mesh, 'web').map((each) => [each.host.name, each.engineId])).toEqual([[host.name, engineId]]);
      await mesh.run(1, { kind: 'version.delete', ...web, version: 2 });
      await mesh.advance(5_000);
      expect(sidesOf(mesh)).toEqual(['winner']);
    }),
  );

  it.each([true, false])(
    'an app never starts empty on a volume that the other side deleted (data left: %s)',
    (hasData) =>
      onMesh(options, async (mesh) => {
        await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
        const { host, files } = onlyReplica(mesh);
        files.set('rows', '7');
        const deleter = hasData ? otherThan(mesh, host) : host;
        await cut(mesh, deleter.number);
        await deployed(mesh, deleter.number, { kind: 'app.delete', stack: 'team', app: 'db' });
        await mesh.run(deleter.number, { kind: 'volume.delete', ...onData });
        await mesh.advance(5_000);
        await mesh.run(otherThan(mesh, deleter).number, {
          kind: 'app.put',
          stack: 'team',
          app: 'db',
          description: 'edited',
        });
        await heal(mesh);
        expect(replicasOf(mesh).map((replica) => replica.files.get('rows'))).toEqual(hasData ? ['7'] : []);
        expect(volumesOf(mesh).map(({ status }) => status === 'missing')).toEqual([!hasData]);
        expect(dockerVolumes(mesh)).toHaveLength(hasData ? 1 : 0);
      }),
  );

  it('a deleted volume is listed again if the other side has given it a new copy', () =>
    onMesh(options, async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
      const { host } = onlyReplica(mesh);
      await deployed(mesh, 1, { kind: 'app.delete', stack: 'team', app: 'db' });
      await cut(mesh, host.number);
      await deployed(mesh, host.number, { kind: 'volume.reset', ...onData, toHostId: host.id });
      await mesh.run(otherThan(mesh, host).number, { kind: 'volume.delete', ...onData });
      await heal(mesh);
      expect(volumesOf(mesh)).toMatchObject([{ name: 'data', status: 'ready' }]);
    }));

  it('a deploy that follows the deletion of its volume keeps its new, empty volume', () =>
    onMesh(options, async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
      const { host, files } = onlyReplica(mesh);
      files.set('rows', '7');
      const via = otherThan(mesh, host).number;
      await cut(mesh, host.number);
      await deployed(mesh, via, { kind: 'app.delete', stack: 'team', app: 'db' });
      await mesh.run(via, { kind: 'volume.delete', ...onData });
      await deployed(mesh, via, deployOf('db', 1, { volumes: [data] }));
      await heal(mesh);
      expect(onlyReplica(mesh).files.size).toBe(0);
      expect(dockerVolumes(mesh)).toHaveLength(1);
    }));
});

it(
  'a database whose server survives its removal is a database again',
  withDatabase(async (db, mesh) => {
    const { host } = onlyReplica(mesh);
    db.servers[0]?.files.set('rows', '7');
    const remover = otherThan(mesh, host).number;
    await cut(mesh, remover);
    await deployed(mesh, remover, { kind: 'database.delete', ...onDb, volumes: true });
    await deployed(mesh, host.number, { kind: 'app.restart', stack: 'team', app: 'db', cluster: 'default' });
    await heal(mesh);
    expect([db.record?.status, db.rows]).toEqual(['active', '7']);
  }),
);

it.each(seeds(8))('random edits on both sides of a partition leave an app whole (seed %i)', (seed) =>
  onMesh({ ...three, seed }, async (mesh) => {
    const rng = makeRng(seed);
    await deployAttached(mesh);
    await cut(mesh);
    for (let step = 0; step < 16; step++) {
      const edits: (readonly Command[])[] = [
        [deployOf('web', 2, withFile(`plain ${step}`))],
        [deployOf('web', 2, { ...withFile(`attached ${step}`), ...attached })],
        [deployOf('web', 1, { image: 'unknown:1' })],
        [scaleOf('web', intBetween(rng, 1, 3))],
        [{ kind: 'app.rollback', ...web, cluster: 'default' }],
        [{ kind: 'app.put', ...web, keepVersions: intBetween(rng, 1, 3) }],
        [{ kind: 'version.delete', ...web, version: intBetween(rng, 1, 3) }],
        [{ kind: 'app.delete', ...web }],
        deletions,
      ];
      const via = rng() < 0.5 ? 1 : 3;
      for (const command of sample(rng, edits, 1).flat())
        await mesh.run(via, command).catch((error: unknown) => expect(error).toBeInstanceOf(ShoalError));
      await mesh.advance(intBetween(rng, 100, 6_000));
    }
    await heal(mesh);
    const { platform } = mesh.host(2);
    const app = platform.app('team', 'web')?.item;
    const stored = platform.versions('team', 'web').map(({ number, id }) => [number, id]);
    expect(Object.fromEntries(stored)).toEqual(app?.versionIds ?? {});
    if (app?.deployments[0] === undefined) return;
    await mesh.run(2, scaleOf('web', 4));
    await settledAt(mesh, 'web', 4);
  }),
);
