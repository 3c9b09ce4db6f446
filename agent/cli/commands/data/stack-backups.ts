import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation } from '../../flags/detach.ts';
import { repeatable } from '../../flags/option.ts';
import { healthyDeadlineOption } from '../../flags/stack.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { limitsText } from '../../view/forks.ts';
import { printableLine } from '../../view/format.ts';
import { stackUrlLines } from '../../view/stacks.ts';

/** The flags of `shoal stack restore`. */
export interface BackupFlags extends ConfirmFlags, DetachFlag {
  readonly includeDatabase?: string[];
  readonly skipDatabase?: string[];
  readonly dryRun?: boolean;
  readonly backup?: boolean;
  readonly as?: string;
  readonly secret?: string[];
  readonly allowMissing?: boolean;
  readonly healthyDeadline?: number;
}

export const withBackupFlags = (restore: Command): Command =>
  restore
    .option('--backup', 'Restore from an off-site backup. This also brings back a removed stack')
    .option('--as <name>', 'With --backup: restore into a new fork, and leave the stack as it is')
    .addOption(repeatable('--secret <name>', 'With --as: copy this secret, instead of giving it a random value'))
    .option('--allow-missing', 'With --backup: go on without the data that the backup lacks')
    .addOption(healthyDeadlineOption());

export function refuseBackupFlags({ as, secret, allowMissing, healthyDeadline }: BackupFlags): void {
  if ((as ?? secret ?? allowMissing ?? healthyDeadline) !== undefined)
    throw usageError('--as, --secret, --allow-missing and --healthy-deadline need --backup');
}

export async function restoreBackup(session: Session, flags: BackupFlags, args: readonly string[]): Promise<void> {
  const [name, id] = positionals(args);
  const [params, api] = [{ stack: parseName(name, 'stack') }, await session.api()];
  const body = {
    backup: (id || undefined) as OperationId | undefined,
    as: flags.as === undefined ? undefined : parseName(flags.as, 'stack'),
    secrets: flags.secret,
    allowMissing: flags.allowMissing,
    healthyDeadlineMs: flags.healthyDeadline,
    includeDatabases: flags.includeDatabase,
    skipDatabases: flags.skipDatabase,
  };
  session.info('reading the backup');
  const plan = await api.call('planStackBackupRestore', { params, body, isSafeToRetry: true });
  if (plan.errors.length > 0)
    throw new CliError(exitCodes.conflict, plan.errors.map(({ detail }) => printableLine(detail)).join('\n'));
  for (const { detail } of plan.notices) session.info(session.paint('busy', `warning: ${printableLine(detail)}`));
  const volumes = plan.volumes.map(({ stack, volume }) => `${stack}/${volume}`).join(', ');
  const what = {
    data: `replace the data in ${volumes}`,
    stack: `bring back stack ${name}${volumes && `, and replace any data in ${volumes}`}`,
    fork: `create the fork ${flags.as}`,
  }[plan.mode];
  const from = `backup ${plan.backup} from ${plan.startedAt}`;
  if (flags.dryRun) return session.done(`a restore of ${from} would ${what}`, plan);
  if (plan.mode === 'fork') session.info(`restoring ${from}`);
  else await confirm(session, flags, params.stack, `The restore of ${from} will ${what}.`);
  const response = await api.send('restoreStackBackup', { params, body: { ...body, backup: plan.backup } });
  await followOperation(session, flags, response, `stack ${name} restored`);
  if (flags.detach || session.options.json || plan.mode === 'data') return;
  const stack = await api.call('getStack', { params: { stack: body.as ?? params.stack } });
  session.lines(stackUrlLines(stack, session.paint));
  if (stack.fork) session.info(`${limitsText(stack.fork)}; to change that: shoal stack set ${stack.name} --lift LIMIT`);
}
