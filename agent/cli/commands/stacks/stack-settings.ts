import type { Command } from 'commander';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { type Limit, limitOrNull, parseMemoryOrNone, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { limitsText } from '../../view/forks.ts';
import { formatBytes } from '../../view/format.ts';
import type { LimitFlags } from '../data/stack-forks.ts';
import { changeLimits, withLimitFlags } from '../data/stack-forks.ts';

interface StackFlags extends LimitFlags {
  readonly description?: string;
  readonly defaultMemory?: Limit;
  readonly defaultMemoryReservation?: Limit;
}

/** Adds the commands for the description and the defaults of stacks. */
export function addSettingsCommands(stack: Command, handle: Handle): void {
  const set = stack
    .command('set')
    .description("Change a stack's description, memory defaults or fork limits, or create a stack without a source")
    .argument('<stack>')
    .option('--description <text>', 'Description of the stack')
    .addOption(
      option('--default-memory <size>', "Memory limit for versions that do not set one, or 'none'", parseMemoryOrNone),
    )
    .addOption(
      option(
        '--default-memory-reservation <size>',
        "Memory reservation for versions without memory settings, or 'none'",
        parseMemoryOrNone,
      ),
    );
  handle(withLimitFlags(set), setStack);
}

const size = (bytes: number | undefined): string | undefined => (bytes === undefined ? undefined : formatBytes(bytes));

/** Returns the settings of a stack as fields of `shoal stack show`. */
export const settingsFields = (stack: Stack) => ({
  description: stack.description,
  'default memory limit': size(stack.defaultMemoryBytes),
  'default memory reservation': size(stack.defaultMemoryReservationBytes),
});

async function setStack(session: Session, flags: StackFlags, args: readonly string[]): Promise<void> {
  const name = parseName(positionals(args)[0], 'stack');
  const api = await session.api();
  const change = {
    description: flags.description,
    defaultMemoryBytes: limitOrNull(flags.defaultMemory),
    defaultMemoryReservationBytes: limitOrNull(flags.defaultMemoryReservation),
  };
  if (flags.lift ?? flags.apply) {
    const fork = await changeLimits(session, flags, name);
    const text = `limits of fork ${name}: ${limitsText(fork)}`;
    if (Object.values(change).every((value) => value === undefined)) return session.done(text, fork);
    session.info(text);
  }
  const { status, body } = await api.send('setStack', { params: { stack: name }, body: change });
  session.done(`stack ${name} ${status === 201 ? 'created' : 'updated'}`, body);
  if (status === 201) session.suggest(`shoal deploy ${name}/APP --image IMAGE --replicas 2`);
}
