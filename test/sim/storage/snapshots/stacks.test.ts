import { expect, it, vi } from 'vitest';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { linksOn } from '../../data/links/link-scenario.ts';
import { deployed, deployOf, keptBy, seeds } from '../../framework/agent-scenario.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { data, dockerVolumes, onlyReplica, powerOff } from '../volumes/scenario.ts';
import { type Shop, services, take, withShop, withSnapshot } from './stack-scenario.ts';

const noticesOf = (shop: Shop, request = {}) => {
  const { errors, notices } = shop.via.platform.stackSnapshots.planRestore(
    'shop',
    shop.list().at(-1)?.id ?? '',
    request,
  );
  return [...errors, ...notices].map(({ detail }) => detail).join('\n');
};

/** Keeps a host's containers running for this long after they are asked to stop. */
function stopSlowly({ mesh, second: { engine } }: Shop, ms: number): void {
  const stop = engine.stop.bind(engine);
  vi.spyOn(engine, 'stop').mockImplementation(async (...args) => {
    await pause(mesh.clock, ms, context.signal);
    return stop(...args);
  });
}

it('restores all volumes as one, keeps the replaced copies, and says what differs', () =>
  withSnapshot(async (shop) => {
    const { mesh, stack, via } = shop;
    expect(noticesOf(shop)).toBe('');
    await stack.up({ ...services, more: 'volumes: ["/srv:/srv", "/etc/app:/etc/app:ro"]' });
    await mesh.advance(500);
    expect(noticesOf(shop)).toContain('shoal stack rollback shop --to 1');
    const checkNoMix = shop.watchForMix();
    shop.slowDown(shop.second, 5_000);
    const id = await shop.begin(await shop.restoreOf());
    await mesh.advance(4_000);
    expect(shop.read()).toEqual(['changed', 'changed']);
    const [{ id: snapshot = '' } = {}] = shop.list();
    const remove = { kind: 'stack-snapshot.delete', stack: 'shop', snapshot } as const;
    await expect(mesh.run(1, remove)).rejects.toThrow('is being restored');
    await expect(mesh.run(1, take)).rejects.toMatchObject({ code: 'in-progress' });
    expect(await shop.problemOf(id)).toBeUndefined();
    expect(shop.read()).toEqual(['saved', 'saved']);
    checkNoMix();
    expect(via.platform.volumes.list('shop').map(({ oldCopies }) => oldCopies)).toMatchObject(
      Array(2).fill([{ expiresAt: expect.any(String) }]),
    );

    const member = { kind: 'snapshot.delete', stack: 'shop', snapshot: shop.members()[0]?.id ?? '' } as const;
    await expect(mesh.run(1, member)).rejects.toThrow(`shoal stack snapshot rm shop ${snapshot}`);
    await shop.succeeds(take);
    expect(shop.list()[1]?.notices).toMatchObject([{ detail: 'The snapshot leaves out host paths: /srv.' }]);
    await mesh.run(via.number, remove);
    expect([shop.list().length, shop.members().length]).toEqual([1, 2]);

    await shop.succeeds({ kind: 'stack.delete', stack: 'shop', volumes: true });
    expect(await keptBy(mesh, 1, 'shop')).toContain('snapshot');
    await shop.succeeds(await shop.restoreOf());
    await stack.up(services);
    await shop.runs('saved');
  }));

it('changes nothing if one host cannot fill its copy, or a user cancels', () =>
  withSnapshot(async (shop) => {
    const { mesh, second } = shop;
    const before = [dockerVolumes(mesh), onlyReplica(mesh).engineId];
    shop.slowDown(second, 3_000);
    second.volumeFiles.freeBytes = 0;
    expect(await shop.problemOf(await shop.begin(await shop.restoreOf()))).toMatch(/No space.*No volume was changed/s);
    await shop.areIdle();
    second.volumeFiles.freeBytes = 100;
    stopSlowly(shop, 5_000);
    await mesh.until('the cleanup', () => dockerVolumes(mesh).length === 2);
    expect([dockerVolumes(mesh), onlyReplica(mesh).engineId]).toEqual(before);
    const operationId = await shop.begin(await shop.restoreOf());
    await mesh.until('one has stopped', () => shop.read().length === 1);
    await mesh.cancel(1, operationId);
    expect(await shop.problemOf(operationId)).toContain('No volume was changed');
    await shop.areIdle();
    await shop.runs('changed');
  }));

const moments = {
  filling: (shop: Shop, id: string) => shop.operation(id).steps.some(({ phase }) => phase === 'stopping'),
  'half stopped': (shop: Shop, id: string) => shop.operation(id).steps.some(({ phase }) => phase === 'finalizing'),
  switched: (shop: Shop, id: string) => shop.operation(id).phase === 'starting',
};

