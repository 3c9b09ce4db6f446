import type { Command } from 'commander';
import type { RenamePlan } from '../../../../protocol/schemas/data/stack-rename.ts';
import type { Handle } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { printNotices } from '../../stack/print-notices.ts';
import { type Column, tableLines } from '../../view/table.ts';

interface RenameFlags extends ConfirmFlags, DetachFlag {
  readonly dryRun?: boolean;
}

const columns: readonly Column<RenamePlan['addresses'][number]>[] = [
  { title: 'OLD NAME', cell: ({ from }) => from },
  { title: 'NEW NAME', cell: ({ to }) => to },
];

/** Adds `shoal stack rename`. */
export function addRenameCommand(stack: Command, handle: Handle): void {
  const command = stack
    .command('rename')
    .description('Rename a stack. It restarts, and keeps its data, variables, routes and history')
    .argument('<stack>')
    .argument('<name>', 'New name of the stack')
    .option('--dry-run', 'Show the plan without renaming');
  handle(withConfirmFlags(withDetachFlag(command)), rename);
}

async function rename(session: Session, flags: RenameFlags, [from = '', to = '']: readonly string[]): Promise<void> {
  const request = { params: { stack: parseName(from, 'stack') }, body: { name: parseName(to, 'stack') } };
  const api = await session.api();
  const plan = await api.call('planStackRename', { ...request, isSafeToRetry: true });
  if (flags.dryRun && session.options.json) return session.json(plan);
  const lines = plan.addresses.length > 0 ? tableLines(columns, plan.addresses, session.paint) : [];
  if (flags.dryRun) session.lines(lines);
  else for (const line of lines) session.info(line);
  printNotices(session, plan.notices);
  if (flags.dryRun) return session.info('nothing was renamed');
  await confirm(session, flags, from, `This stops stack ${from}, and starts it again as ${to}.`);
  await followOperation(session, flags, await api.send('renameStack', request), `stack ${from} renamed`, {
    extra: { plan },
  });
}
