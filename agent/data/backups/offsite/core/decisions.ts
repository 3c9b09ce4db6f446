import { msg } from '../../../../../protocol/messages/message.ts';
import { checkSchedule } from '../../../../../protocol/schedule.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import type { BackupScheduleRecord } from '../../../../../protocol/schemas/data/backup-schedule.ts';
import type { BackupTargetRecord } from '../../../../../protocol/schemas/data/backup-target.ts';
import { type BackupOperationRecord, isBackupOperation } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Write } from '../../../../foundation/catalog/core/verdict.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import { memberRecords } from '../../../../foundation/hosts/records.ts';
import { beginOperation, operationWrite } from '../../../../foundation/operations/core/lifecycle.ts';
import { targetRecords, targetStateRecords } from '../records.ts';
import { isDamaged, nextBackupMs, readSchedule, scheduleOf, stateOf, stateWrite } from './schedule.ts';

type ItemChange<R> = Readonly<Record<'before' | 'after', R | undefined>>;

const targetsOf = (view: CatalogView) => view.list(targetRecords.prefix()).map(({ value }) => value);
const refuseUnknown = (name: string): Refused => refuse('not-found', msg('offsite.no-target', { name }));
const refuseBusy = ({ id }: BackupOperationRecord): Refused => refuse('in-progress', msg('offsite.busy', { id }));

const runningOperations = (view: CatalogView): BackupOperationRecord[] =>
  view
    .list(operationRecords.prefix())
    .flatMap(({ value }) => (value.state === 'running' && isBackupOperation(value) ? value : []));

/** A deletion does not touch the repository. A controller removes its backups from the catalog. */
export function changeTarget({ before, after }: ItemChange<BackupTargetRecord>, view: CatalogView): Refused | Write[] {
  if (after === undefined) return deleteTarget(before?.name ?? '', view);
  const { name, address, repositoryId } = after;
  const twin = targetsOf(view).find(
    (other) => other.name !== name && other.repositoryId === repositoryId && other.address === address,
  );
  if (before !== undefined && before.address !== address)
    return refuseField('conflict', '/address', msg('offsite.address-fixed', { name }));
  if (twin !== undefined)
    return refuseField('already-exists', '/address', msg('offsite.same-repository', { name: twin.name }));
  if (before === undefined || before.repositoryId === repositoryId) return [];
  const { scheduledAt } = stateOf(view, name);
  return [{ key: targetStateRecords.key(name), value: { ...(scheduledAt && { scheduledAt }) } }];
}

function deleteTarget(name: string, view: CatalogView): Refused | Write[] {
  if (readSchedule(view)?.target === name) return refuse('conflict', msg('offsite.target-in-use', { name }));
  const running = runningOperations(view).find(({ target }) => target === name);
  return running ? refuseBusy(running) : [{ key: targetStateRecords.key(name), value: undefined }];
}

export function changeSchedule(
  { after }: ItemChange<BackupScheduleRecord>,
  view: CatalogView,
  context: DecideContext,
): Refused | undefined {
  if (after === undefined) return undefined;
  const { target, schedule, hostPaths } = scheduleOf(after);
  const problem = checkSchedule(schedule, context.nowMs);
  const all = view.list(memberRecords.prefix()).map(({ value }) => value);
  const hosts = all.flatMap(({ name, worker }) => (worker ? [] : name));
  const unknown = hostPaths.find(({ host }) => !hosts.includes(host));
  if (problem !== undefined)
    return refuseField('invalid-request', problem.field === 'timeZone' ? '/timeZone' : '/schedule', problem.message);
  if (view.get(targetRecords.key({ name: target })) === undefined) return refuseUnknown(target);
  if (unknown === undefined) return undefined;
  return all.some(({ name }) => name === unknown.host)
    ? refuseField('invalid-request', '/hostPaths', msg('worker-data.host-path', { host: unknown.host }))
    : refuseField('not-found', '/hostPaths', msg('offsite.no-host', { host: unknown.host }));
}

/** Starts a backup, a prune or a check. Only one of them runs at a time, and a repeated request joins it. */
export function startOperation(
  { operation: kind, target: wanted, isScheduled }: CommandOf<'backup.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const schedule = readSchedule(view);
  const [only, second] = targetsOf(view);
  const target = wanted ?? schedule?.target ?? (second ? undefined : only?.name);
  if (target === undefined)
    return refuseField('invalid-request', '/target', only ? msg('offsite.choose-target') : msg('offsite.no-targets'));
  const record = view.get(targetRecords.key({ name: target }));
  if (record === undefined) return refuseUnknown(target);
  const [running] = runningOperations(view);
  if (running?.kind === kind && running.target === target)
    return { ok: true, writes: [], body: {}, primaryKey: operationRecords.key(running.id), operation: running };
  if (running !== undefined) return refuseBusy(running);
  if (kind === 'backup-prune') {
    if (record.isAppendOnly) return refuse('conflict', msg('offsite.append-only', { name: target }));
    if (schedule?.target !== target) return refuse('conflict', msg('offsite.no-retention', { name: target }));
    if (isDamaged(stateOf(view, target))) return refuse('conflict', msg('offsite.prune-damaged', { name: target }));
  }
  const operation: BackupOperationRecord = {
    ...beginOperation(context),
    kind,
    target,
    phase: 'opening',
    total: 0,
    ...(isScheduled && { isScheduled }),
  };
  const isDue = kind === 'backup-run' && schedule?.target === target && nextBackupMs(view, schedule) <= context.nowMs;
  const scheduled = isDue ? [stateWrite(view, target, { scheduledAt: operation.createdAt })] : [];
  return { ...accept({}, operationWrite(operation), ...scheduled), operation };
}
