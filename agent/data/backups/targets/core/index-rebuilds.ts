/*
 * Decides when a backup rebuilds the index of a target, to recover the packs of an interrupted upload.
 *
 * - It deletes index files, so it is refused whenever a prune is: with append-only keys, after damage, and during a restore.
 * - Its exclusive lock would fail other writers, so no other backup may run, and no database may archive its log there.
 * - It lists the whole repository, which is not worth it for little data.
 */
import type { SequentialRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import { valuesUnder } from '../../../../foundation/catalog/core/values-under.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import { stackDataOf } from '../../../../stacks/deploys/core/stack-data.ts';
import { backupOperation, runningBackups, runningMaintenanceOf } from '../../core/operations.ts';
import { sumOf } from '../../core/places.ts';
import { stacksToBackUp } from '../../core/plan-backup.ts';
import { logTargetsOf } from '../../wal/core/chains.ts';
import { walArchiveRecords } from '../../wal/records.ts';
import { refusePrune } from './decisions.ts';

const LARGE_BYTES = 256 * 1024 ** 2;

/** Checks whether the previous backup of the same stack, or of the mesh, to a target has not succeeded. */
export function followsFailedBackup(view: CatalogView, { id, stack }: SequentialRecord, target: string): boolean {
  const previous = [...valuesUnder(view, operationRecords.prefix())]
    .filter(backupOperation.is)
    .findLast((other) => other.id < id && other.stack === stack && other.input.places.includes(target));
  return previous !== undefined && previous.state !== 'succeeded';
}

/** Checks whether a backup, which is uploading nothing at the moment, can and should rebuild the index of a target. */
export function shouldRebuildIndex(view: CatalogView, { id, stack }: SequentialRecord, target: string): boolean {
  if (refusePrune(view, target) !== undefined || runningMaintenanceOf(view, target) !== undefined) return false;
  if (runningBackups(view).some((other) => other.id !== id && other.input.places.includes(target))) return false;
  const archives = [...valuesUnder(view, walArchiveRecords.prefix())];
  if (archives.some((archive) => logTargetsOf(view, archive.stack).includes(target))) return false;
  const stacks = stack === undefined ? stacksToBackUp(view) : [stack];
  const volumes = stacks.flatMap((each) => stackDataOf(view, each).volumes);
  return sumOf(volumes, ({ copy }) => copy.sizeBytes ?? 0) >= LARGE_BYTES;
}
