import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation } from '../../flags/detach.ts';
import { option } from '../../flags/option.ts';
import { wholeNumber } from '../../parse/values.ts';
import { parseVolumeName } from '../../parse/volume.ts';
import type { Session } from '../../session.ts';
import { formatAge, formatBytes } from '../../view/format.ts';

export interface BackupFlags {
  readonly backup?: string | true;
  readonly from?: string;
  readonly target?: string;
}

const targetFlag = ['--target <name>', 'Backup target to read (default: all)'] as const;

export const withBackupFlags = (restore: Command): Command =>
  restore
    .option('--backup [id]', 'Restore an off-site backup instead of a snapshot (default: the latest)')
    .option('--from <stack/volume>', 'With --backup: the volume that was backed up, if it has another name')
    .option(...targetFlag);

/** Adds `shoal volume backups`. */
export function addBackupCommands(volume: Command, handle: Handle): void {
  const list = volume
    .command('backups')
    .description('List the off-site backups of a volume, newest first')
    .argument('<stack/volume>')
    .option(...targetFlag)
    .addOption(option('--count <number>', 'How many to list (default: 10)', wholeNumber('number', 1, 99)));
  handle(list, listBackups);
}

async function listBackups(
  session: Session,
  flags: { readonly target?: string; readonly count?: number },
  args: readonly string[],
): Promise<void> {
  const [name] = positionals(args);
  const request = { params: parseVolumeName(name), query: { target: flags.target, count: flags.count?.toString() } };
  session.table(
    [
      { title: 'BACKUP', cell: ({ backupId }) => backupId },
      { title: 'TARGET', cell: ({ target }) => target },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'AGE', cell: ({ takenAt }) => formatAge(takenAt, Date.now()), isNumber: true },
      { title: 'NOTE', cell: ({ lostAfter }) => lostAfter && `may lack data that ${lostAfter} has` },
    ],
    (await (await session.api()).call('listVolumeBackups', request)).backups,
    ({ backupId }) => backupId,
    `no off-site backup has ${name}`,
  );
}

/** Implements `shoal volume restore --backup`. */
export async function restoreBackup(
  session: Session,
  flags: BackupFlags & ConfirmFlags & DetachFlag & { readonly to?: string },
  name: string,
): Promise<void> {
  const params = parseVolumeName(name);
  const { from: given = name, target, to } = flags;
  const fromName = given.includes('/') ? given : `${params.stack}/${given}`;
  const from = parseVolumeName(fromName);
  const api = await session.api();
  const query = { target, backup: typeof flags.backup === 'string' ? flags.backup : undefined, count: '1' };
  const [found] = (await api.call('listVolumeBackups', { params: from, query })).backups;
  if (found === undefined) {
    const message = `no off-site backup ${query.backup === undefined ? '' : 'with that ID '}has ${fromName}`;
    throw new CliError(exitCodes.notFound, message, { next: `shoal volume backups ${fromName}` });
  }
  if (found.lostAfter !== undefined && query.backup === undefined) {
    const message = `${fromName} was reset or lost most of its data after backup ${found.lostAfter}, so its latest backup, ${found.backupId}, may lack that data`;
    const next = `shoal volume restore ${name} --backup ${found.lostAfter}${fromName === name ? '' : ` --from ${fromName}`}`;
    throw new CliError(exitCodes.conflict, message, { next });
  }
  if ((await api.find('getVolume', { params })).item !== undefined)
    await confirm(
      session,
      flags,
      name,
      `This replaces the data in ${name} with the backup of ${fromName} from ${found.takenAt}.`,
    );
  const body = { backup: found.backupId, target: found.target, fromStack: from.stack, fromVolume: from.volume, to };
  await followOperation(
    session,
    flags,
    await api.send('restoreVolumeBackup', { params, body }),
    `volume ${name} restored`,
  );
}
