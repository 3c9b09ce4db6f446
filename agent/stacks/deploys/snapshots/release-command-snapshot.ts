import { ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import { isStackDataOperation, type StackOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { operationIdOf, stackSnapshotIdOf } from '../../../storage/snapshots/core/members.ts';
import type { ChangeSet, ReleaseCommandChanges } from '../core/change-set.ts';
import { type Execution, failureOf } from '../execution.ts';
import { stackDataOf } from './core/stack-data.ts';
import { stackSnapshotsOf } from './core/stack-snapshots.ts';
import { readStackDataOperation } from './core/start-operations.ts';

/** How long a deploy waits for another operation on the volumes, such as a scheduled snapshot. */
const BUSY_MS = 30 * 60_000;

/**
 * Snapshots the stack if its release command asks for that. The step is `waiting` meanwhile, and the command starts only once it is
 * `running`, so a new steward never takes a snapshot of what the command has written.
 *
 * @throws ShoalError the reason why there is no snapshot
 */
export async function snapshotBeforeReleaseCommand(
  run: Execution,
  changes: ChangeSet,
  releaseCommand: ReleaseCommandChanges,
): Promise<void> {
  if (releaseCommand.snapshotsKept === undefined || run.operation.problem !== undefined) return;
  const failure = await failureOf(take(run, changes, releaseCommand, releaseCommand.snapshotsKept));
  if (failure === undefined) return;
  if (run.operation.cancelRequested) throw failure;
  const code = failure.code === 'cancelled' ? 'conflict' : failure.code;
  throw new ShoalError(code, msg('release-commands.snapshot-failed', { reason: failure.codedMessage }));
}

async function take(
  run: Execution,
  { existingVolumes }: ChangeSet,
  { app: owner, deploy }: ReleaseCommandChanges,
  keep: number,
): Promise<void> {
  const { stack, deps } = run;
  const { app } = deploy;
  const hadData = () =>
    stackDataOf(deps.records, stack).volumes.some(
      ({ volume, database }) => database ?? existingVolumes.includes(volume.name),
    );
  const command = { kind: 'stack-snapshot.create', stack, releaseCommand: { app: owner, keep } } as const;
  const dueMs = deps.clock.monotonicMs() + BUSY_MS;
  const mustWait = (refusal?: ShoalError) => refusal?.code === 'in-progress' && deps.clock.monotonicMs() < dueMs;
  const start = async () => {
    const id = await run.send(`snapshot ${app}`, command);
    if (id === undefined) throw new Error('the snapshot has no operation');
    const snapshot = stackSnapshotIdOf(id);
    await run.updateStep(app, { snapshot }, msg('release-commands.snapshot-taking', { id: snapshot }));
  };
  for (;;) {
    const { snapshot } = run.step(app);
    if (snapshot !== undefined) return run.succeeded(operationIdOf(snapshot));
    if (!hadData()) return;
    const refusal = await failureOf(start());
    if (refusal === undefined) continue;
    if (!mustWait(refusal)) throw refusal;
    await run.updateStep(app, {}, msg('release-commands.snapshot-waiting', { reason: refusal.codedMessage }));
    // The volumes' steward may know more than this member.
    const retryAtMs = deps.clock.monotonicMs() + 1_000;
    await run.until(() => deps.clock.monotonicMs() >= retryAtMs && !mustWait(run.refusalOf(command)));
  }
}

/** Adds to the detail of a release command's step which snapshot was taken, and what that leaves out. */
export function withSnapshotNote(
  run: Execution,
  { snapshotsKept, deploy }: ReleaseCommandChanges,
  detail: Message,
): Message {
  if (snapshotsKept === undefined) return detail;
  const { snapshot: id } = run.step(deploy.app);
  const notices = (id && readStackDataOperation(run.deps.records, operationIdOf(id))?.notices.map(fromDetail)) || [];
  const note = id ? msg('release-commands.snapshot-taken', { id }) : msg('release-commands.snapshot-skipped');
  return msg('release-commands.notes', { notes: [note, detail, ...notices] });
}

/** Cancels the snapshot of a deploy that has failed or was cancelled, if it still runs. */
export async function cancelSnapshot(run: Execution, app: string): Promise<void> {
  const { snapshot } = run.step(app);
  const operation =
    snapshot === undefined ? undefined : readStackDataOperation(run.deps.records, operationIdOf(snapshot));
  if (operation?.state !== 'running') return;
  await failureOf(
    run.send(`cancel snapshot ${app}`, { kind: 'stack-snapshot.cancel', stack: run.stack, operationId: operation.id }),
  );
}

/** Lists the operations that are restoring the stack. */
export const runningRestoresOf = ({ deps, stack }: Execution): string[] =>
  deps.runningOperations
    .list(isStackDataOperation)
    .flatMap((each) => (each.kind === 'restore-stack' && each.stack === stack ? each.id : []));

/** Names the command that undoes each release command that has begun. Reverting a deploy does not undo them. */
export const restoreAdviceOf = ({ stack, apps }: StackOperationRecord): Message[] =>
  apps.flatMap(({ snapshot: id, releaseCommandOf: name, attempts }) =>
    id && name && attempts > 0 ? msg('release-commands.restore', { name, stack, id }) : [],
  );

/** Deletes the snapshots that release commands have taken during a stack's time to live. Any other removal keeps all snapshots. */
export async function deleteExpiredSnapshots(run: Execution): Promise<void> {
  const { stack, deps } = run;
  const { volumesSince } = run.operation;
  if (volumesSince === undefined || Date.parse(volumesSince) === 0) return;
  for (const { id: snapshot, releaseCommandOf, createdAt } of stackSnapshotsOf(deps.records, stack))
    if (releaseCommandOf !== undefined && createdAt >= volumesSince)
      await run.deleteIfUnused(snapshot, { kind: 'stack-snapshot.delete', stack, snapshot });
}
