import { randomBytes } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { dispensableBackups } from '../../../../agent/data/backups/schedules/core/retention.ts';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { walPieceRecords } from '../../../../agent/storage/archives/records.ts';
import { tarOfFiles } from '../../../../agent/storage/volumes/volume-files-fake.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';

const DAY_MS = 24 * HOUR_MS;
const KB = 1_000;

/** Deploys a stack on a disk of 1,000 KB, so that default backups may use 400 KB. */
async function shopOn(mesh: MemoryMesh) {
  const schedule = scheduleOn(mesh);
  const { layers, engine } = mesh.host(1);
  layers.disk = { sizeBytes: 1_000 * KB };
  await stackOn(mesh).up({ db: 'volumes: ["one:/data"]' });
  await schedule.sleep(7 * HOUR_MS);
  return {
    ...schedule,
    layers,
    write: (name: string, bytes: number) => filesOf(mesh, 'shop/db').set(name, randomBytes(bytes).toString('base64')),
    async night() {
      await schedule.sleep(DAY_MS);
      await mesh.advance(30_000);
    },
    ids: () => schedule.backups().map(({ id }) => id),
    kinds: () => schedule.problems().map(({ kind }) => kind),
    notices: () =>
      schedule
        .get()
        .notices.map(({ detail }) => detail)
        .join(),
    pauses: () => engine.calls.get('pause') ?? 0,
    failures: () =>
      mesh
        .host(1)
        .platform.operations()
        .filter(({ state }) => state === 'failed'),
  };
}

it('keeps fewer backups if a week does not fit, says how many, and fails no backup for it', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    for (let night = 0; night < 6; night++) {
      shop.write('row', 110 * KB);
      await shop.night();
      expect([shop.kinds(), shop.failures()]).toEqual([[], []]);
    }
    expect(shop.notices()).toContain(`keeps only ${shop.ids().length} default backups`);
    expect(shop.backups().filter(({ volumes }) => (volumes[0]?.sizeBytes ?? 0) > 0)).toHaveLength(3);
  }));

it('deletes only the backups whose deletion frees the room', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    shop.write('constant', 100 * KB);
    await shop.night();
    shop.write('row', 130 * KB);
    await shop.night();
    const large = shop.ids().at(-1);
    shop.write('row', KB);
    await shop.night();
    const before = shop.ids();
    shop.write('row', 200 * KB);
    await shop.night();
    expect(shop.ids()).toEqual([...before.filter((id) => id !== large), expect.any(String)]);
    expect(shop.kinds()).not.toContain('backup.overdue');
  }));

it('neither deletes nor pauses for a backup that cannot fit, and tries again after a week or with more room', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    for (let night = 0; night < 3; night++) {
      shop.write('row', 10 * KB);
      await shop.night();
    }
    const before = shop.ids();
    shop.write('row', 410 * KB);
    await shop.night();
    const pauses = shop.pauses();
    await shop.night();
    await shop.night();
    expect([shop.ids(), shop.pauses()]).toEqual([before, pauses]);
    const [{ kind, evidence } = expect.unreachable()] = shop.problems();
    expect([kind, evidence && formatMessage(evidence)]).toEqual([
      'backup.overdue',
      expect.stringMatching(/needs about 4.*disk budget/),
    ]);
    await shop.sleep(6 * DAY_MS);
    expect(shop.pauses()).toBe(pauses + 1);

    shop.layers.disk = { sizeBytes: 4_000 * KB };
    await shop.night();
    expect([shop.ids().length, shop.kinds()]).toEqual([before.length + 1, []]);
  }));

it('warns before even one backup no longer fits', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    shop.write('first', 250 * KB);
    await shop.night();
    expect(shop.kinds()).toEqual([]);
    shop.write('second', 90 * KB);
    await shop.night();
    expect([shop.kinds(), shop.failures()]).toEqual([['backup.low-space'], []]);
    await mesh.run(1, { kind: 'default-backups.put', isEnabled: true, budgetPercent: 70 });
    await mesh.until('the warning ends', () => shop.kinds().length === 0);
  }));

it('leaves free space for the disk guard, and for a copy of the volumes', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    shop.layers.disk = { sizeBytes: 1_000 * KB, otherBytes: 520 * KB };
    for (let night = 0; night < 5; night++) {
      shop.write('row', 60 * KB);
      await shop.night();
      expect((await shop.layers.usage()).diskFreeBytes).toBeGreaterThan(260 * KB);
    }
    expect([shop.kinds(), shop.notices()]).toEqual([[], expect.stringContaining('keeps only')]);
  }));

it('deletes what an interrupted backup of another stack has left, instead of a backup', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    for (let night = 0; night < 2; night++) {
      shop.write('row', 70 * KB);
      await shop.night();
    }
    const before = shop.ids();
    const tar = tarOfFiles(new Map([['row', randomBytes(210 * KB).toString('base64')]]));
    const { signal } = new AbortController();
    const options = { backupId: before[0] ?? '', stack: 'blog', isDefault: true, isWithoutOperation: true, signal };
    await mesh.settle(
      mesh
        .host(1)
        .services.places.get('mesh')
        .put({ tar, volume: { stack: 'blog', name: 'one' } }, options),
    );
    shop.write('row', 70 * KB);
    await shop.sleep(DAY_MS - HOUR_MS);
    await shop.sleep(HOUR_MS);
    await mesh.advance(30_000);
    expect([shop.ids(), shop.failures()]).toEqual([[...before, expect.any(String)], []]);
  }));

it('gives up the backup at which the log archive starts last', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    shop.write('row', KB);
    for (let night = 0; night < 4; night++) await shop.night();
    const [first, second, third] = shop.backups();
    const piece = { chain: 'one', from: { readMs: Date.parse(second?.takenAt ?? '') - 1_000 } };
    const view = overlay(mesh.host(1).platform.resources.view, [
      { key: `${walPieceRecords.prefix('shop')}db/one`, value: piece },
    ]);
    expect(dispensableBackups(view, 'shop').map(({ id }) => id)).toEqual([first?.id, third?.id, second?.id]);
  }));

it('pauses only once for a backup that does not fit beside its temporary copy', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const shop = await shopOn(mesh);
    const { restic } = mesh.host(1);
    const backUp = restic.backUp.bind(restic);
    vi.spyOn(restic, 'backUp').mockImplementation((...args) => {
      shop.layers.disk = { sizeBytes: 1_000 * KB, otherBytes: 700 * KB };
      return backUp(...args);
    });
    shop.write('row', 200 * KB);
    for (let night = 0; night < 3; night++) {
      shop.layers.disk = { sizeBytes: 1_000 * KB, otherBytes: 450 * KB };
      await shop.night();
    }
    expect([shop.pauses(), shop.kinds()]).toEqual([1, ['backup.overdue']]);
  }));
