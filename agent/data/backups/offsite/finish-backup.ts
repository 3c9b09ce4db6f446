import type { Digest } from '../../../../protocol/digest.ts';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  type BackupFailure,
  BackupManifest,
  type BlobBundle,
} from '../../../../protocol/schemas/data/backup-manifest.ts';
import type { Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import type { BackupOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { DATA_FORMAT } from '../../../../protocol/version.ts';
import { exportBackup } from '../export-backup.ts';
import { indexWrites, sumOf } from './core/backup-index.ts';
import { deployedBlobs, leftOutOf, restorableStacks } from './core/coverage.ts';
import { paths, tagsOf } from './core/layout.ts';
import { isDamaged, stateOf } from './core/schedule.ts';
import { failureOf, tasksOf } from './core/tasks.ts';
import { type OffsiteDeps, openTarget, storeInOrder } from './deps.ts';
import { backupsAmong, readManifest, writeManifest } from './manifests.ts';

/** Lists what backups leave out now. */
export const currentLeftOut = ({ records, view }: OffsiteDeps) =>
  leftOutOf(records, (stack, app) => [
    ...new Set(view.containersOf(stack, app).map(({ hostId }) => view.nameOf(hostId))),
  ]);

/** Backs up the catalog and the images, and then writes the manifest. A successor of the steward can repeat all of it. */
export async function finishBackup(
  deps: OffsiteDeps,
  operation: BackupOperationRecord,
  unreached: readonly BackupFailure[],
  signal: AbortSignal,
): Promise<BackupManifest> {
  const { restic, records, meshId, clock } = deps;
  const { id, target, createdAt } = operation;
  const { repository } = openTarget(deps, target);
  const tasks = tasksOf(records, id);
  const tags = tagsOf({ meshId, backupId: id });
  const blobsBefore = deployedBlobs(records);
  const stacksBefore = new Set(restorableStacks(records).map(({ stack }) => stack));
  const catalog = await restic.backUp(
    repository,
    { source: { chunks: exportBackup(deps, {}, signal) }, path: paths.catalog, tags },
    signal,
  );
  const stacks = restorableStacks(records).filter(({ stack }) => stacksBefore.has(stack));
  // The archive may have the state of before or after a deploy that ran meanwhile.
  const blobs = new Map([...blobsBefore, ...deployedBlobs(records)]);
  const images =
    blobs.size === 0 || isDamaged(stateOf(records, target))
      ? []
      : await reusableBundles(deps, repository, blobs, signal);
  for (const { digest } of images.flatMap((bundle) => bundle.blobs)) blobs.delete(digest);
  const failed = [...tasks.flatMap((task) => task.failed), ...unreached];
  try {
    if (blobs.size > 0) images.push(await backUpBlobs(deps, repository, blobs, tags, signal));
    const missing = blobs.size - (blobs.size > 0 ? (images.at(-1)?.blobs.length ?? 0) : 0);
    if (missing > 0) failed.push(failureOf('images', 'images', msg('offsite.blobs-missing', { count: missing })));
  } catch (error) {
    signal.throwIfAborted();
    failed.push(failureOf('images', 'images', messageOfError(error)));
  }
  const manifest: BackupManifest = {
    version: DATA_FORMAT,
    id,
    meshId,
    startedAt: createdAt,
    finishedAt: new Date(clock.nowMs()).toISOString(),
    catalog,
    images,
    stacks,
    volumes: tasks.flatMap((task) => task.volumes),
    hostPaths: tasks.flatMap((task) => task.hostPaths),
    leftOut: currentLeftOut(deps),
    failed,
  };
  const stored = deps.catalog.stackNames.byId(BackupManifest, manifest);
  const snapshotId = await writeManifest(restic, repository, stored, signal);
  await storeInOrder(
    deps,
    indexWrites(records, target, snapshotId, deps.catalog.stackNames.byName(BackupManifest, stored)),
  );
  return manifest;
}

/** Returns the bundles of the previous backup that are still there and mostly needed. restic deduplicates the blobs of the others. */
async function reusableBundles(
  { restic, meshId, log }: OffsiteDeps,
  repository: Repository,
  needed: ReadonlyMap<Digest, number>,
  signal: AbortSignal,
): Promise<BlobBundle[]> {
  try {
    const snapshots = await restic.snapshots(repository, signal);
    const previous = backupsAmong(snapshots).find((backup) => backup.meshId === meshId);
    const { images = [] } = previous ? await readManifest(restic, repository, previous.snapshotId, signal) : {};
    return images.filter(
      ({ snapshotId, blobs }) =>
        snapshots.some(({ id }) => id === snapshotId) &&
        sumOf(blobs, ({ digest, sizeBytes }) => (needed.has(digest) ? sizeBytes : -sizeBytes)) > 0,
    );
  } catch (error) {
    signal.throwIfAborted();
    log.warn({ error }, 'cannot read the previous backup; will read all images again');
    return [];
  }
}

/** Leaves out the blobs that no host provides. */
async function backUpBlobs(
  { restic, privateBlobs, log }: OffsiteDeps,
  repository: Repository,
  wanted: ReadonlyMap<Digest, number>,
  tags: readonly string[],
  signal: AbortSignal,
): Promise<BlobBundle> {
  const blobs: BlobBundle['blobs'] = [];
  async function* chunks() {
    for (const [digest, sizeBytes] of wanted) {
      const content = await privateBlobs.open({ digest, sizeBytes }, signal).catch((error: unknown) => {
        if (signal.aborted || !(error instanceof ShoalError)) throw error;
        log.warn({ digest, error }, 'a blob is left out of the backup');
      });
      if (content === undefined) continue;
      blobs.push({ digest, sizeBytes });
      yield* content;
    }
    if (blobs.length === 0) throw new ShoalError('not-found', msg('offsite.blobs-missing', { count: wanted.size }));
  }
  const { snapshotId } = await restic.backUp(
    repository,
    { source: { chunks: chunks() }, path: paths.images, tags },
    signal,
  );
  return { snapshotId, blobs };
}
