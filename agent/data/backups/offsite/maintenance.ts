import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { BackupManifest } from '../../../../protocol/schemas/data/backup-manifest.ts';
import { backupLimits } from '../../../../protocol/schemas/data/offsite-backup.ts';
import {
  type BackupOperationRecord,
  isBackupOperation,
  type OperationRecord,
} from '../../../../protocol/schemas/foundation/operation.ts';
import { isStackOperation } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { isCopying } from '../../../stacks/deploys/core/progress.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { drillsOf } from '../drills/core/history.ts';
import { backupRecordsOf, indexWrites, unindexWrites, withPages } from './core/backup-index.ts';
import { expiredBackups, planPrune } from './core/retention.ts';
import { CHECK_PARTS, readSchedule, stateOf } from './core/schedule.ts';
import { keyOfVolume } from './core/tasks.ts';
import { type OffsiteDeps, openTarget, storeInOrder } from './deps.ts';
import { backupsAmong, readManifest } from './manifests.ts';
import { BACKUPS_STEWARD_KEY, backupRecords, targetRecords } from './records.ts';
import type { ResticSnapshot } from './restic.ts';

const INDEX_MS = 24 * 3_600_000;
const INDEX_RETRY_MS = 3_600_000;
/** Enough for a day of backups at one a minute. */
const PRUNE_ROUNDS_MAX = 16;

/** Makes the catalog list the newest backups of a repository, and returns all its snapshots. */
async function syncIndex(deps: OffsiteDeps, target: string, signal: AbortSignal): Promise<ResticSnapshot[]> {
  const { restic, catalog, records, log } = deps;
  const { repository } = openTarget(deps, target);
  // Read first, so that a backup that finishes meanwhile is not taken for one that is gone.
  const before = backupRecordsOf(records, target);
  const snapshots = await restic.snapshots(repository, signal);
  const listed = backupsAmong(snapshots).slice(0, backupLimits.listed);
  const gone = before.filter(({ id }) => !listed.some(({ backupId }) => backupId === id));
  await storeInOrder(
    deps,
    gone.flatMap((record) => unindexWrites(records, record)),
  );
  for (const { backupId, meshId, snapshotId } of listed) {
    if (records.get(backupRecords.key(target, backupId))?.snapshotId === snapshotId) continue;
    const manifest = await readManifest(restic, repository, snapshotId, signal).catch((error: unknown) => {
      signal.throwIfAborted();
      log.warn({ error, target, snapshotId }, 'cannot read the manifest of a backup');
    });
    if (manifest?.id === backupId && manifest.meshId === meshId)
      await storeInOrder(
        deps,
        indexWrites(records, target, snapshotId, catalog.stackNames.byName(BackupManifest, manifest)),
      );
  }
  return snapshots;
}

/** Reads a repository's list of backups when its target changes, and daily. It may have backups of an earlier or another mesh. */
export function indexBackups(deps: OffsiteDeps): void {
  const { controllers, catalog, records, clock, log } = deps;
  const next = new Map<string, { readonly revision: string; readonly atMs: number }>();
  const nameIn = (key: string) => key.split('/')[1] ?? '';
  controllers.define({
    name: 'backup-index',
    watches: [watchRecords(catalog, [targetRecords, backupRecords], (key) => [nameIn(key)])],
    keys: () => new Set([targetRecords, backupRecords].flatMap((kind) => catalog.keys(kind.prefix()).map(nameIn))),
    stewardKey: () => BACKUPS_STEWARD_KEY,
    requires: ['synced'],
    concurrency: 1,
    async reconcile(target, signal) {
      const revision = catalog.get(targetRecords.key({ name: target }))?.revision;
      if (revision === undefined)
        return storeInOrder(
          deps,
          backupRecordsOf(records, target).flatMap((each) => unindexWrites(records, each)),
        );
      const due = next.get(target);
      if (due?.revision === revision && due.atMs > clock.monotonicMs())
        return { requeueAfterMs: due.atMs - clock.monotonicMs() };
      const requeueAfterMs = await syncIndex(deps, target, signal).then(
        () => INDEX_MS,
        (error: unknown) => {
          signal.throwIfAborted();
          // The next backup reports a target that is down.
          log.warn({ error, target }, 'cannot list the backups of a target');
          return INDEX_RETRY_MS;
        },
      );
      next.set(target, { revision, atMs: clock.monotonicMs() + requeueAfterMs });
      return { requeueAfterMs };
    },
    forget: (target) => void next.delete(target),
  });
}

