import { expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { context, stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { onlyReplica } from '../../storage/volumes/scenario.ts';
import { filesOf, withShop } from '../forks/fork-scenario.ts';
import { putTarget } from './scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';

const withCommand = (command: string, backup?: boolean) => ({
  db: 'volumes: ["one:/data"]',
  web: `depends_on: [db], x-shoal: { releaseCommand: "${command}", ${backup === undefined ? '' : `releaseCommandBackup: ${backup}`} }`,
});

/** Deploys the stack for the first time, which takes no backup. */
async function shopOn(mesh: MemoryMesh, options = {}) {
  const [stack, schedule] = [stackOn(mesh), scheduleOn(mesh)];
  await stack.up(withCommand('true', true), options);
  expect(schedule.backups()).toEqual([]);
  filesOf(mesh, 'shop/db').set('row', 'saved');
  const start = async (...args: Parameters<typeof withCommand>) =>
    begin(mesh, 1, await stack.commandOf(withCommand(...args)));
  async function deploy(...args: Parameters<typeof withCommand>) {
    const operation = await mesh.finished(1, await start(...args), 660_000);
    await mesh.advance(2_000);
    return operation;
  }
  return { stack, schedule, start, deploy };
}

it('takes one backup per deploy, and keeps the one from before the first failure', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { stack, schedule, deploy } = await shopOn(mesh);
    await deploy('echo 1', false);
    const twice = { ...withCommand('echo 2'), api: withCommand('echo 2').web };
    expect(JSON.stringify(await stack.plan(twice))).toContain('backed up before the release command');
    await stack.up(twice);
    expect(schedule.backups()).toMatchObject([{ cause: 'release-command', isDefault: true }]);
    await schedule.set({ keep: { last: 3 } });
    const ids = [];
    for (let attempt = 0; attempt < 5; attempt++)
      ids.push(/shoal restore shop --backup (bk_\w+)/.exec((await deploy('exit 1')).problem?.detail ?? '')?.[1]);
    await schedule.set({ isEnabled: false });
    await deploy('echo 3');
    expect(schedule.backups().map(({ id }) => id)).toEqual([ids[0], ids[2], ids[3], ids[4]]);
  }));

it('goes on and reports a problem if the backup fails or is slow, unless the backup is required', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { schedule, deploy } = await shopOn(mesh);
    const { volumeFiles } = onlyReplica(mesh).host;
    const { freeBytes } = volumeFiles;
    const wentOn = { state: 'succeeded', warnings: [{ detail: expect.stringContaining('without a backup') }] };
    volumeFiles.freeBytes = 0;
    const { problem } = await deploy('echo 1', true);
    expect(problem?.detail).toMatch(/not started, because the backup before it failed.*No space left/s);
    expect(problem?.detail).not.toContain('shoal restore');
    expect(mesh.host(1).platform.runs({ stack: 'shop' })).toHaveLength(1);
    expect(await deploy('echo 1')).toMatchObject(wentOn);
    expect(schedule.problems()).toMatchObject([
      { kind: 'backup.overdue', next: { operation: 'createBackup', body: { stack: 'shop' } } },
    ]);
    volumeFiles.freeBytes = freeBytes;
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'shop' });
    await mesh.until('the end of the problem', () => schedule.problems().length === 0);
    volumeFiles.cloneMs.live = HOUR_MS;
    expect(await deploy('echo 2')).toMatchObject(wentOn);
  }));

it('goes on while a linked database is busy', () =>
  withShop({ hosts: 1 }, async (shop) => {
    const { mesh, stack } = shop;
    await putTarget(mesh, mesh.host(1));
    await shop.succeeds({ kind: 'backup.create', stack: 'team', places: ['main'] });
    const restore = await mesh.settle(shop.platform().restores.command('team', { allowShared: true }, context));
    mesh.host(1).restic.readMs = HOUR_MS;
    const restoreId = await shop.begin(restore);
    const { warnings } = await mesh.finished(
      1,
      await shop.begin(await stack.commandOf({ web: 'x-shoal: { releaseCommand: "true" }' })),
      90_000,
    );
    expect(warnings?.[0]?.detail).toContain(restoreId);
  }));

it.for(['backup', 'command'] as const)(
  "takes one required backup if the stack's steward restarts after the start of the %s",
  (moment) =>
    onMesh({ hosts: 3 }, async (mesh) => {
      const { schedule, start } = await shopOn(mesh);
      onlyReplica(mesh).host.volumeFiles.cloneMs.live = 15_000;
      const id = await start('sleep 20', true);
      const runs = () => mesh.host(1).platform.runs({ stack: 'shop' }).length;
      await mesh.until(moment, () => (moment === 'backup' ? schedule.backups().length > 0 : runs() > 1), 120_000);
      const steward = mesh.stewardOf('stacks/shop');
      mesh.kill(steward);
      await mesh.restart(steward);
      const operation = await mesh.finished(1, id, 120_000);
      expect([operation.state, runs(), schedule.backups()]).toMatchObject([
        'succeeded',
        2,
        [{ deploy: { number: 1 } }],
      ]);
      expect(JSON.stringify(operation)).toContain(`after backup ${schedule.backups()[0]?.id}`);
    }),
);

it('deletes the automatic backups when the stack expires', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const { schedule, deploy } = await shopOn(mesh, { ttlMs: 60_000 });
    await deploy('echo 1');
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'shop' });
    expect(schedule.backups()).toHaveLength(2);
    await mesh.until('the expiry', () => schedule.backups().length === 1, 120_000);
    expect(schedule.backups()).toMatchObject([{ cause: 'manual' }]);
  }));
