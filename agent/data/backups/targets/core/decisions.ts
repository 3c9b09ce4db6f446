import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { BackupTargetRecord } from '../../../../../protocol/schemas/data/backup-target.ts';
import type { OperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import { valuesUnder } from '../../../../foundation/catalog/core/values-under.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  type Verdict,
  type Write,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationWrite } from '../../../../foundation/operations/core/lifecycle.ts';
import {
  joinRunning,
  maintenanceOperations,
  runningBackupTo,
  runningMaintenanceOf,
  targetLockOf,
} from '../../core/operations.ts';
import { isBeingRestored } from '../../core/readers.ts';
import { targetRecords } from '../../places/records.ts';
import { targetStateRecords } from '../../records.ts';
import { schedulesUsing } from '../../schedules/core/schedules.ts';
import { isDamaged, targetStateOf } from './target-state.ts';

type ItemChange<R> = Readonly<Record<'before' | 'after', R | undefined>>;

const refuseBusy = ({ id }: OperationRecord): Refused => refuse('in-progress', msg('offsite.busy', { id }));

/** A deletion does not touch the repository. A controller removes its backups from the catalog. */
export function changeTarget({ before, after }: ItemChange<BackupTargetRecord>, view: CatalogView): Refused | Write[] {
  if (after === undefined) return deleteTarget(before?.name ?? '', view);
  const { name, address, repositoryId } = after;
  const twin = valuesUnder(view, targetRecords.prefix()).find(
    (other) => other.name !== name && other.repositoryId === repositoryId && other.address === address,
  );
  if (before !== undefined && before.address !== address)
    return refuseField('conflict', '/address', msg('offsite.address-fixed', { name }));
  if (twin !== undefined)
    return refuseField('already-exists', '/address', msg('offsite.same-repository', { name: twin.name }));
  if (before === undefined || before.repositoryId === repositoryId) return [];
  return [{ key: targetStateRecords.key(name), value: undefined }];
}

/** Returns the backup, prune or check that is using a target. */
export const operationOnTarget = (view: CatalogView, name: string): OperationRecord | undefined =>
  runningMaintenanceOf(view, name) ?? runningBackupTo(view, name);

function deleteTarget(name: string, view: CatalogView): Refused | Write[] {
  if (schedulesUsing(view, name)) return refuse('conflict', msg('offsite.target-in-use', { name }));
  const backup = runningBackupTo(view, name);
  const maintenance = runningMaintenanceOf(view, name);
  if (backup !== undefined) return refuseBusy(backup);
  // Shoal starts a prune by itself after a failed backup, which must not keep a user from deleting a broken target.
  const cancellation = maintenance
    ? [operationWrite({ ...maintenance, cancelRequested: true, isWithdrawn: true })]
    : [];
  return [{ key: targetStateRecords.key(name), value: undefined }, ...cancellation];
}

/** Refuses to delete anything in a target. restic's lock covers only one step of a restore. */
export function refusePrune(view: CatalogView, name: string): Refused | undefined {
  if (view.get(targetRecords.key({ name }))?.isAppendOnly)
    return refuse('conflict', msg('offsite.append-only', { name }));
  if (isDamaged(targetStateOf(view, name))) return refuse('conflict', msg('offsite.prune-damaged', { name }));
  return isBeingRestored(view) ? refuse('in-progress', msg('offsite.restore-running')) : undefined;
}

export const maintenanceTitleOf = (work: keyof typeof maintenanceOperations, name: string) =>
  msg(work === 'prune' ? 'operation-kinds.backup-prune' : 'operation-kinds.backup-check', { name });

/** Starts a prune or a check, unless the target is in use. A repeated request joins the one that is running. */
export function startMaintenance(
  { kind: _kind, work, ...input }: CommandOf<'backup-target.maintain'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { target: name } = input;
  const type = maintenanceOperations[work];
  if (view.get(targetRecords.key({ name })) === undefined)
    return refuse('not-found', msg('offsite.no-target', { name }));
  const running = operationOnTarget(view, name);
  if (running !== undefined) return running.kind === type.kind ? joinRunning(running) : refuseBusy(running);
  const title = maintenanceTitleOf(work, name);
  return (
    (work === 'prune' ? refusePrune(view, name) : undefined) ??
    type.start({ title, subject: { type: 'backup-target', name }, locks: [targetLockOf(name)], input }, view, context)
  );
}
