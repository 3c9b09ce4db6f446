import { expect, it, vi } from 'vitest';
import { fileLists, filesOf } from '../../../../../agent/storage/archives/core/file-lists.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { verbatim } from '../../../../../protocol/messages/message.ts';
import { deployed, deployOf, onMesh } from '../../../framework/agent-scenario.ts';
import { data, onlyReplica, three } from '../../../storage/volumes/scenario.ts';
import { reportSize, textOfPacks } from '../large-data.ts';
import { backupsAt } from '../scenario.ts';
import { restoresOf, type Shop, withBackup } from './scenario.ts';

const SLOW_MS = 60_000;

/** Gives `db` a large file that takes a minute to store, and writes to both apps for as long as they run on their current data. */
function keepWriting(shop: Shop) {
  const seen = { lastRow: '', stoppedMs: 0, large: textOfPacks(2) };
  const { files } = onlyReplica(shop.mesh);
  files.set('large', seen.large);
  shop.first.restic.servedMs = SLOW_MS;
  const stop = shop.mesh.clock.every(100, () => {
    if (shop.read().length < 2) seen.stoppedMs += 100;
    else if (!shop.read().includes('saved')) {
      seen.lastRow = `at ${shop.mesh.clock.nowMs()}`;
      shop.write(seen.lastRow);
    }
  });
  return { seen, stop };
}

it('stops the apps only for the last changes, and can be undone up to the last write', () =>
  withBackup(async (shop) => {
    const { mesh, first } = shop;
    const { seen, stop } = keepWriting(shop);
    const undo = await shop.restore();
    stop();
    expect(seen.stoppedMs).toBeLessThan(SLOW_MS / 4);
    expect(backupsAt(first).map(({ cause }) => cause)).toEqual(['restore', 'manual']);
    await mesh.advance(6 * 60_000);
    for (const list of fileLists(first.platform.resources.view))
      expect([...filesOf(list).keys()].filter((name) => name.startsWith('snapshots/'))).toHaveLength(1);
    first.restic.servedMs = 0;
    await shop.restore(undo);
    expect(shop.read()).toEqual([seen.lastRow, seen.lastRow]);
    expect(onlyReplica(mesh).files.get('large') === seen.large).toBe(true);
  }));

it('stops no app if the current data does not fit', () =>
  withBackup(async (shop) => {
    const { seen } = keepWriting(shop);
    for (const { layers } of shop.mesh.hosts) layers.setQuota(1);
    expect(await shop.problemOf(await shop.start())).toMatch(/--no-undo.*No volume was changed/s);
    await shop.mesh.advance(5_000);
    expect(seen.stoppedMs).toBe(0);
  }));

it('reads everything after the stop if the live files cannot be read, and says so', () =>
  withBackup(async (shop) => {
    vi.spyOn(shop.first.restic, 'backUp').mockRejectedValueOnce(new ShoalError('not-ready', verbatim('It changed.')));
    const id = await shop.start();
    expect(await shop.problemOf(id)).toBeUndefined();
    expect(JSON.stringify(shop.via.platform.operation(id))).toContain('shop/one could not be prepared');
    await shop.restore({ backup: backupsAt(shop.first)[0]?.id ?? '' });
    expect(shop.read()).toEqual(['changed', 'changed']);
  }));

it('says in the plan what is read while the apps are stopped', () =>
  withBackup(async (shop) => {
    expect(await shop.noticesOf()).not.toContain('read again');
    await reportSize(shop.mesh, shop.first, 'one', 5 * 1024 ** 3);
    expect(await shop.noticesOf()).toMatch(/5.*GiB.*each file that has changed meanwhile is read again/);
    expect(await shop.noticesOf({ skipBackup: true })).not.toContain('read again');
  }));

it('stores only the last changes of a worker after the stop', () =>
  onMesh({ ...three, hosts: 2, workers: [2] }, async (mesh) => {
    await deployed(mesh, 1, { kind: 'volume.create', stack: 'team', volume: 'data', hostId: mesh.host(2).id });
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data], allowWorkers: true }));
    const team = restoresOf(mesh, 'team');
    await team.backUp();
    const large = textOfPacks(2);
    onlyReplica(mesh).files.set('large', large);
    const backUp = vi.spyOn(mesh.host(1).restic, 'backUp');
    const undo = await team.restore();
    const [prepared, last] = await Promise.all(backUp.mock.results.map(({ value }) => value));
    expect([prepared.addedBytes >= large.length, last.addedBytes]).toEqual([true, 0]);
    await team.restore(undo);
    expect(onlyReplica(mesh).files.get('large') === large).toBe(true);
  }));
