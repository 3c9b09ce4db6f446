import { ShoalError } from '../../../protocol/errors.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { CommandContext, CommandResult } from '../../foundation/catalog/api.ts';
import type { CommandRunner } from '../../foundation/catalog/command-runner.ts';
import { decideLocally, type LocalDecisionDeps } from './local-decisions.ts';

/**
 * Submits a command, and creates its stack if that is all that the command lacks. A refused command creates no stack.
 *
 * The stack is created by its own steward. If the app's steward wrote it, it could overwrite the settings of a stack that was
 * just created through another member.
 */
export async function submitWithStack(
  deps: LocalDecisionDeps & { readonly runner: Pick<CommandRunner, 'run' | 'submit'> },
  command: Command & { readonly stack: string },
  context: CommandContext,
): Promise<CommandResult> {
  const { runner } = deps;
  const { actor, signal } = context;
  try {
    return await runner.submit(command, context);
  } catch (error) {
    if (!isStackMissing(error) || context.ifMatch !== undefined) throw error;
  }
  decideLocally(deps, command, actor);
  await runner.run({ kind: 'stack.put', stack: command.stack }, { actor, signal });
  return runner.submit(command, context);
}

const isStackMissing = (error: unknown): boolean =>
  error instanceof ShoalError &&
  error.code === 'not-found' &&
  error.fieldErrors.some(({ pointer }) => pointer === '/stack');
