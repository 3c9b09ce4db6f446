import { expect, it, vi } from 'vitest';
import { restoreChunkRecords } from '../../../../../agent/data/backups/restore/records.ts';
import { pause } from '../../../../../agent/foundation/lib/pause.ts';
import { backupRecords } from '../../../../../agent/storage/archives/records.ts';
import { copyRecords } from '../../../../../agent/storage/volumes/records.ts';
import { backupIdOf } from '../../../../../protocol/ids.ts';
import { begin, seeds } from '../../../framework/agent-scenario.ts';
import { atEveryStep } from '../../../framework/every-step.ts';
import { context } from '../../../stacks/deploys/stack-scenario.ts';
import { dockerVolumes, onlyReplica, powerOff } from '../../../storage/volumes/scenario.ts';
import { type Shop, services, withBackup } from './scenario.ts';

/** Keeps a host's containers running for this long after they are asked to stop. */
function stopSlowly({ mesh, second: { engine } }: Shop, ms: number): void {
  const stop = engine.stop.bind(engine);
  vi.spyOn(engine, 'stop').mockImplementation(async (...args) => {
    await pause(mesh.clock, ms, context.signal);
    return stop(...args);
  });
}

it('changes nothing if one host cannot fill its copy, or a user cancels', () =>
  withBackup(async (shop) => {
    const { mesh, second } = shop;
    const before = [dockerVolumes(mesh), onlyReplica(mesh).engineId];
    shop.slowDown(second, 3_000);
    second.volumeFiles.freeBytes = 0;
    expect(await shop.problemOf(await shop.start())).toMatch(/No space.*No volume was changed/s);
    await shop.areIdle();
    second.volumeFiles.freeBytes = 100;
    stopSlowly(shop, 5_000);
    await mesh.until('the cleanup', () => dockerVolumes(mesh).length === 2);
    expect([dockerVolumes(mesh), onlyReplica(mesh).engineId]).toEqual(before);
    const operationId = await shop.start();
    await mesh.until('one has stopped', () => shop.read().length === 1);
    await mesh.cancel(1, operationId);
    expect(await shop.problemOf(operationId)).toContain('No volume was changed');
    await shop.areIdle();
    await shop.runs('changed');
  }));

it('reports a restore that keeps its apps stopped', () =>
  withBackup(async (shop) => {
    const { mesh, first } = shop;
    const isStuck = () => first.platform.problems.find().some(({ kind }) => kind === 'maintenance.stuck');
    stopSlowly(shop, 3_600_000);
    await shop.start();
    await mesh.advance(60_000);
    expect([shop.read(), isStuck()]).toEqual([['changed'], false]);
    await mesh.until('the problem', isStuck, 11 * 60_000);
  }));

const isDone = ({ via }: Shop, id: string, step: string) =>
  via.platform.operation(id)?.steps.some(({ name, state }) => name === step && state === 'done') === true;

const moments = {
  filling: (shop: Shop, id: string) => isDone(shop, id, `on-host ${shop.first.name}`),
  'half stopped': (shop: Shop) => shop.read().length === 1,
  switched: (shop: Shop, id: string) => isDone(shop, id, 'switch-volumes'),
};

// The first host is fast, and the second is slow to fill and to stop.
const faults = [
  ['steward', 'is cut off', 'half stopped', 'saved'],
  ['first', 'restarts its agent', 'half stopped', 'saved'],
  ['first', 'loses power', 'half stopped', 'changed'],
  ['second', 'restarts its agent', 'filling', 'saved'],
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
    withBackup(
      async (shop) => {
        const { mesh, steward, first, second } = shop;
        const victim = shop[role];
        shop.via = role === 'steward' ? first : steward;
        shop.slowDown(second, 8_000);
        stopSlowly(shop, 8_000);
        const checkNoMix = shop.watchForMix();
        const id = await shop.start();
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
        expect(problem?.includes('No volume was changed') ? 'changed' : 'saved', problem).toBe(expected);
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
        expect([shop.read(), await shop.problemOf(id)]).toEqual([[expected, expected], problem]);
        checkNoMix();
      },
      { seed },
    ),
);

it('restores the volume of a lost host on another, and says that this cannot be undone', () =>
  withBackup(async (shop) => {
    const { mesh, first, second } = shop;
    powerOff(mesh, second);
    await mesh.until('the loss', () => first.platform.volumes.list()[1]?.status === 'unreachable');
    expect(await shop.noticesOf()).toContain('cannot be undone: shop/two');
    const undo = await shop.restore();
    expect(shop.read()).toEqual(['saved', 'saved']);
    await shop.restore(undo);
    expect(shop.read()).toEqual(['changed', 'saved']);
  }));

it('changes nothing if the current data cannot be backed up, unless it is told to go on', () =>
  withBackup(async (shop) => {
    for (const { layers } of shop.mesh.hosts) layers.setQuota(1);
    expect(await shop.problemOf(await shop.start())).toMatch(/--no-undo.*No volume was changed/s);
    await shop.runs('changed');
    await shop.restore({ skipBackup: true });
    expect(shop.read()).toEqual(['saved', 'saved']);
  }));

it('changes nothing if the stack is deployed after the plan', () =>
  withBackup(async ({ mesh, via, stack, problemOf, read }) => {
    const planned = await mesh.settle(via.platform.restores.command('shop', {}, context));
    await stack.up({ ...services, more: '' });
    expect(await problemOf(await begin(mesh, via.number, planned))).toContain('has changed since');
    expect(read()).toEqual(['changed', 'changed']);
  }));

atEveryStep('restore', {
  run: (play) =>
    withBackup((shop) =>
      play(shop.mesh, async () => {
        shop.write('changed');
        return {
          start: () => shop.start(),
          async check({ id, state }) {
            expect(state).not.toBe('failed');
            await shop.runs(state === 'succeeded' ? 'saved' : 'changed');
            const { catalog } = shop.via.services;
            expect(catalog.keys(restoreChunkRecords.prefix())).toEqual([]);
            if (state === 'succeeded') expect(catalog.get(backupRecords.key('shop', backupIdOf(id)))).toBeDefined();
            await shop.mesh.until('the cleanup', () =>
              catalog.list(copyRecords.prefix()).every(({ value }) => ['active', 'retired'].includes(value.state)),
            );
          },
        };
      }),
    ),
});
