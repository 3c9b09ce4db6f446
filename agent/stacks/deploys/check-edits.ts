import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { editableStateOf, mayOverwrite, targetsOf } from './core/concurrent-edits.ts';
import { runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { keyedHash } from './resolve-document.ts';
import { decodeChanges, readChanges } from './stored-changes.ts';

/** Refuses a deploy if something was edited since its plan. It runs on the member that made the plan. @throws ShoalError conflict */
export function checkNotEdited(deps: StacksDeps, { stack, content, basedOn }: CommandOf<'stack.deploy'>): void {
  // If another operation has started, the steward joins or refuses the command.
  if (content === '' || deployStateOf(deps.records, stack)?.operationId !== basedOn) return;
  const changes = decodeChanges(deps, stack, content);
  const current = editableStateOf(deps.records, stack, changes, (value) => keyedHash(deps, [stack, value]));
  const [name] = Object.entries(changes.plannedOn ?? {}).find(([key, digest]) => current[key] !== digest) ?? [];
  if (name !== undefined) throw new ShoalError('conflict', msg('overrides.edited-since-plan', { name, stack }));
}

/** Refuses an edit that the running deploy of a stack could overwrite. @throws ShoalError in-progress, not-ready */
export function checkNotDeploying(deps: StacksDeps, command: Command, { isAutomatic }: CommandContext): void {
  if (isAutomatic || !('stack' in command) || command.stack === undefined) return;
  const { stack } = command;
  const running = runningOperationOf(deps.records, stack);
  if (running === undefined || running.kind === 'stack-remove' || targetsOf(deps.records, command).length === 0) return;
  const { id, isCommitted } = running;
  if (!mayOverwrite(deps.records, running, readChanges(deps, stack, id), command)) return;
  const code = isCommitted ? 'overrides.being-removed' : 'overrides.being-deployed';
  throw new ShoalError('in-progress', msg(code, { stack, id }));
}
