import { ShoalError } from '../../../../protocol/errors.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { isStackDataOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { failureOf, NO_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { stackSnapshotIdOf } from '../../../storage/snapshots/core/members.ts';
import type { ChangeSet, ReleaseCommandChanges } from '../core/change-set.ts';
import type { StackRun } from '../core/operation-types.ts';
import { progressOf } from '../core/progress.ts';
import { EPOCH } from '../core/stacks.ts';
import type { StackStep } from '../stack-step.ts';
import { stackDataOf } from './core/stack-data.ts';
import { stackSnapshotsOf } from './core/stack-snapshots.ts';
import { readStackDataOperation } from './core/start-operations.ts';

/** How long a deploy waits for another operation on the volumes, such as a scheduled snapshot. */
const BUSY_MS = 30 * 60_000;

/**
 * Snapshots the stack if its release command asks for that. The command starts only once the step has recorded that it has
 * begun, so a new steward never takes a snapshot of what the command has written.
 *
 * @throws ShoalError the reason why there is no snapshot
 */
export async function snapshotBeforeReleaseCommand(
  step: StackStep,
  changes: ChangeSet,
  releaseCommand: ReleaseCommandChanges,
): Promise<void> {
  if (releaseCommand.snapshotsKept === undefined) return;
  const failure = await failureOf(take(step, changes, releaseCommand, releaseCommand.snapshotsKept));
  if (failure === undefined) return;
  step.signal.throwIfAborted();
  const code = failure.code === 'cancelled' ? 'conflict' : failure.code;
  throw new ShoalError(code, msg('release-commands.snapshot-failed', { reason: failure.codedMessage }));
}

async function take(
  step: StackStep,
  { existingVolumes }: ChangeSet,
  { app }: ReleaseCommandChanges,
  keep: number,
): Promise<void> {
  const { stack, deps, scope } = step;
  const hadData = () =>
    stackDataOf(deps.records, stack).volumes.some(
      ({ volume, database }) => database ?? existingVolumes.includes(volume.name),
    );
  const command = { kind: 'stack-snapshot.create', stack, releaseCommand: { app, keep } } as const;
  const dueMs = deps.clock.monotonicMs() + BUSY_MS;
  const mustWait = (refusal?: ShoalError) => refusal?.code === 'in-progress' && deps.clock.monotonicMs() < dueMs;
  const join = (id: OperationId | undefined) => {
    if (id === undefined) throw new Error('the snapshot has no operation');
    scope.progress({ status: msg('release-commands.snapshot-taking', { id: stackSnapshotIdOf(id) }) });
    return scope.join(id);
  };
  while (hadData()) {
    const sending = step.send('snapshot', command, { mayBeRefused: true });
    const refusal = await failureOf(sending);
    if (refusal === undefined) return join(await sending);
    if (!mustWait(refusal)) throw refusal;
    // The volumes' steward may know more than this member.
    const retryAtMs = deps.clock.monotonicMs() + 1_000;
    const isFree = () => deps.clock.monotonicMs() >= retryAtMs && !mustWait(step.refusalOf(command));
    await scope.wait(msg('release-commands.snapshot-waiting', { reason: refusal.codedMessage }), isFree, NO_TIMEOUT);
  }
}

/** Returns the operation that has taken the snapshot before an app's release command. */
const snapshotOf = (view: CatalogView, operation: StackRun, app: string) =>
  progressOf(operation, `release-command ${app}`).operationIds.flatMap(
    (id) => readStackDataOperation(view, id) ?? [],
  )[0];

/** Adds to the detail of a release command's step which snapshot was taken, and what that leaves out. */
export function withSnapshotNote(
  step: StackStep,
  { snapshotsKept, app }: ReleaseCommandChanges,
  detail: Message,
): Message {
  if (snapshotsKept === undefined) return detail;
  const snapshot = snapshotOf(step.deps.records, step.operation, app);
  const notices = snapshot?.notices.map(fromDetail) ?? [];
  const note = snapshot
    ? msg('release-commands.snapshot-taken', { id: stackSnapshotIdOf(snapshot.id) })
    : msg('release-commands.snapshot-skipped');
  return msg('release-commands.notes', { notes: [note, detail, ...notices] });
}

/** Cancels the snapshots and restores that a failed or cancelled deploy has started, if they still run. */
export async function cancelDataOperations(step: StackStep): Promise<void> {
  const { records, platform } = step.deps;
  for (const id of step.operation.steps.flatMap(({ operationIds = [] }) => operationIds))
    if (readStackDataOperation(records, id)?.state === 'running')
      await failureOf(step.send(id, platform.cancellationOf(id), { mayBeRefused: true }));
}

/** Lists the operations that are restoring the stack. */
export const runningRestoresOf = ({ deps, stack }: StackStep): string[] =>
  deps.runningOperations
    .list(isStackDataOperation)
    .flatMap((each) => (each.kind === 'restore-stack' && each.stack === stack ? each.id : []));

/** Names the command that undoes each release command that has begun. Reverting a deploy does not undo them. */
export const restoreAdviceOf = (view: CatalogView, operation: StackRun): Message[] =>
  operation.input.apps.flatMap(({ name }) => {
    const hasBegun = progressOf(operation, `release-command ${name}`).attempts > 0;
    const snapshot = hasBegun && snapshotOf(view, operation, name);
    return snapshot
      ? msg('release-commands.restore', { name, stack: operation.stack, id: stackSnapshotIdOf(snapshot.id) })
      : [];
  });

/**
 * Returns the commands that delete the snapshots which release commands have taken during a stack's time to live. Any other removal
 * keeps all snapshots.
 */
export function expiredSnapshotDeletionsOf(
  view: CatalogView,
  { stack, input: { volumesSince = EPOCH } }: StackRun,
): Command[] {
  if (volumesSince === EPOCH) return [];
  return stackSnapshotsOf(view, stack)
    .filter(({ releaseCommandOf, createdAt }) => releaseCommandOf !== undefined && createdAt >= volumesSince)
    .map(({ id: snapshot }) => ({ kind: 'stack-snapshot.delete', stack, snapshot }));
}
