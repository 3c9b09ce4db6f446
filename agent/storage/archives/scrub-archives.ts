import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { ArchiveSpace, ArchiveSpaceDeps } from './archive-space.ts';
import { dueForScrub } from './core/scrub-order.ts';

/** About 20 MB/s, which is enough for 10 TB on a host. */
const BYTES_PER_MS = 20_000;
/** The controller runs at each resync. A start also covers what was due since the last one before it. */
const RESYNC_MS = 600_000;

export interface ScrubArchivesDeps extends ArchiveSpaceDeps {
  readonly controllers: Controllers;
  readonly log: Log;
}

/** Verifies this host's copies of packs and archives about once a week. The store deletes a damaged one, and replication replaces it. */
export function scrubArchives({ controllers, clock, blobs, meshBlobs, log }: ScrubArchivesDeps, space: ArchiveSpace) {
  let doneUntilMs = clock.nowMs() - RESYNC_MS;
  controllers.define({
    name: 'backup-scrub',
    requires: ['synced'],
    async reconcile(_, signal) {
      const nowMs = clock.nowMs();
      for (const { digest, atMs } of dueForScrub(space.kept().keys(), doneUntilMs, nowMs)) {
        const sizeBytes = meshBlobs.localIndex.sizeOf(digest);
        if (sizeBytes === undefined) continue;
        // A blob that always fails must not hold up the others.
        doneUntilMs = atMs;
        if ((await blobs.verify(digest, signal)) === 'damaged')
          log.warn({ digest }, 'deleted a damaged copy of backup data; check the disk of this host');
        if (!(await pause(clock, Math.ceil(sizeBytes / BYTES_PER_MS), signal))) return;
      }
      doneUntilMs = nowMs;
    },
  });
}