const isRestore = (operation: OperationRecord): operation is OperationRecord => operation.kind.includes('restore');

/** Returns why nothing may be deleted now. restic's lock covers only one step of a restore, and the other side of a partition has its own steward. */
export function whyNotPrune({ view, records, runningOperations }: OffsiteDeps): ShoalError | undefined {
  if (!view.conditions().majority) return new ShoalError('in-progress', msg('offsite.no-majority'));
  // A fork, a drill and the restore of a removed stack read images and volumes with several commands of one step.
  const copying = runningOperations.list(isStackOperation).filter(isCopying);
  const [restore] = [...copying, ...runningOperations.list(isRestore)];
  if (restore !== undefined) return new ShoalError('in-progress', msg('offsite.busy', { id: restore.id }));
  // A drill reads its backup before it has an operation.
  const drill = drillsOf(records).find(({ phase, operationId }) => phase === 'restoring' && operationId === undefined);
  return drill && new ShoalError('in-progress', msg('drills.reading', { stack: drill.stack }));
}

/** Returns the running prune. It moves data between files, so a read without a lock can fail although the backup is intact. */
export const runningPrune = ({ runningOperations }: Pick<OffsiteDeps, 'runningOperations'>) =>
  runningOperations.list(isBackupOperation).find(({ kind }) => kind === 'backup-prune');

/** Applies the retention, and frees the space of what it no longer keeps. */
export async function prune(deps: OffsiteDeps, { target }: BackupOperationRecord, signal: AbortSignal): Promise<void> {
  let result = await forgetExpired(deps, target, signal);
  for (let round = 1; result === 'more' && round < PRUNE_ROUNDS_MAX; round++)
    result = await forgetExpired(deps, target, signal);
  if (result !== 'skipped') await deps.restic.prune(openTarget(deps, target).repository, signal);
}

/** Deletes the expired backups among those that the catalog lists. Returns `more` if that has made room for older ones in the list. */
async function forgetExpired(
  deps: OffsiteDeps,
  target: string,
  signal: AbortSignal,
): Promise<'done' | 'more' | 'skipped'> {
  const { restic, records, meshId, clock } = deps;
  const own = () =>
    backupRecordsOf(records, target)
      .filter((record) => record.meshId === meshId)
      .map((record) => withPages(records, record));
  const before = own();
  const snapshots = await syncIndex(deps, target, signal);
  const schedule = readSchedule(records);
  const {
    repository,
    target: { isAppendOnly },
  } = openTarget(deps, target);
  if (schedule?.target !== target || isAppendOnly) return 'skipped';
  const refusal = whyNotPrune(deps);
  if (refusal !== undefined) throw refusal;
  const listed = own();
  const existing = new Set([
    ...records.list(volumeRecords.prefix()).map(({ value }) => keyOfVolume(value)),
    ...schedule.hostPaths.map(({ host, path }) => `${host}:${path}`),
  ]);
  const expired = expiredBackups(listed, schedule.keep, existing);
  // restic skips a snapshot that it cannot load. The data of such a manifest must not look like that of an unfinished backup.
  const known = [...listed, ...before.filter(({ id }) => !listed.some((each) => each.id === id))];
  const { manifests, data } = planPrune(snapshots, { meshId, known, expired, nowMs: clock.nowMs() });
  await restic.forget(repository, manifests, signal);
  await storeInOrder(
    deps,
    expired.flatMap((backup) => unindexWrites(records, backup)),
  );
  await restic.forget(repository, data, signal);
  return expired.length > 0 && backupsAmong(snapshots).length > backupLimits.listed ? 'more' : 'done';
}

/** Checks the repository. A scheduled check reads the next part of its data, and a user's check reads all. */
export function check(
  deps: OffsiteDeps,
  { target, isScheduled }: BackupOperationRecord,
  signal: AbortSignal,
): Promise<void> {
  const parts = isScheduled ? CHECK_PARTS : 1;
  const { passedChecks = 0 } = stateOf(deps.records, target);
  return deps.restic.check(openTarget(deps, target).repository, 1 + (passedChecks % parts), parts, signal);
}
