import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import { CliError } from '../../cli-error.ts';
import { fetchBackups } from '../../client/backups.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { type PreparationFlags, preparationOf, withPreparationFlags } from '../../flags/backup.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { repeatable } from '../../flags/option.ts';
import { parseBackupId } from '../../parse/backup.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { withExamples } from '../../short-help.ts';
import { backedUpVolumeColumns, backupNotes, leftOutText, pastTimeText } from '../../view/backups.ts';
import { formatAge, formatBytes, printableLine } from '../../view/format.ts';
import { fetchProblems, problemLines } from '../../view/problems.ts';
import { fieldLines } from '../../view/table.ts';
import { formatPause, volumeName } from '../../view/volumes.ts';
import { addDrillCommand } from './backup-drill.ts';
import { addFileCommands } from './backup-files.ts';
import { addScheduleCommand } from './backup-schedule.ts';
import { addBackupTargets } from './backup-targets.ts';
import { addTransferCommands } from './backup-transfer.ts';

interface CreateFlags extends PreparationFlags, DetachFlag {
  readonly only?: string[];
  readonly volumes: boolean;
  readonly to?: string[];
}

export const backupCommands: CommandModule = {
  add: addBackup,
  listings: [{ command: 'backup ls', collections: ['backups'], completes: ['backup'] }],
};

function addBackup(program: Command, handle: Handle): void {
  const backup = program
    .command('backup')
    .description("Back up stacks or the mesh, and get files from backups; see also 'shoal restore'");
  const create = backup
    .command('create')
    .description('Back up a stack with its linked databases, with a short pause of its apps')
    .argument('[stack]', 'Default: the whole mesh')
    .addOption(repeatable('--only <name>', 'Back up only this volume, database or app'))
    .addOption(new Option('--no-volumes', 'Back up only the configuration and the images').conflicts('only'))
    .addOption(repeatable('--to <place>', "'mesh' or a backup target (default: the places of the schedule)"));
  withExamples(create, [
    'shoal backup create shop',
    "shoal backup create shop --only cache --exec 'redis-cli save'",
    'shoal backup create --to mesh --to main',
  ]);
  handle(withDetachFlag(withPreparationFlags(create)), createBackup);
  const list = backup.command('ls').description('List backups, newest first');
  handle(list.argument('[stack]', 'Only those with data of this stack, even if it was removed'), listBackups);
  handle(backup.command('show').description('Show what a backup has and lacks').argument('<backup>'), showBackup);
  const remove = backup.command('rm').description('Delete a backup from all its places').argument('<backup>');
  handle(withConfirmFlags(remove), removeBackup);
  addFileCommands(backup, handle);
  addTransferCommands(backup, handle);
  addScheduleCommand(backup, handle);
  addDrillCommand(backup, handle);
  addBackupTargets(backup, handle);
}

async function createBackup(session: Session, flags: CreateFlags, [name]: readonly string[]): Promise<void> {
  const stack = name === undefined ? undefined : parseName(name, 'stack');
  const body = { stack, places: flags.to, only: flags.volumes ? flags.only : [], ...preparationOf(flags) };
  const response = await (await session.api()).send('createBackup', { body });
  const id = backupIdOf(response.body.id);
  await followOperation(session, flags, response, 'backup taken', { extra: { backup: id } });
  if (flags.detach) return;
  if (session.options.quiet && !session.options.json) session.print(id);
  session.suggest(`shoal backup show ${id}`);
}

async function listBackups(session: Session, _flags: object, [name]: readonly string[]): Promise<void> {
  const stack = name === undefined ? undefined : parseName(name, 'stack');
  const api = await session.api();
  session.table(
    [
      { title: 'BACKUP', cell: ({ id }) => id },
      { title: 'STACK', cell: (each) => each.stack ?? '(mesh)' },
      { title: 'AGE', cell: ({ takenAt }) => formatAge(takenAt, Date.now()), isNumber: true },
      { title: 'CAUSE', cell: ({ cause }) => cause },
      { title: 'PLACES', cell: ({ places }) => places.join(',') },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'PROVEN', cell: ({ provenAt }) => provenAt && `${formatAge(provenAt, Date.now())} ago` },
      { title: 'NOTE', cell: backupNotes },
    ],
    await fetchBackups(api, stack),
    ({ id }) => id,
    `no backups; to take one: shoal backup create ${stack ?? 'STACK'}`,
  );
  const problems = (await fetchProblems(api)).filter(
    (each) => /^(backup|drill)\./.test(each.kind) && (stack === undefined || (each.stack ?? stack) === stack),
  );
  for (const line of problemLines(problems, session.paint)) session.info(line);
}

