import { type Command, Option } from 'commander';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { usageError } from '../../cli-error.ts';
import { fetchLastBackup } from '../../client/backups.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { fetchLinks } from '../../stack/fetch-links.ts';
import { takenRoutesLine } from '../../stack/offer-undelete.ts';
import { keptDatabaseLines } from '../../view/database-links.ts';
import { formatBytes } from '../../view/format.ts';

interface UndeleteFlags extends ConfirmFlags, DetachFlag {
  readonly dryRun?: boolean;
}

interface RemoveFlags extends UndeleteFlags {
  readonly volumes?: boolean;
  readonly purge?: boolean;
  readonly sourceOnly?: boolean;
  readonly bin?: boolean;
}

const withCommonFlags = (command: Command): Command =>
  withConfirmFlags(withDetachFlag(command)).option('--dry-run', 'Say what would happen, and change nothing');

/** Adds `shoal stack rm` and `shoal stack undelete`. */
export function addRemoveCommands(stack: Command, handle: Handle): void {
  const remove = stack
    .command('rm')
    .description('Stop a stack, and move it to the bin for 7 days')
    .argument('[stack]')
    .option('--volumes', 'Also delete its volumes when it leaves the bin, but not data on NFS or plugins')
    .option('--purge', 'Delete it at once, whether it is in the bin or not')
    .option('--source-only', 'Delete at once what its source deployed, and keep the rest; skips the bin')
    .addOption(new Option('--bin', 'Empty the bin: purge all stacks in it').conflicts('sourceOnly'));
  handle<RemoveFlags>(withCommonFlags(remove), (session, flags, args) => {
    if ((flags.bin === true) === args.length > 0)
      throw usageError('give either a stack or --bin', 'shoal stack rm NAME');
    return flags.bin ? emptyBin(session, flags) : removeStack(session, flags, parseName(positionals(args)[0], 'stack'));
  });
  const undelete = stack.command('undelete').description('Bring a stack back from the bin').argument('<stack>');
  handle(withCommonFlags(undelete), undeleteStack);
}

/** Says what a removal does. */
function consequenceOf({ volumes, purge, sourceOnly }: RemoveFlags, stack: string, found: Partial<Stack>): string {
  if (found.fork) return `This removes the fork ${stack} and deletes its databases and all its data.`;
  if (found.preview) return `This removes the preview ${stack} and deletes all its data.`;
  if (!purge && !sourceOnly) {
    const then = volumes ? 'it is deleted with the data in its volumes' : 'it is deleted, and its volumes are kept';
    return `This stops stack ${stack} and moves it to the bin. After 7 days ${then}.`;
  }
  const what = sourceOnly ? `what the source of stack ${stack} deployed` : `stack ${stack} and everything in it`;
  const deleted = sourceOnly
    ? 'The data in all volumes that its deploys have mounted is deleted too, even if you created them by hand.'
    : 'The data in its volumes is deleted too.';
  const data = volumes || found.bin?.deletesVolumes ? deleted : 'Its volumes are kept, with their passwords.';
  return `This deletes ${what}, including what its apps wrote to mounted files. It cannot be undeleted. ${data}`;
}

