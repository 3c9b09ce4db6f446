import type { Command, CommandKind, CommandOf } from '../../../protocol/schemas/commands.ts';
import { definePoint } from '../lib/extensions.ts';
import type { CommandContext, CommandResult } from './api.ts';

/** Use a check for rules that `decide` cannot apply, because they belong to a later module or need live host records. */
export const commandCheck = <Kind extends CommandKind>(...keys: readonly Kind[]) =>
  definePoint<(command: CommandOf<Kind>) => void>({
    name: 'catalog.commandCheck',
    description: 'Runs before a command and before its dry run, and refuses it by throwing a ShoalError',
    keys,
  });

export const commandPreparation = definePoint<(command: Command, context: CommandContext) => Promise<void>>({
  name: 'catalog.commandPreparation',
  description: 'Runs before every command that has passed its checks, but not before a dry run, and may refuse it',
});

/** Use a handler for work that a pure `decide` cannot do, such as generating a secret. */
export const commandHandler = <Kind extends CommandKind>(...keys: readonly Kind[]) =>
  definePoint<(command: CommandOf<Kind>, context: CommandContext) => Promise<CommandResult>>({
    name: 'catalog.commandHandler',
    description: 'Replaces the default handling of a command, which is `CommandRunner.submit`',
    keys,
    isExclusive: true,
  });
