import { expect, it, vi } from 'vitest';
import { withBackups } from './stack-scenario.ts';

it('keeps the backup that a fork is about to read', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const backup = await site.backUp();
    const id = await shop.begin(await site.command({ as: 'copy' }));
    await expect(shop.begin({ kind: 'backup.delete', backup })).rejects.toMatchObject({ code: 'in-progress' });
    await expect(shop.begin({ kind: 'backup-target.maintain', target: 'main', work: 'prune' })).rejects.toThrow(
      'during a restore',
    );
    expect([await shop.problemOf(id), shop.rowsOf('copy/web')]).toEqual([undefined, ['a']]);
  }));

it('tells a restore that has failed during a prune to try again', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const { mesh } = shop;
    await site.backUp();
    mesh.host(1).restic.transferMs = 30_000;
    const pruneId = await shop.begin({ kind: 'backup-target.maintain', target: 'main', work: 'prune' });
    await mesh.advance(1_000);
    mesh.host(1).restic.transferMs = 200;
    // A reader without a lock misses the files that a prune has repacked.
    mesh.backupServer.fault = 'damaged';
    expect(await site.restore()).toContain(`shoal op watch ${pruneId}`);
  }));

it('restores although a check locks the repository just before the restore does', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const { restic } = shop.mesh.host(1);
    await site.backUp();
    const open = restic.open.bind(restic);
    vi.spyOn(restic, 'open').mockImplementation(async (repository, isWriting, signal) => {
      const id = await open(repository, isWriting, signal);
      if (isWriting) shop.mesh.backupServer.repositories.get(repository.address)?.locks.add({ isExclusive: true });
      return id;
    });
    const id = await shop.begin(await site.command({ as: 'copy' }));
    expect([await shop.problemOf(id), shop.rowsOf('copy/web')]).toEqual([undefined, ['a']]);
  }));
