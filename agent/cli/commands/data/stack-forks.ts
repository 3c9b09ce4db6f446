import type { Command } from 'commander';
import type { ForkOrigin } from '../../../../protocol/schemas/data/fork-origin.ts';
import type { Handle } from '../../command-module.ts';
import { type DetachFlag, withDetachFlag } from '../../flags/detach.ts';
import { type ForkFlags, forkOptionsOf, liftOption, limitsOf, parseLimit, withForkFlags } from '../../flags/fork.ts';
import { repeatable } from '../../flags/option.ts';
import { healthyDeadlineOption } from '../../flags/stack.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { planRestore, startRestore } from './restore.ts';

export interface LimitFlags {
  readonly lift?: readonly string[];
  readonly apply?: readonly string[];
}

interface Flags extends DetachFlag, ForkFlags {
  readonly allowMissing?: boolean;
  readonly healthyDeadline?: number;
  readonly dryRun?: boolean;
}

/** Adds the flags of `shoal stack set` that change the limits of a fork. */
export const withLimitFlags = (command: Command): Command =>
  command.addOption(liftOption()).addOption(repeatable('--apply <limit>', 'Apply a limit of a fork again', parseLimit));

/** Adds `shoal stack fork`. */
export function addForkCommands(stack: Command, handle: Handle): void {
  handle(
    withDetachFlag(withForkFlags(stack.command('fork')))
      .description('Copy a stack with its data and its linked databases, without a route out')
      .argument('<stack>')
      .argument('<name>', 'Name of the copy')
      .option('--allow-missing', 'Replace NFS volumes, plugin volumes and host paths with empty volumes')
      .addOption(healthyDeadlineOption())
      .option('--dry-run', 'Show the plan without copying'),
    fork,
  );
}

async function fork(session: Session, flags: Flags, [source = '', name = '']: readonly string[]): Promise<void> {
  const stack = parseName(source, 'stack');
  const request = {
    ...forkOptionsOf(flags),
    as: parseName(name, 'stack'),
    at: 'now',
    allowMissing: flags.allowMissing,
    healthyDeadlineMs: flags.healthyDeadline,
  };
  const plan = await planRestore(session, flags, stack, request);
  if (plan) await startRestore(session, flags, stack, request, plan);
}

/** Implements the flags of `withLimitFlags`. */
export async function changeLimits(session: Session, flags: LimitFlags, stack: string): Promise<ForkOrigin> {
  const body = { lift: limitsOf(flags.lift), apply: limitsOf(flags.apply) };
  return (await session.api()).call('setForkLimits', { params: { stack }, body });
}