/** Returns a backup, and an item for each of its stacks that the user may see. */
async function findBackup(session: Session, id: string): Promise<{ backup: Backup; stacks: Backup[] }> {
  const items = await (await session.api()).list('listBackups', { query: { id: parseBackupId(id) } });
  const backup = items.find(({ stack }) => stack === undefined) ?? items[0];
  if (backup === undefined)
    throw new CliError(exitCodes.notFound, `backup ${id} does not exist`, { next: 'shoal backup ls' });
  return { backup, stacks: items.filter(({ stack }) => stack !== undefined) };
}

const subjectOf = ({ stack }: Backup): string => (stack === undefined ? 'the mesh' : `stack ${stack}`);

async function showBackup(session: Session, _flags: object, [id = '']: readonly string[]): Promise<void> {
  const { backup, stacks } = await findBackup(session, id);
  const isOfMesh = backup.stack === undefined || backup.isOfMeshBackup;
  if (session.options.json) return session.json({ ...backup, ...(isOfMesh && { stacks }) });
  const leftOut = [backup, ...stacks].flatMap((each) => each.leftOut.map(leftOutText));
  const failed = [backup, ...stacks].flatMap((each) =>
    each.failed.map(({ stack, name, detail }) => `${stack ? `${stack}/` : ''}${name}: ${detail}`),
  );
  const proven = stacks.flatMap(({ stack, provenAt }) => (provenAt ? `${stack} at ${pastTimeText(provenAt)}` : []));
  const fields = [
    ['backup', backup.id],
    [isOfMesh ? 'stacks' : 'stack', stacks.map(({ stack }) => stack).join(', ')],
    ['state', backup.state],
    ['taken', pastTimeText(backup.takenAt)],
    ['cause', `${backup.cause}, by ${backup.createdBy}`],
    ['deploy', backup.deploy?.number],
    ['places', backup.places.join(', ')],
    ['copies on', backup.hostNames.join(', ')],
    ['size', `${formatBytes(backup.sizeBytes)}, and ${formatBytes(backup.addedBytes)} of new storage`],
    ['pause', backup.pausedMs === undefined ? undefined : formatPause(backup.pausedMs)],
    ['proven', proven.join(', ') || 'by no drill'],
    ['note', backupNotes(backup)],
    ...(backup.notices ?? []).map(({ detail }) => ['note', detail] as const),
    ...[...new Set(leftOut)].map((text) => ['left out', text] as const),
    ...[...new Set(failed)].map((text) => ['failed', text] as const),
    ...backup.hostPaths.map(
      ({ hostName, path, sizeBytes }) => ['host path', `${hostName}:${path}, ${formatBytes(sizeBytes)}`] as const,
    ),
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '']);
  session.table(
    backedUpVolumeColumns,
    stacks.flatMap(({ volumes }) => volumes),
    volumeName,
    'no volumes',
  );
}

async function removeBackup(session: Session, flags: ConfirmFlags, [id = '']: readonly string[]): Promise<void> {
  const { backup } = await findBackup(session, id);
  const loss = `This permanently deletes the backup of ${subjectOf(backup)} from ${pastTimeText(backup.takenAt)}.`;
  await confirm(session, flags, backup.stack ?? 'mesh', printableLine(loss));
  const api = await session.api();
  await api.call('deleteBackup', { params: { backup: id } });
  const kept = (await api.list('listBackups', { query: { id } })).find(({ stack }) => stack === backup.stack);
  const rest = kept ? `, except in ${kept.places.join(', ')}, where this mesh may not delete it` : '';
  session.done(`backup ${id} deleted${rest}`);
}