// The first host is fast, and the second is slow to fill and to stop.
const faults = [
  ['steward', 'loses power', 'filling', 'saved'],
  ['steward', 'loses power', 'half stopped', 'saved'],
  ['steward', 'is cut off', 'half stopped', 'saved'],
  ['first', 'restarts its agent', 'filling', 'changed'],
  ['first', 'restarts its agent', 'half stopped', 'saved'],
  ['first', 'loses power', 'half stopped', 'saved'],
  ['first', 'is cut off', 'half stopped', 'saved'],
  ['second', 'loses power', 'filling', 'changed'],
  ['second', 'is cut off', 'half stopped', 'changed'],
  ['second', 'loses power', 'switched', 'saved'],
] as const;

it.for(
  faults.flatMap(([role, fault, moment, expected]) =>
    seeds(1).map((seed) => ({ role, fault, moment, expected, seed })),
  ),
)(
  'never mixes data if the $role host $fault when the restore is $moment (seed $seed)',
  ({ role, fault, moment, expected, seed }) =>
    withSnapshot(
      async (shop) => {
        const { mesh, steward, first, second } = shop;
        const victim = shop[role];
        shop.via = role === 'steward' ? first : steward;
        shop.slowDown(second, 8_000);
        stopSlowly(shop, 8_000);
        const checkNoMix = shop.watchForMix();
        const id = await shop.begin(await shop.restoreOf());
        await mesh.until(moment, () => moments[moment](shop, id));
        if (fault === 'is cut off')
          mesh.partition(
            [victim.number],
            mesh.hosts.flatMap((host) => (host === victim ? [] : host.number)),
          );
        else if (fault === 'loses power') powerOff(mesh, victim);
        else mesh.kill(victim.number);
        if (fault === 'restarts its agent') await mesh.restart(victim.number);
        const problem = await shop.problemOf(id);
        expect(problem === undefined ? 'saved' : 'changed', problem).toBe(expected);
        if (fault === 'is cut off') {
          await mesh.advance(45_000);
          mesh.heal();
        } else if (fault === 'loses power') {
          victim.engine.recover();
          await mesh.restart(victim.number);
        }
        await shop.areIdle();
        await shop.runs(expected);
        await mesh.advance(10_000);
        expect([shop.read(), shop.operation(id).problem?.detail]).toEqual([[expected, expected], problem]);
        checkNoMix();
      },
      { seed },
    ),
);

it('refuses a snapshot while a host is down, and restores its volume on another', () =>
  withSnapshot(async (shop) => {
    const { mesh, first, second } = shop;
    powerOff(mesh, second);
    await mesh.until('the loss', () => first.platform.volumes.list()[1]?.status === 'unreachable');
    await expect(mesh.run(first.number, take)).rejects.toThrow(`"shop/two" is on ${second.name}, which is unreachable`);
    await shop.succeeds(await shop.restoreOf());
    await shop.runs('saved');
  }));

it.for(['steward', 'second'] as const)('finishes a snapshot, or leaves nothing of it, if the %s host dies', (role) =>
  withShop(async (shop) => {
    const { mesh, second } = shop;
    const archive = second.volumeFiles.archive.bind(second.volumeFiles);
    vi.spyOn(second.volumeFiles, 'archive').mockImplementation(async function* (volume, signal) {
      await pause(mesh.clock, 5_000, signal);
      yield* archive(volume, signal);
    });
    const id = await shop.begin(take);
    await mesh.until('one member', () => shop.members().length === 1);
    expect(shop.list()).toEqual([]);
    powerOff(mesh, shop[role]);
    const problem = await shop.problemOf(id);
    await shop.areIdle();
    await mesh.advance(2_000);
    expect([problem, shop.list().length, shop.members().length]).toEqual(
      role === 'steward' ? [undefined, 1, 2] : [expect.stringContaining('No snapshot was taken'), 0, 0],
    );
  }),
);

