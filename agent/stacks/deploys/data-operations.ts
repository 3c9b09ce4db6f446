import { type Message, msg } from '../../../protocol/messages/message.ts';
import { isRestore } from '../../../protocol/schemas/data/backups/restore-operation.ts';
import { runningOperationsOf } from '../../foundation/operations/core/locks.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import type { StackRun } from './core/operation-types.ts';
import { progressOf } from './core/progress.ts';
import type { StacksDeps } from './deps.ts';
import { stackBackups } from './extension-points.ts';
import type { StackStep } from './stack-step.ts';

/** Cancels the backups that a deploy has started, if they still run. */
export async function cancelBackups(step: StackStep): Promise<void> {
  const { records, platform } = step.deps;
  const children = step.operation.steps.flatMap(({ operationIds = [] }) => operationIds);
  for (const { id } of runningOperationsOf(records).filter((each) => each.kind === 'backup'))
    if (children.includes(id)) await failureOf(step.send(id, platform.cancellationOf(id), { mayBeRefused: true }));
}

/** Lists the operations that are about to replace the stack's data. */
export const runningRestoresOf = ({ deps, stack }: StackStep): string[] =>
  runningOperationsOf(deps.records)
    .filter(isRestore)
    .flatMap((each) => (each.stack === stack && !each.isCommitted ? each.id : []));

/** Returns the id of the backup that was taken before an app's release command. */
export const backupBefore = ({ extensions }: StacksDeps, operation: StackRun, app: string): string | undefined =>
  extensions.one(stackBackups).takenBy(progressOf(operation, `release-command ${app}`).operationIds);

/** Says what the release commands have left, because reverting a deploy does not undo them. Only one that did not finish can have damaged the data. */
export const restoreAdviceOf = (deps: StacksDeps, operation: StackRun): Message[] =>
  operation.input.apps.flatMap(({ name }) => {
    const { attempts, state } = progressOf(operation, `release-command ${name}`);
    const id = attempts > 0 && backupBefore(deps, operation, name);
    if (id && state === 'done') return msg('release-commands.kept', { name });
    return id ? msg('release-commands.restore', { name, stack: operation.stack, id }) : [];
  });
