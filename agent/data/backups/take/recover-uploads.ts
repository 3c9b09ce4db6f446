/*
 * restic writes the index of its new packs up to 10 minutes late, so after an interruption it would upload those packs again.
 * Rebuilding a target's index finds them. That only saves time, so it is skipped unless it is safe, and its failure fails nothing.
 */
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { isOffSite } from '../core/places.ts';
import { type BackupsDeps, openTarget } from '../deps.ts';
import { followsFailedBackup, shouldRebuildIndex } from '../targets/core/index-rebuilds.ts';
import type { BackupRun } from './backup-run.ts';

/** A backup that starts meanwhile waits for the lock. restic deletes no index before it has written the new one, so it can be stopped. */
const REBUILD_MS = 2 * 60_000;

/** Recovers what the previous backup has uploaded to a target, if that one has failed. Call it before this backup uploads anything. */
export async function recoverAfterFailedBackup(deps: BackupsDeps, step: StepScope, target: string): Promise<void> {
  if (followsFailedBackup(deps.records, step.record, target)) await rebuildIndex(deps, step, target);
}

/** Recovers what a lost host has uploaded, before its volumes are copied again. A backup of the mesh has other uploads running. */
export async function recoverAfterHostLoss({ deps, step, places }: BackupRun): Promise<void> {
  if (step.record.stack === undefined) return;
  for (const target of places.filter(isOffSite)) await rebuildIndex(deps, step, target);
}

async function rebuildIndex(deps: BackupsDeps, step: StepScope, target: string): Promise<void> {
  const { records, view, restic, clock, log } = deps;
  // The other side of a partition may be writing to the target.
  if (view.aliveIds().length < view.memberIds().length || !shouldRebuildIndex(records, step.record, target)) return;
  const tooSlow = new AbortController();
  const cancelTimer = clock.after(REBUILD_MS, () => tooSlow.abort());
  try {
    await restic.rebuildIndex(openTarget(deps, target).repository, AbortSignal.any([step.signal, tooSlow.signal]));
  } catch (error) {
    step.signal.throwIfAborted();
    log.warn({ error, target }, 'cannot recover an interrupted upload; some of its data is sent again');
  } finally {
    cancelTimer();
  }
}
