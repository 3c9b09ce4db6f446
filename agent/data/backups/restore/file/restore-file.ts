/**
 * Puts one file from a backup back into a live volume, while its apps keep running.
 *
 * - The file is written under a temporary name, and gets its own only when it is complete. A broken transfer leaves the current file as it is.
 * - It gets the owner and the permissions that it had, and so do the folders that are missing. Folders that exist are not changed.
 */
import { packTar, type TarItem } from '../../../../../protocol/archives/pack-tar.ts';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { BackupFile } from '../../../../../protocol/schemas/data/backups/backup.ts';
import { counted } from '../../../../foundation/lib/archive-file.ts';
import { backupRecords } from '../../../../storage/archives/records.ts';
import { type FileRestoreInput, volumeFileRestore } from '../../../../storage/volumes/core/operations.ts';
import { defineVolumeTask, type TaskContext } from '../../../../storage/volumes/volume-task.ts';
import { requireDiskSpace } from '../../places/deps.ts';
import { foldersOf } from '../core/files.ts';
import type { RestoreDeps } from '../deps.ts';
import { findSaved, inspectLive, serveFileMeasures } from './file-versions.ts';

/** In the root of the volume. The name is fixed, so that the next restore removes what a crash has left. */
const PARTIAL = '.shoal-restoring';
const WITHOUT_PARTIAL = { removed: [PARTIAL], emptied: [] };
const CLEAN_UP_MS = 30_000;

type Task = TaskContext<FileRestoreInput>;

const copyTask = defineVolumeTask('restores.copy-file', volumeFileRestore, ({ stack, input }) => [
  backupRecords.key(stack, input.backup),
]);

/** Defines the operation, and serves its work on this host. */
export function defineFileRestore(deps: RestoreDeps) {
  serveFileMeasures(deps);
  deps.volumeTasks.serve(copyTask, (task) => copyFile(deps, task));
  return deps.defineVolumeOperation(volumeFileRestore, {
    plan: () => ['copy-file'],
    run: ({ onHost }) => onHost('copy-file', copyTask),
  });
}

const headerOf = (path: string, { mode, uid, gid, modifiedAt }: BackupFile) => ({
  name: `./${path}`,
  mode,
  uid,
  gid,
  mtime: new Date(modifiedAt),
});

async function copyFile(deps: RestoreDeps, task: Task): Promise<void> {
  const { operation, host, signal, report } = task;
  const { path, canReplace } = operation.input;
  const dockerName = await task.currentCopy();
  const check = async () => {
    const live = await inspectLive(host, dockerName, path, signal);
    if (live.has(path) && !canReplace) throw new ShoalError('conflict', msg('restores.file-exists', { path }));
    return live;
  };
  await check();
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => removePartial(deps, task, dockerName));
  await deps.places.firstOf({ refs: refsOf(deps, task) }, async (place, ref) => {
    const file = await findSaved(place, ref, path, signal);
    if (host.hostId === deps.hostId) await requireDiskSpace(deps, file.sizeBytes);
    report({ totalBytes: file.sizeBytes });
    const { chunks } = await place.read(ref, path, signal);
    async function* items(): AsyncGenerator<TarItem> {
      const body = counted(chunks, (bytes) => report({ bytes }));
      yield { header: { ...headerOf(PARTIAL, file), type: 'file', size: file.sizeBytes }, body };
      // The app may have written to the path during the transfer.
      const live = await check();
      for (const folder of foldersOf(path).filter((each) => !live.has(each)))
        yield {
          header: { ...headerOf(folder, await findSaved(place, ref, folder, signal)), type: 'directory' },
          body: [],
        };
      yield { header: { ...headerOf(path, file), type: 'link', linkname: `./${PARTIAL}` }, body: [] };
    }
    await host.volumeFiles.update(dockerName, WITHOUT_PARTIAL, packTar(items()), signal);
  });
  report({ summary: msg('restores.file-restored', { path }) });
}

/** @throws ShoalError not-found if the backup has been deleted since the plan */
function refsOf({ records }: RestoreDeps, { operation: { stack, input }, volume }: Task) {
  const { volumes = [] } = records.get(backupRecords.key(stack, input.backup)) ?? {};
  const stored = volumes.find((each) => each.stack === stack && each.name === volume);
  if (stored === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id: input.backup }));
  return stored.refs.filter((ref) => ref.place === (input.place ?? ref.place));
}

/** It also runs after a cancellation, so it has a signal of its own. Its failure does not change the result. */
async function removePartial(
  { clock, log }: RestoreDeps,
  { host, operation }: Task,
  dockerName: string,
): Promise<void> {
  const timeout = new AbortController();
  await host.volumeFiles
    .update(dockerName, WITHOUT_PARTIAL, packTar([]), timeout.signal)
    .catch((error: unknown) =>
      log.warn({ operation: operation.id, error }, `failed to remove ${PARTIAL} from a volume`),
    )
    .finally(clock.after(CLEAN_UP_MS, () => timeout.abort()));
}
