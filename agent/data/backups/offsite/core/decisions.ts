import { msg } from '../../../../../protocol/messages/message.ts';
import { checkSchedule } from '../../../../../protocol/schedule.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { backupLimits } from '../../../../../protocol/schemas/data/offsite-backup.ts';
import { type BackupOperationRecord, isBackupOperation } from '../../../../../protocol/schemas/foundation/operation.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import { memberRecords } from '../../../../foundation/hosts/records.ts';
import { beginOperation, operationWrite } from '../../../../foundation/operations/core/lifecycle.ts';
import { backupScheduleRecord, targetRecords, targetStateRecords } from '../records.ts';
import { isDamaged, nextBackupMs, stateOf, stateWrite } from './schedule.ts';

const targetsOf = (view: CatalogView) => view.list(targetRecords.prefix()).map(({ value }) => value);
const refuseUnknown = (name: string): Refused => refuse('not-found', msg('offsite.no-target', { name }));
const refuseBusy = ({ id }: BackupOperationRecord): Refused => refuse('in-progress', msg('offsite.busy', { id }));

const runningOperations = (view: CatalogView): BackupOperationRecord[] =>
  view
    .list(operationRecords.prefix())
    .flatMap(({ value }) => (value.state === 'running' && isBackupOperation(value) ? value : []));

export function putTarget(
  { kind: _kind, ...fields }: CommandOf<'backup-target.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { name, address, repositoryId } = fields;
  const key = targetRecords.key(name);
  const before = view.get(key);
  const others = targetsOf(view).filter((target) => target.name !== name);
  const twin = others.find((target) => target.repositoryId === repositoryId && target.address === address);
  if (before !== undefined && before.address !== address)
    return refuseField('conflict', '/address', msg('offsite.address-fixed', { name }));
  if (twin !== undefined)
    return refuseField('already-exists', '/address', msg('offsite.same-repository', { name: twin.name }));
  if (others.length >= backupLimits.targets)
    return refuse('conflict', msg('offsite.too-many-targets', { max: backupLimits.targets }));
  const isReplaced = before !== undefined && before.repositoryId !== repositoryId;
  const { scheduledAt } = stateOf(view, name);
  const reset = isReplaced
    ? [{ key: targetStateRecords.key(name), value: { ...(scheduledAt && { scheduledAt }) } }]
    : [];
  return accept({}, { key, value: { ...fields, createdAt: before?.createdAt ?? timestamp(context) } }, ...reset);
}

/** The repository is not touched. A controller removes its backups from the catalog. */
export function deleteTarget({ name }: CommandOf<'backup-target.delete'>, view: CatalogView): Verdict {
  const key = targetRecords.key(name);
  const running = runningOperations(view).find(({ target }) => target === name);
  if (view.get(key) === undefined) return refuseUnknown(name);
  if (view.get(backupScheduleRecord.key())?.target === name)
    return refuse('conflict', msg('offsite.target-in-use', { name }));
  return running
    ? refuseBusy(running)
    : accept({}, { key, value: undefined }, { key: targetStateRecords.key(name), value: undefined });
}

export function setSchedule(
  { kind: _kind, ...fields }: CommandOf<'backup.schedule'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { target, schedule, hostPaths } = fields;
  const problem = checkSchedule(schedule, context.nowMs);
  const all = view.list(memberRecords.prefix()).map(({ value }) => value);
  const hosts = all.flatMap(({ name, worker }) => (worker ? [] : name));
  const unknown = hostPaths.find(({ host }) => !hosts.includes(host));
  if (problem !== undefined) return refuseField('invalid-request', `/schedule/${problem.field}`, problem.message);
  if (view.get(targetRecords.key(target)) === undefined) return refuseUnknown(target);
  if (unknown !== undefined && all.some(({ name }) => name === unknown.host))
    return refuseField('invalid-request', '/hostPaths', msg('worker-data.host-path', { host: unknown.host }));
  if (unknown !== undefined)
    return refuseField('not-found', '/hostPaths', msg('offsite.no-host', { host: unknown.host }));
  const distinct = new Map(hostPaths.map((each) => [`${each.host}:${each.path}`, each]));
  return accept(
    {},
    {
      key: backupScheduleRecord.key(),
      value: { ...fields, hostPaths: [...distinct.values()], updatedAt: timestamp(context) },
    },
  );
}

export function deleteSchedule(_command: unknown, view: CatalogView): Verdict {
  const key = backupScheduleRecord.key();
  return view.get(key) === undefined
    ? refuse('not-found', msg('offsite.no-schedule'))
    : accept({}, { key, value: undefined });
}

/** Starts a backup, a prune or a check. Only one of them runs at a time, and a repeated request joins it. */
export function startOperation(
  { operation: kind, target: wanted, isScheduled }: CommandOf<'backup.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const schedule = view.get(backupScheduleRecord.key());
  const [only, second] = targetsOf(view);
  const target = wanted ?? schedule?.target ?? (second ? undefined : only?.name);
  if (target === undefined)
    return refuseField('invalid-request', '/target', only ? msg('offsite.choose-target') : msg('offsite.no-targets'));
  const record = view.get(targetRecords.key(target));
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
