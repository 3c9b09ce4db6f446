import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { StackSnapshot } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { repeatable } from '../../flags/option.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { count, formatAge, formatBytes, printableLine } from '../../view/format.ts';
import { type BackupFlags, refuseBackupFlags, restoreBackup, withBackupFlags } from '../data/stack-backups.ts';

/** Adds the snapshot commands to `shoal stack`. */
export function addStackSnapshotCommands(stack: Command, handle: Handle): void {
  const snapshot = stack.command('snapshot').description("Manage the snapshots of a stack's data");
  const named = (parent: Command, name: string, text: string) =>
    parent.command(name).description(text).argument('<stack>');
  const take = named(snapshot, 'create', "Take one snapshot of a stack's volumes and linked databases").option(
    '--stop',
    'Stop the containers for the last pass, instead of pausing them',
  );
  handle(withDetachFlag(take), takeSnapshot);
  handle(named(snapshot, 'ls', "List a stack's snapshots, oldest first"), listSnapshots);
  handle(
    withConfirmFlags(named(snapshot, 'rm', 'Delete a snapshot of a stack').argument('<snapshot>')),
    removeSnapshot,
  );
  const restore = named(
    stack,
    'restore',
    "Replace the data of a stack's volumes and linked databases with a snapshot or a backup",
  )
    .argument('[snapshot]', "Snapshot ID, or backup ID with --backup (default: the stack's latest)")
    .addOption(repeatable('--include-database <stack/name>', 'Restore this database although others use it'))
    .addOption(repeatable('--skip-database <stack/name>', 'Leave this database as it is'))
    .option('--dry-run', 'Show what would be replaced without restoring');
  handle(withConfirmFlags(withDetachFlag(withBackupFlags(restore))), restoreSnapshot);
}

const stackOf = (args: readonly string[]): string => parseName(positionals(args)[0], 'stack');
const fetchSnapshots = async (session: Session, stack: string) =>
  (await session.api()).list('listStackSnapshots', { params: { stack } });

const warn = (session: Session, text: string): void =>
  session.info(session.paint('busy', `warning: ${printableLine(text)}`));

function printNotices(session: Session, notices: StackSnapshot['notices']): void {
  for (const { detail } of notices) warn(session, detail);
}

async function takeSnapshot(
  session: Session,
  flags: DetachFlag & { readonly stop?: boolean },
  args: readonly string[],
): Promise<void> {
  const request = { params: { stack: stackOf(args) }, body: { stop: flags.stop } };
  const response = await (await session.api()).send('createStackSnapshot', request);
  if ('parts' in response.body) {
    session.info(`snapshot ${response.body.snapshot}`);
    printNotices(session, response.body.notices);
  }
  await followOperation(session, flags, response, 'snapshot taken');
}

async function listSnapshots(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const stack = stackOf(args);
  const snapshots = await fetchSnapshots(session, stack);
  session.table(
    [
      { title: 'SNAPSHOT', cell: ({ id }) => id },
      {
        title: 'ORIGIN',
        cell: ({ releaseCommandOf }) => (releaseCommandOf ? `release command of ${releaseCommandOf}` : 'manual'),
      },
      { title: 'REVISION', cell: ({ revision }) => revision?.number, isNumber: true },
      { title: 'VOLUMES', cell: ({ members }) => members.length, isNumber: true },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'STORED', cell: ({ storedBytes }) => formatBytes(storedBytes), isNumber: true },
      { title: 'AGE', cell: ({ createdAt }) => formatAge(createdAt, Date.now()), isNumber: true },
    ],
    snapshots,
    ({ id }) => id,
    `no snapshots; to take one: shoal stack snapshot create ${stack}`,
  );
  for (const { id, missing, lastBefore } of snapshots) {
    if (missing.length > 0) warn(session, `${id} is incomplete: it has lost ${missing.join(', ')}`);
    if (lastBefore) warn(session, `${id} is the last one before a volume was reset or lost most of its data`);
  }
  printNotices(session, snapshots.at(-1)?.notices ?? []);
}

/** Returns the snapshot with this id, or the latest one unless that may lack data. */
async function findSnapshot(session: Session, args: readonly string[]): Promise<StackSnapshot> {
  const [stack, id] = [stackOf(args), positionals(args)[1]];
  const snapshots = await fetchSnapshots(session, stack);
  const earlier = id === '' && snapshots.findLast(({ lastBefore }) => lastBefore);
  if (earlier)
    throw new CliError(
      exitCodes.conflict,
      `a volume was reset or lost most of its data after snapshot ${earlier.id}; name the snapshot to restore`,
      { next: `shoal stack snapshot ls ${stack}` },
    );
  const found = snapshots.findLast((snapshot) => id === '' || snapshot.id === id);
  if (found !== undefined) return found;
  const message = `stack ${stack} has no ${id === '' ? 'snapshots' : `snapshot ${id}`}`;
  throw new CliError(exitCodes.notFound, message, { next: `shoal stack snapshot ls ${stack}` });
}

async function restoreSnapshot(session: Session, flags: BackupFlags, args: readonly string[]): Promise<void> {
  if (flags.backup) return restoreBackup(session, flags, args);
  refuseBackupFlags(flags);
  const { stack, id, createdAt } = await findSnapshot(session, args);
  const body = { includeDatabases: flags.includeDatabase, skipDatabases: flags.skipDatabase };
  const request = { params: { stack, snapshot: id }, body };
  const api = await session.api();
  const plan = await api.call('planStackRestore', request);
  if (plan.errors.length > 0)
    throw new CliError(exitCodes.conflict, plan.errors.map(({ detail }) => printableLine(detail)).join('\n'));
  printNotices(session, plan.notices);
  const what = `the data in ${plan.volumes.map((each) => `${each.stack}/${each.volume}`).join(', ')} with snapshot ${id} from ${createdAt}`;
  if (flags.dryRun) return session.done(`a restore would replace ${what}`, plan);
  await confirm(session, flags, stack, `This replaces ${what}.`);
  await followOperation(session, flags, await api.send('restoreStackSnapshot', request), `stack ${stack} restored`);
}

async function removeSnapshot(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  if (positionals(args)[1] === '') throw usageError('a snapshot ID is required');
  const { stack, id, createdAt } = await findSnapshot(session, args);
  await confirm(session, flags, stack, `This deletes the snapshot of stack ${stack} from ${createdAt}.`);
  await (await session.api()).call('deleteStackSnapshot', { params: { stack, snapshot: id } });
  session.done(`snapshot ${id} deleted`);
}

/** Says that a removed stack still has snapshots. The stack may be gone. */
export async function mentionKeptSnapshots(session: Session, stack: string): Promise<void> {
  const { length } = await fetchSnapshots(session, stack).catch(() => []);
  if (length > 0) session.info(`it keeps ${count(length, 'snapshot')}; to list them: shoal stack snapshot ls ${stack}`);
}
