import Type from 'typebox';
import { limits } from '../../../../protocol/limits.ts';
import { BackupCause, BackupRequest } from '../../../../protocol/schemas/data/backups/backup.ts';
import { PlaceNames } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord, SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { Accepted, CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { lockHolderOf, runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { stewardKeyOf } from '../../../storage/volumes/records.ts';
import { BACKUPS_STEWARD_KEY } from '../records.ts';

const { only, mode, command } = BackupRequest.properties;
const BackupInput = Type.Object({
  cause: BackupCause,
  places: PlaceNames,
  only,
  mode,
  command,
  isDefault: Type.Optional(Type.Boolean()),
});
export type BackupInput = Type.Static<typeof BackupInput>;

/** It backs up the mesh if it has no stack. It holds no lock, so that nothing is refused because of it. */
export const backupOperation = operationType('backup', BackupInput);

const MaintenanceInput = Type.Object({ target: Name, isScheduled: Type.Optional(Type.Boolean()) });

export const maintenanceOperations = {
  prune: operationType('backup-prune', MaintenanceInput),
  check: operationType('backup-check', MaintenanceInput),
};

export const backupStewardKey = ({ stack }: { readonly stack?: string }): string =>
  stack === undefined ? BACKUPS_STEWARD_KEY : stewardKeyOf(stack);

/** Another operation relies on such a backup, so it has all its data or fails. */
export const isAllOrNothing = (cause: BackupCause): boolean => cause !== 'manual' && cause !== 'schedule';

export const runningBackups = (view: CatalogView) => runningOperationsOf(view).filter(backupOperation.is);

export const runningBackupTo = (view: CatalogView, target: string) =>
  runningBackups(view).find(({ input }) => input.places.includes(target));

export const targetLockOf = (target: string): string => `backup-target ${target}`;

/** Returns the running prune or check of a target. */
export const runningMaintenanceOf = (view: CatalogView, target: string): OperationRecord | undefined =>
  lockHolderOf(view, { name: targetLockOf(target) });

/** Answers a repeated request with the operation that the first one has started. */
export const joinRunning = (operation: OperationRecord): Accepted => ({
  ok: true,
  writes: [],
  body: {},
  primaryKey: operationRecords.key(operation.id),
  operation,
});

/** Returns an earlier backup for which one must wait: a stack and the mesh run one at a time, and a team a few. */
export function backupAhead(view: CatalogView, { id, stack }: SequentialRecord): SequentialRecord | undefined {
  const earlier = runningBackups(view).filter((other) => other.id < id);
  const ofTeam = earlier.filter(
    (other) => stack && other.stack && ownerOf(view, 'stack', other.stack) === ownerOf(view, 'stack', stack),
  );
  return earlier.find((other) => other.stack === stack) ?? ofTeam.at(-limits.stackDataOperationsPerTeam);
}