async function removeStack(session: Session, flags: RemoveFlags, stack: string): Promise<void> {
  const { volumes, purge, sourceOnly } = flags;
  const api = await session.api();
  const params = { stack };
  if (flags.dryRun) {
    const found = await api.call('getStack', { params });
    return session.done(consequenceOf(flags, stack, found), found);
  }
  // After a partition, parts of a stack can be left without its record.
  const found: Partial<Stack> = (await api.find('getStack', { params })).item ?? {};
  if (volumes || purge || sourceOnly || found.fork || flags.confirm !== undefined)
    await confirm(session, flags, stack, consequenceOf(flags, stack, found));
  const links = (found.fork ?? found.preview) ? [] : await fetchLinks(session, stack);
  const response = await api.send('deleteStack', { params, query: { volumes, purge, sourceOnly } });
  await followOperation(session, flags, response, `stack ${stack} removed`);
  if (response.body.kind === 'stack-bin') {
    session.info(`stack ${stack} is in the bin for 7 days; to bring it back: shoal stack undelete ${stack}`);
    return session.info(
      `when it leaves the bin, the images that it built are removed, and its volumes are ${volumes ? 'deleted; its automatic backups in the mesh go 7 days later' : 'kept'}`,
    );
  }
  const keptLinks = links.filter(({ database }) => sourceOnly || database.stack !== stack);
  for (const line of keptDatabaseLines(keptLinks, sourceOnly === true)) session.info(line);
  if (await fetchLastBackup(api, stack)) session.info(`it still has backups; to list them: shoal backup ls ${stack}`);
  if (response.operationId === undefined || found.fork) return;
  const operation = await api.call('getOperation', { params: { operation: response.operationId } });
  const isKept = operation.warnings?.some(({ codedDetail }) => codedDetail?.code !== 'schedules.expiring');
  if (!volumes && !found.bin?.deletesVolumes && (isKept || flags.detach))
    session.info(
      `any volumes are kept, with their passwords; to delete those: shoal stack rm ${stack} --volumes ${sourceOnly ? '--source-only' : '--purge'}`,
    );
}

async function emptyBin(session: Session, flags: RemoveFlags): Promise<void> {
  const { volumes } = flags;
  const api = await session.api();
  const stacks = await api.list('listStacks', { query: { bin: true } });
  if (stacks.length === 0) return session.done('the bin is empty', []);
  const lines = stacks.map(
    ({ name, bin }) => `  ${name}: its volumes are ${volumes || bin?.deletesVolumes ? 'deleted' : 'kept'}`,
  );
  const consequence = ['This deletes these stacks. They cannot be undeleted.', ...lines].join('\n');
  if (flags.dryRun) return session.done(consequence, stacks);
  await confirm(session, flags, 'bin', consequence);
  for (const { name: stack, bin } of stacks) {
    // A stack that was undeleted while the question was open must stay.
    const { item: now } = await api.find('getStack', { params: { stack } });
    if (now?.bin?.removedAt !== bin?.removedAt) continue;
    const response = await api.send('deleteStack', { params: { stack }, query: { volumes, purge: true } });
    await followOperation(session, flags, response, `stack ${stack} removed`);
  }
}

async function undeleteStack(session: Session, flags: UndeleteFlags, args: readonly string[]): Promise<void> {
  const stack = parseName(positionals(args)[0], 'stack');
  const api = await session.api();
  const found = await api.call('getStack', { params: { stack } });
  const taken = takenRoutesLine(found);
  if (flags.dryRun) {
    const plan = found.bin ? `This starts stack ${stack} again, as it was.` : `Stack ${stack} is not in the bin.`;
    return session.done([plan, ...taken].join(' '), found);
  }
  for (const line of taken) await confirm(session, flags, stack, line);
  await followOperation(
    session,
    flags,
    await api.send('undeleteStack', { params: { stack } }),
    `stack ${stack} is back`,
  );
}

/** Runs `shoal stack ls --bin`. */
export async function listBin(session: Session): Promise<void> {
  session.table(
    [
      { title: 'STACK', cell: ({ name }) => name },
      { title: 'APPS', cell: ({ apps }) => apps.length, isNumber: true },
      { title: 'SIZE', cell: ({ bin }) => formatBytes(bin?.sizeBytes ?? 0), isNumber: true },
      { title: 'EXPIRES', cell: ({ bin }) => bin?.expiresAt },
      { title: 'VOLUMES', cell: ({ bin }) => (bin?.deletesVolumes ? 'will be deleted' : 'will be kept') },
    ],
    await (await session.api()).list('listStacks', { query: { bin: true } }),
    ({ name }) => name,
    'the bin is empty',
  );
}
