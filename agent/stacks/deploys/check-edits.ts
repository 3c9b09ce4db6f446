import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import { editableStateOf, mayOverwrite, targetsOf } from './core/concurrent-edits.ts';
import { runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { stackRecords } from './records.ts';
import { keyedHash } from './resolve-document.ts';
import { decodeChanges, readChanges } from './stored-changes.ts';

/** Refuses a deploy if something was edited since its plan. It runs on the member that made the plan. @throws ShoalError conflict */
export function checkNotEdited(deps: StacksDeps, { group, content, basedOn }: CommandOf<'stack.deploy'>): void {
  // If another operation has started, the steward joins or refuses the command.
  if (content === '' || deps.records.get(stackRecords.key(group))?.operationId !== basedOn) return;
  const changes = decodeChanges(deps, group, content);
  const current = editableStateOf(deps.records, group, changes, (value) => keyedHash(deps, [group, value]));
  const [name] = Object.entries(changes.plannedOn ?? {}).find(([key, digest]) => current[key] !== digest) ?? [];
  if (name !== undefined) throw new ShoalError('conflict', msg('overrides.edited-since-plan', { name, stack: group }));
}

/** Refuses an edit that the running deploy of a stack could overwrite. @throws ShoalError in-progress, not-ready */
export function checkNotDeploying(deps: StacksDeps, command: Command, { isAutomatic }: CommandContext): void {
  if (isAutomatic || !('group' in command) || command.group === undefined) return;
  const { group } = command;
  const running = runningOperationOf(deps.records, deps.records.get(stackRecords.key(group)));
  if (running === undefined || running.kind === 'stack-remove' || targetsOf(command).length === 0) return;
  const { id, phase } = running;
  if (!mayOverwrite(running, readChanges(deps, group, id), command)) return;
  const code = phase === 'removing' ? 'overrides.being-removed' : 'overrides.being-deployed';
  throw new ShoalError('in-progress', msg(code, { stack: group, id }));
}
