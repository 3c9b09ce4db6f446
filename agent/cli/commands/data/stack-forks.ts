import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { FORK_LIMITS, type ForkLimit } from '../../../../protocol/fork-limits.ts';
import type { ForkOrigin } from '../../../../protocol/schemas/data/fork-origin.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option, repeatable } from '../../flags/option.ts';
import { healthyDeadlineOption } from '../../flags/stack.ts';
import { parseDuration, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { printPlan, printPlanAside } from '../../stack/confirm-plan.ts';
import { limitsText } from '../../view/forks.ts';
import { stackUrlLines } from '../../view/stacks.ts';

export interface LimitFlags {
  readonly lift?: readonly string[];
  readonly apply?: readonly string[];
}

interface ForkFlags extends DetachFlag, LimitFlags {
  readonly secret?: string[];
  readonly emptyVolumes?: boolean;
  readonly ttl?: number;
  readonly healthyDeadline?: number;
  readonly dryRun?: boolean;
}

function parseLimit(text: string): ForkLimit {
  const limit = FORK_LIMITS.find((each) => each === text);
  if (limit === undefined) throw usageError(`'${text}' is not one of ${FORK_LIMITS.join(', ')}`);
  return limit;
}

const limitsOf = (texts: readonly string[] = []): ForkLimit[] => [...new Set(texts.map(parseLimit))];

const liftOption = () =>
  repeatable(
    '--lift <limit>',
    "In a fork, allow cron jobs ('cron'), connections out ('network') or any visitor ('url')",
    parseLimit,
  );

/** Adds the flags of `shoal stack set` that change the limits of a fork. */
export const withLimitFlags = (command: Command): Command =>
  command.addOption(liftOption()).addOption(repeatable('--apply <limit>', 'Apply a limit of a fork again', parseLimit));

/** Adds `shoal stack fork`. */
export function addForkCommands(stack: Command, handle: Handle): void {
  handle(
    withDetachFlag(stack.command('fork'))
      .description('Copy a stack with its data and its linked databases, without a route out')
      .argument('<stack>')
      .argument('<name>', 'Name of the copy')
      .addOption(repeatable('--secret <name>', 'Copy this secret or variable, instead of giving it a random value'))
      .option('--empty-volumes', 'Replace NFS volumes, plugin volumes and host paths with empty volumes')
      .addOption(liftOption())
      .addOption(option('--ttl <duration>', 'Remove the fork and its data after this time', parseDuration))
      .addOption(healthyDeadlineOption())
      .option('--dry-run', 'Show the plan without copying'),
    fork,
  );
}

async function fork(session: Session, flags: ForkFlags, [source = '', name = '']: readonly string[]): Promise<void> {
  const params = { stack: parseName(source, 'stack') };
  const body = {
    name: parseName(name, 'stack'),
    secrets: flags.secret,
    emptyVolumes: flags.emptyVolumes,
    lift: limitsOf(flags.lift),
    ttlMs: flags.ttl,
    healthyDeadlineMs: flags.healthyDeadline,
  };
  const api = await session.api();
  const plan = await api.call('planStackFork', { params, body, isSafeToRetry: true });
  const isRefused = plan.notices.some(({ level }) => level === 'error');
  (flags.dryRun || isRefused ? printPlan : printPlanAside)(session, plan);
  if (isRefused) session.exitCode = exitCodes.failed;
  if (isRefused || flags.dryRun) return session.info('nothing was copied');
  const response = await api.send('forkStack', { params, body });
  await followOperation(session, flags, response, `stack ${source} forked`, { extra: { fork: plan.fork } });
  if (flags.detach || session.options.json) return;
  const stack = await api.call('getStack', { params: { stack: name } });
  session.lines(stackUrlLines(stack, session.paint));
  if (stack.fork?.limits.length)
    session.info(`${limitsText(stack.fork)}; to change that: shoal stack set ${name} --lift LIMIT`);
  if (stack.expiresAt !== undefined) session.info(`the fork will be removed at ${stack.expiresAt}`);
}

/** Implements the flags of `withLimitFlags`. */
export async function changeLimits(session: Session, flags: LimitFlags, stack: string): Promise<ForkOrigin> {
  const body = { lift: limitsOf(flags.lift), apply: limitsOf(flags.apply) };
  return (await session.api()).call('setForkLimits', { params: { stack }, body });
}