it('does not roll back a database that another stack uses, unless asked to', () =>
  withShop(async (shop) => {
    const { mesh } = shop;
    const links = linksOn(mesh);
    await links.create('data/pg');
    await links.link('data/pg', 'shop');
    const files = () => {
      const { hostName, dockerName = '' } = shop.via.platform.volumes.list('data')[0] ?? {};
      return (
        mesh.hosts.find(({ name }) => name === hostName)?.engine.volumes.get(dockerName)?.files ?? expect.unreachable()
      );
    };
    files().set('row', 'saved');
    await shop.succeeds(take);
    expect(shop.members().map(({ stack }) => stack)).toEqual(['data', 'shop', 'shop']);
    expect(noticesOf(shop)).toBe('');
    await stackOn(mesh, 'blog').up({ web: '' });
    await links.link('data/pg', 'blog');
    files().set('row', 'changed');
    await expect(shop.restoreOf()).rejects.toThrow('"data/pg" is also used by blog');
    await expect(shop.restoreOf({ skipDatabases: ['pg'] })).rejects.toThrow('has no database "pg"');
    const skip = { skipDatabases: ['data/pg'] };
    expect(noticesOf(shop, skip)).toContain(
      'keep their current data, which may not match the snapshot: data/pg-data-1',
    );
    await shop.succeeds(await shop.restoreOf(skip));
    expect(files().get('row')).toBe('changed');
    await shop.succeeds(await shop.restoreOf({ includeDatabases: ['data/pg'] }));
    expect(files().get('row')).toBe('saved');
  }));

it("fills another stack of the same team, but not another team's", () =>
  withSnapshot(async (shop) => {
    const { mesh } = shop;
    const { targets } = (await shop.restoreOf()) as CommandOf<'stack-snapshot.restore'>;
    const into = (stack: string) =>
      ({ kind: 'stack-snapshot.restore', stack, targets: targets.map((target) => ({ ...target, stack })) }) as const;
    await mesh.run(1, { kind: 'team.put', team: 'blue' });
    const eve = { actor: { id: 'eve', role: 'member', teams: [{ team: 'blue', role: 'developer' }] } } as const;
    await mesh.run(1, { kind: 'stack.put', stack: 'theirs' }, eve);
    for (const command of [into('theirs'), { ...into('shop'), stack: 'theirs' }, into('shop'), take])
      await expect(mesh.run(1, command, eve)).rejects.toMatchObject({ code: 'not-found' });

    await mesh.run(shop.via.number, { kind: 'stack.put', stack: 'team' });
    await shop.succeeds(into('team'));
    await deployed(mesh, 1, deployOf('copy', 1, { volumes: [{ ...data, name: 'two' }] }));
    expect([onlyReplica(mesh, 'copy').files.get('row'), shop.read()]).toEqual(['saved', ['changed', 'changed']]);
  }));

it('copies all hosts at one instant, also for more stacks at once than a host has slots', () =>
  withShop(async (shop) => {
    const { mesh, first, second } = shop;
    const others = ['b', 'c', 'd', 'e'];
    for (const stack of others) {
      for (const [volume, { id: hostId }] of [
        ['one', second],
        ['two', first],
      ] as const)
        await deployed(mesh, 1, { kind: 'volume.create', stack, volume, hostId });
      await stackOn(mesh, stack).up({ web: 'volumes: ["one:/data"]', more: 'volumes: ["two:/data"]' });
    }
    // A request writes to both services, so it waits while either is paused.
    second.volumeFiles.cloneMs = { live: 2_000, final: 100 };
    let requests = 0;
    const load = mesh.clock.every(5, () => shop.read().length === 2 && shop.write(String(++requests)));
    const archive = second.volumeFiles.archive.bind(second.volumeFiles);
    vi.spyOn(second.volumeFiles, 'archive').mockImplementation(async function* (volume, signal) {
      await pause(mesh.clock, 5_000, signal);
      yield* archive(volume, signal);
    });
    const ids: string[] = [];
    for (const stack of ['b', 'c', 'd', 'shop']) ids.push(await shop.begin({ ...take, stack }));
    await expect(shop.begin({ ...take, stack: 'e' })).rejects.toThrow('Too many stacks');
    ids.push(await shop.begin({ kind: 'snapshot.create', stack: 'e', volume: 'one' }));
    for (const id of ids) expect(await shop.problemOf(id)).toBeUndefined();
    load();
    await shop.succeeds(await shop.restoreOf());
    const [row = '', other] = shop.read();
    expect([Number(row) < requests, other]).toEqual([true, row]);
  }));

it("counts towards the team's quota, and leaves nothing if it does not fit", () =>
  withSnapshot(async (shop) => {
    const { mesh } = shop;
    await mesh.run(1, { kind: 'team.put', team: 'red' });
    await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'shop', team: 'red', from: null });
    await mesh.run(1, {
      kind: 'quota.set',
      team: 'red',
      snapshotBytes: Math.floor((shop.list()[0]?.storedBytes ?? 0) * 1.8),
    });
    await mesh.advance(1_000);
    expect(await shop.problemOf(await shop.begin(take))).toContain('of snapshots');
    await mesh.advance(2_000);
    expect([shop.list().length, shop.members().length]).toEqual([1, 2]);
  }));
