import { expect, it, vi } from 'vitest';
import { pause } from '../../../../agent/foundation/lib/pause.ts';
import { fileLists, filesOf } from '../../../../agent/storage/archives/core/file-lists.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { onlyReplica } from '../../storage/volumes/scenario.ts';
import { reportSize, textOfPacks } from './large-data.ts';
import { restoresOf } from './restore/scenario.ts';
import { type BackupSite, putTarget, withTarget } from './scenario.ts';

const PACKS = 8;
const inMesh = { stack: 'shop', places: ['mesh'] };
const offSite = { stack: 'shop', places: ['main'] };

/** Lists the packs that the file lists name. */
const packsAt = ({ platform }: MemoryHost) =>
  new Set(
    fileLists(platform.resources.view)
      .flatMap((list) => [...filesOf(list).keys()])
      .filter((name) => name.startsWith('data/')),
  );

/** Returns a function that says how much the last snapshot of a host has added. */
function watchAdded({ restic }: MemoryHost) {
  const backUp = vi.spyOn(restic, 'backUp');
  return async (): Promise<number> => (await backUp.mock.results.at(-1)?.value)?.addedBytes;
}

it('continues a backup in the mesh after a crash of the agent, and sends no pack twice', () =>
  withTarget(
    async (site) => {
      const { mesh, first, steward } = site;
      const large = textOfPacks(PACKS);
      onlyReplica(mesh).files.set('large', large);
      first.restic.servedMs = 80_000;
      const addedBytes = watchAdded(first);
      const id = await site.start();
      // One pack is that of the other volume.
      await mesh.until('most packs', () => packsAt(steward).size === 1 + 6, 120_000);
      await mesh.advance(1_000);
      mesh.kill(first.number);
      await mesh.advance(20_000);
      await mesh.restart(first.number);
      expect(await site.ended(id)).toBeUndefined();
      expect(await addedBytes()).toBeLessThan((large.length * 2.5) / PACKS);
      first.restic.servedMs = 0;
      onlyReplica(mesh).files.delete('large');
      await restoresOf(mesh, 'shop').restore({ skipBackup: true });
      expect(onlyReplica(mesh).files.get('large') === large).toBe(true);
    },
    1,
    inMesh,
  ));

it('keeps the finished volumes of a backup that an outage has failed, for the next one', () =>
  withTarget(
    async (site) => {
      const { mesh, first, second, steward } = site;
      const shop = restoresOf(mesh, 'shop', () => first.number);
      await shop.backUp();
      onlyReplica(mesh).files.set('large', textOfPacks(2));
      // The backup before a restore has all volumes or none. The second host is lost in its last put.
      const backUp = second.restic.backUp.bind(second.restic);
      const slow = vi.spyOn(second.restic, 'backUp').mockImplementation(async (repository, request, signal) => {
        if (!request.isPreparation) await pause(mesh.clock, 3_600_000, signal);
        return backUp(repository, request, signal);
      });
      const id = await shop.start();
      await mesh.until('the last put', () => slow.mock.calls.length === 2, 120_000);
      await mesh.advance(5_000);
      const lists = () => fileLists(steward.platform.resources.view).map((list) => list.id);
      const before = lists();
      mesh.kill(second.number);
      expect(await shop.problemOf(id)).toContain('No volume was changed');
      await mesh.advance(1_000);
      expect(lists()).toEqual(before);
    },
    1,
    inMesh,
  ));

/** Gives the stack much data, and returns a function that counts the rebuilds of the target's index. */
async function watchRebuilds({ mesh, first }: BackupSite) {
  await reportSize(mesh, first, 'one', 1024 ** 3);
  const spies = mesh.hosts.map(({ restic }) => vi.spyOn(restic, 'rebuildIndex'));
  return () => spies.flatMap(({ mock }) => mock.calls).filter(([{ served }]) => served === undefined).length;
}

async function failOnce(site: BackupSite): Promise<void> {
  site.first.restic.isCutOff = true;
  expect(await site.run()).toBeDefined();
  site.first.restic.isCutOff = false;
  await site.idle();
}

it('recovers the uploads of a failed backup before the next one, unless the keys cannot delete', () =>
  withTarget(
    async (site) => {
      const rebuilds = await watchRebuilds(site);
      expect([await site.run(), rebuilds()]).toEqual([undefined, 0]);
      await failOnce(site);
      expect([await site.run(), rebuilds()]).toEqual([undefined, 1]);
      await putTarget(site.mesh, site.first, { isAppendOnly: true });
      await failOnce(site);
      expect([await site.run(), rebuilds()]).toEqual([undefined, 1]);
    },
    1,
    offSite,
  ));

it('tries to recover the uploads of a crashed agent, and succeeds although its lock prevents that', () =>
  withTarget(
    async (site) => {
      const { mesh, first, stored } = site;
      const rebuilds = await watchRebuilds(site);
      first.restic.transferMs = 30_000;
      const id = await site.start();
      await mesh.advance(15_000);
      mesh.kill(first.number);
      await mesh.restart(first.number);
      expect([await site.ended(id), rebuilds(), stored.locks.size]).toEqual([undefined, 1, 1]);
    },
    1,
    offSite,
  ));
