import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { Command } from '../../../../../protocol/schemas/commands.ts';
import type { BackupRecord } from '../../../../../protocol/schemas/data/backups/backup.ts';
import type { RestorePlan, RestoreRequest } from '../../../../../protocol/schemas/data/backups/restore.ts';
import { currentCopy } from '../../../../storage/volumes/core/copies.ts';
import type { PlanContext } from '../../../../workloads/apps/api.ts';
import { plainPath } from '../../places/file-paths.ts';
import { chooseVolume } from '../core/files.ts';
import type { RestoreDeps } from '../deps.ts';
import { findSaved, measureFileCall } from './file-versions.ts';

/** Plans the restore of one file. It finds the file in the backup, and asks the volume's host what it would overwrite. */
export async function planFile(
  deps: RestoreDeps,
  backup: BackupRecord,
  request: RestoreRequest,
  { signal }: PlanContext,
) {
  const { records, places, calls, view } = deps;
  const { stack } = backup;
  const { place, replaceFile: canReplace = false } = request;
  const path = plainPath(request.file ?? '');
  if (path === undefined) throw new ShoalError('invalid-request', msg('archives.bad-path'));
  const stored = chooseVolume(records, backup, request.only);
  const volume = stored.name;
  const copy = currentCopy(records, stack, volume);
  if (copy === undefined)
    throw new ShoalError('conflict', msg('restores.no-live-volume', { volume: `${stack}/${volume}` }));
  const saved =
    path === '' ? undefined : await places.firstOf(stored, (from, ref) => findSaved(from, ref, path, signal));
  if (saved?.type !== 'file') throw new ShoalError('invalid-request', msg('restores.not-one-file', { path }));
  const hostId = view.taskHostOf(copy.hostId, calls.hostId);
  const { sizeBytes: replacedBytes } = await calls.call(hostId, measureFileCall, { stack, volume, path }, { signal });
  const isReplaced = replacedBytes !== undefined;
  const { sizeBytes, modifiedAt } = saved;
  const plan: RestorePlan = {
    apps: [],
    seeds: [],
    notices: [],
    volumes: [],
    stoppedApps: [],
    backup: backup.id,
    takenAt: backup.takenAt,
    file: { volume, path: `/${path}`, sizeBytes, modifiedAt, ...(isReplaced && { replacedBytes }) },
  };
  return {
    plan,
    refused: undefined,
    async command(): Promise<Command> {
      if (isReplaced && !canReplace) throw new ShoalError('conflict', msg('restores.file-exists', { path }));
      return { kind: 'file.restore', stack, volume, backup: backup.id, path, canReplace, ...(place && { place }) };
    },
  };
}
