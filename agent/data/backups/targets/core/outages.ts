// A target that cannot be reached is one problem, whichever work has found that. Any later success on the target ends it.

import { findMessage } from '../../../../../protocol/messages/find-message.ts';
import { type Message, msg, optionalMessage } from '../../../../../protocol/messages/message.ts';
import type { BackupOutcome, BackupTargetState } from '../../../../../protocol/schemas/data/backups/maintenance.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../foundation/catalog/records.ts';
import type { Finding } from '../../../../foundation/hosts/extension-points.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import { backupsIn } from '../../core/backups.ts';
import { backupOperation } from '../../core/operations.ts';
import { targetRecords } from '../../places/records.ts';
import { targetStateRecords } from '../../records.ts';
import { stateOf } from '../../schedules/core/due.ts';
import { stateKeyOf } from '../../schedules/records.ts';

interface Target {
  readonly name: string;
  readonly address: string;
  readonly updatedAt: string;
}

const downIn = (reason: Message | undefined) => findMessage(reason, 'restic.down');

/** Checks whether a reason is that a target could not be reached. A team's operation has its name in place of its address. */
const isAbout = ({ name, address }: Target, reason: Message | undefined): boolean =>
  [address, `"${name}"`].some((each) => each === downIn(reason)?.params.address);

/** Checks whether a check or a prune has failed because it could not reach the target. */
export const isUnreached = (outcome: BackupOutcome | undefined): boolean =>
  downIn(optionalMessage(outcome?.problem)) !== undefined;

const backupOperationsTo = (view: CatalogView, { name }: Target) =>
  view
    .listReadable(operationRecords.prefix())
    .map(({ value }) => value)
    .filter(backupOperation.is)
    .filter(({ input }) => input.places.includes(name));

/** Returns when work on a target last succeeded. A change of its settings counts, because that opens its repository. */
export function lastReachedAt(view: CatalogView, target: Target, { check, prune }: BackupTargetState): string {
  const times = [
    ...[check, prune].flatMap((outcome) => (outcome?.failures === 0 ? outcome.at : [])),
    // A backup may outlast its operation, or be deleted before it.
    ...backupsIn(view, target.name).map(({ takenAt }) => takenAt),
    ...backupOperationsTo(view, target).flatMap(({ state, finishedAt = '' }) =>
      state === 'succeeded' ? finishedAt : [],
    ),
  ];
  return [target.updatedAt, ...times].sort().at(-1) ?? '';
}

/** Returns the problem of a target that cannot be reached. The backups that have failed or are overdue for that reason are its effects. */
export function outageOf(view: CatalogView, target: Target, state: BackupTargetState): Finding | undefined {
  const { name } = target;
  const backups = backupOperationsTo(view, target).filter(({ problem }) => isAbout(target, optionalMessage(problem)));
  const last = [
    ...[state.check, state.prune].flatMap((outcome) => (outcome && isUnreached(outcome) ? outcome : [])),
    ...backups.map(({ createdAt, finishedAt: at = createdAt, problem }) => ({ at, problem })),
  ]
    .sort((a, b) => compareText(a.at, b.at))
    .at(-1);
  const reason = downIn(optionalMessage(last?.problem));
  if (last === undefined || reason === undefined || lastReachedAt(view, target, state) > last.at) return undefined;
  const overdue = [...new Set(backups.map(({ stack }) => stack))].filter((stack) =>
    isAbout(target, optionalMessage(stateOf(view, stack).failure)),
  );
  return {
    kind: 'backup.unreachable',
    subject: name,
    message: msg('offsite.unreachable', { target: name, reason }),
    explains: [
      ...backups.map(({ id, stack }) => ({ kind: 'maintenance.failed', stack, key: id }) as const),
      ...overdue.map((stack) => ({ kind: 'backup.overdue', stack }) as const),
    ],
  };
}

/** Returns the write that makes the overdue backup of a stack or of the mesh due at once, because its target is back. */
export function retryAfterOutage(view: CatalogView, stack: string | undefined): Write[] {
  const state = stateOf(view, stack);
  const { failure, operationId, retryAt } = state;
  if (failure === undefined || operationId !== undefined) return [];
  const target = view
    .listReadable(targetRecords.prefix())
    .map(({ value }) => value)
    .find((each) => isAbout(each, optionalMessage(failure)));
  if (target === undefined) return [];
  const reachedAt = lastReachedAt(view, target, view.get(targetStateRecords.key(target.name)) ?? {});
  if (reachedAt <= failure.at || (retryAt !== undefined && retryAt <= reachedAt)) return [];
  return [{ key: stateKeyOf(stack), value: { ...state, retryAt: reachedAt } }];
}
