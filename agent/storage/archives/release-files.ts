import type { Digest } from '../../../protocol/digest.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { ifReadable } from '../../foundation/catalog/core/reading.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { restoreRecord } from '../../workloads/apps/records.ts';
import type { ArchiveSpaceDeps } from './archive-space.ts';
import { dropListWrites } from './core/drop-writes.ts';
import { digestOfFile } from './core/file-lists.ts';
import { unrecordedLists } from './core/kept-archives.ts';
import { fileListRecords } from './records.ts';

/** Records arrive in any order, so a blob may pass from a deleted list to one that this member is about to get. */
const SETTLE_MS = 5_000;
const LEASED_RETRY_MS = 15_000;

export interface ReleaseFilesDeps extends ArchiveSpaceDeps, Pick<CatalogServices, 'steward' | 'hasSeenAllWrites'> {
  readonly controllers: Controllers;
}

/** Removes this host's copies of the blobs that no file list names any longer. Garbage collection finds those that a restart hides. */
export function releaseFiles({ controllers, catalog, clock, blobs, meshBlobs }: ReleaseFilesDeps): void {
  /** The blobs that a list has named, with the time since which none does. */
  const unnamedSinceMs = new Map<Digest, number>();
  // A list can name a blob and drop it again between two runs.
  catalog.onChange((keys) => {
    for (const key of keys.filter(fileListRecords.owns))
      for (const name of Object.keys(ifReadable(() => catalog.get(key)?.value.files, undefined) ?? {}))
        unnamedSinceMs.set(digestOfFile(name), Infinity);
  });
  controllers.define({
    name: 'backup-files',
    watches: [watchRecords(catalog, [fileListRecords])],
    requires: ['synced'],
    debounceMs: 250,
    async reconcile() {
      const { localIndex, replication } = meshBlobs;
      const nowMs = clock.monotonicMs();
      const names = catalog.list(fileListRecords.prefix()).flatMap(({ value }) => Object.keys(value.files));
      for (const [digest, sinceMs] of unnamedSinceMs) unnamedSinceMs.set(digest, Math.min(sinceMs, nowMs));
      for (const name of names) unnamedSinceMs.set(digestOfFile(name), Infinity);
      const waiting = [...unnamedSinceMs].filter(([, sinceMs]) => sinceMs < Infinity);
      const due = waiting.filter(([, sinceMs]) => nowMs - sinceMs >= SETTLE_MS).map(([digest]) => digest);
      const released = due.filter((digest) => !replication.isLeased(digest));
      for (const digest of released) unnamedSinceMs.delete(digest);
      const held = released.filter((digest) => localIndex.sizeOf(digest) !== undefined);
      if (held.length > 0) await blobs.remove(held);
      if (due.length < waiting.length) return { requeueAfterMs: SETTLE_MS };
      return released.length < due.length ? { requeueAfterMs: LEASED_RETRY_MS } : undefined;
    },
  });
}

/** Deletes the file lists of backups that were never recorded. An absent member may have that record, so it waits for all. */
export function deleteStrayLists({ controllers, catalog, steward, clock, hasSeenAllWrites }: ReleaseFilesDeps): void {
  const records = catalogViewOf(catalog);
  const expired = () => unrecordedLists(records).filter(({ untilMs }) => untilMs <= clock.nowMs());
  controllers.define({
    name: 'backup-file-lists',
    stewardKey: () => fileListRecords.prefix(),
    requires: ['synced'],
    async reconcile(_, signal) {
      // So may an old host that a restored mesh waits for.
      if (expired().length === 0 || records.get(restoreRecord.key())?.isWaiting) return undefined;
      if (!(await hasSeenAllWrites(signal))) return undefined;
      for (const { id, pages } of expired().map(({ list }) => list)) {
        const count = 1 + Math.max(...pages.map(({ page }) => page));
        await steward.change(fileListRecords.prefix(id), () => dropListWrites({ id, pages: count }));
      }
      return undefined;
    },
  });
}
