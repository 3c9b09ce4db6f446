import { expect, it } from 'vitest';
import type { Shop } from '../forks/fork-scenario.ts';
import { scheduleCommand } from './offsite-scenario.ts';
import { withBackups } from './stack-scenario.ts';

const keepLast = ({ mesh }: Shop) => mesh.run(1, scheduleCommand());
const idle = async ({ mesh, platform }: Shop) => {
  await mesh.advance(2_000);
  await mesh.until('no operation runs', () =>
    platform()
      .operations()
      .every(({ state }) => state !== 'running'),
  );
};
const prune = { kind: 'backup.start', operation: 'backup-prune' } as const;

it('does not prune the backup that a restore is about to read', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    await keepLast(shop);
    await idle(shop);
    const backup = await site.backUp();
    await idle(shop);
    site.write('b');
    await site.backUp();
    const restoreId = await shop.begin(await site.command({ backup, as: 'copy' }));
    const pruneId = await shop.begin(prune);
    expect(await shop.problemOf(restoreId)).toBeUndefined();
    expect(await shop.problemOf(pruneId)).toContain(restoreId);
    expect(shop.rowsOf('copy/web')).toEqual(['a']);
  }));

it('lets a drill wait for a prune, and tells a restore that has failed during one to try again', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const { mesh } = shop;
    await keepLast(shop);
    await idle(shop);
    await site.backUp();
    await idle(shop);
    mesh.host(1).restic.transferMs = 30_000;
    const pruneId = await shop.begin(prune);
    await mesh.advance(1_000);
    mesh.host(1).restic.transferMs = 200;
    // A reader without a lock misses the files that a prune has repacked.
    mesh.backupServer.fault = 'damaged';
    await site.start();
    expect(await site.restore()).toContain(`shoal op watch ${pruneId}`);
    await mesh.advance(10_000);
    mesh.backupServer.fault = undefined;
    expect(await site.ended()).toMatchObject({ result: 'passed' });
  }));
