import assert from 'node:assert';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackupSource } from '../../../../protocol/schemas/data/backup-source.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import type { RestoreInput } from '../../../storage/volumes/core/operations.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import type { TaskContext } from '../../../storage/volumes/volume-task.ts';
import { runningPrune } from '../offsite/maintenance.ts';
import { targetRecords } from '../offsite/records.ts';
import { repositoryOf } from '../offsite/target-keys.ts';
import type { OffsiteRestoreDeps } from './deps.ts';

const MEASURE_MS = 2_000;
/** A volume is measured for at most one part in this many of the time. */
const MEASURE_SHARE = 10;

/** Performs a `volume-restore` operation whose source is an off-site backup. */
export async function restoreTask(deps: OffsiteRestoreDeps, context: TaskContext<RestoreInput>): Promise<void> {
  const { backup } = context.operation.input;
  assert(backup !== undefined);
  context.report({ totalBytes: backup.sizeBytes });
  await context.replaceCopy((dockerName) =>
    fillFromBackup(deps, backup, context.host, dockerName, (bytes) => context.report({ bytes }), context.signal),
  );
}

/** Writes the data of a backup to an empty Docker volume. restic always runs on this member. @throws ShoalError disk-full, and the errors of `Restic` */
export const fillFromBackup = (
  deps: OffsiteRestoreDeps,
  backup: BackupSource,
  host: DataHost,
  dockerName: string,
  onProgress: (bytes: number) => void,
  signal: AbortSignal,
): Promise<void> =>
  host.fillHere(dockerName, (here, limited) => restoreHere(deps, backup, here, onProgress, limited), signal);

async function restoreHere(
  deps: OffsiteRestoreDeps,
  backup: BackupSource,
  dockerName: string,
  onProgress: (bytes: number) => void,
  signal: AbortSignal,
): Promise<void> {
  const { records, cipher, restic, name: host } = deps;
  const { snapshotId, sizeBytes, neededBytes = sizeBytes } = backup;
  const target = records.get(targetRecords.key({ name: backup.target }));
  if (target === undefined)
    throw new ShoalError('not-found', msg('offsite-restore.no-target', { target: backup.target }));
  const freeBytes = (await deps.freeDiskBytes()) ?? Number.POSITIVE_INFINITY;
  if (freeBytes < neededBytes) {
    const sizes = { free: formatBytes(freeBytes), needed: formatBytes(neededBytes) };
    throw new ShoalError('disk-full', msg('offsite-restore.disk-too-small', { host, ...sizes }));
  }
  const ended = new AbortController();
  const report = (bytes: number) => onProgress(Math.min(bytes, sizeBytes));
  const reporting = reportProgress(deps, report, dockerName, AbortSignal.any([signal, ended.signal]));
  const prune = runningPrune(deps);
  try {
    await restic.restoreVolume(repositoryOf(cipher, target), snapshotId, dockerName, signal);
  } catch (cause) {
    if (prune?.target !== target.name || !(cause instanceof ShoalError) || signal.aborted) throw cause;
    throw new ShoalError('conflict', msg('offsite.during-prune', { id: prune.id, reason: cause.codedMessage }), {
      cause,
    });
  } finally {
    ended.abort();
    await reporting;
  }
  report(sizeBytes);
}

/** restic 0.14 reports no progress of a restore, so this measures the volume. */
async function reportProgress(
  { clock, volumeFiles }: OffsiteRestoreDeps,
  report: (bytes: number) => void,
  dockerName: string,
  signal: AbortSignal,
): Promise<void> {
  for (let delayMs = MEASURE_MS; await pause(clock, delayMs, signal); ) {
    const startMs = clock.monotonicMs();
    const usage = await volumeFiles.measure(dockerName, signal).catch(() => undefined);
    if (usage !== undefined) report(usage.sizeBytes);
    delayMs = Math.max(MEASURE_MS, MEASURE_SHARE * (clock.monotonicMs() - startMs));
  }
}
