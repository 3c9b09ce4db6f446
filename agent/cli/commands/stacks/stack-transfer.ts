import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { printNotices } from '../../stack/print-notices.ts';

interface TransferFlags extends ConfirmFlags {
  readonly toAdmins?: boolean;
  readonly from?: string;
  readonly force?: boolean;
  readonly dryRun?: boolean;
}

/** Adds `shoal stack transfer`. */
export function addTransferCommand(stack: Command, handle: Handle): void {
  const transfer = stack
    .command('transfer')
    .description('Give a stack to a team, with its images, domains, previews and backups')
    .argument('<stack>')
    .argument('[team]')
    .option('--to-admins', 'Return it to the mesh admins instead')
    .option('--from <team>', 'Fail unless this team is the current owner')
    .option('--force', 'Accept the errors that leave the teams isolated, such as unreadable images')
    .option('--dry-run', 'Show the plan without transferring');
  handle(withConfirmFlags(transfer), transferStack);
}

const ownerText = (team: string | null): string => (team === null ? 'the mesh admins' : `team ${team}`);

async function transferStack(
  session: Session,
  flags: TransferFlags,
  [name = '', to]: readonly string[],
): Promise<void> {
  if ((to === undefined) !== (flags.toAdmins === true)) throw usageError('give either a team or --to-admins');
  const stack = parseName(name, 'stack');
  const team = to === undefined ? null : parseName(to, 'team');
  const api = await session.api();
  const body = { team, from: flags.from, force: flags.force };
  const plan = await api.call('transferStack', { params: { stack }, query: { dryRun: true }, body });
  if (plan.from === team) return session.done(`stack ${stack} already belongs to ${ownerText(team)}`, plan);
  const change = `stack ${stack} from ${ownerText(plan.from)} to ${ownerText(team)}`;
  const hasErrors = plan.notices.some(({ level }) => level === 'error');
  if (session.options.json !== true)
    session.lines([
      `Transfer ${change}, with its apps, secrets, data, backups and history`,
      ...plan.moves.map((each) => `  ${each.kind === 'stack' ? 'preview' : each.kind} ${each.name}`),
    ]);
  else if (flags.dryRun || hasErrors) session.json(plan);
  printNotices(session, plan.notices);
  if (hasErrors) throw new CliError(exitCodes.conflict, 'the transfer would break something; nothing was changed');
  if (flags.dryRun) return;
  await confirm(session, flags, stack, `This transfers ${change}.`);
  const result = await api.call('transferStack', { params: { stack }, body: { ...body, from: plan.from } });
  session.done(`stack ${stack} belongs to ${ownerText(team)}`, result);
}
