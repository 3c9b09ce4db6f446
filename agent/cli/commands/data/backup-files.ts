import { createReadStream, existsSync } from 'node:fs';
import { access, constants } from 'node:fs/promises';
import { posix } from 'node:path';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { CliError, hasCode, usageError } from '../../cli-error.ts';
import { fetchBackups, isRegular, volumeIn } from '../../client/backups.ts';
import type { Handle } from '../../command-module.ts';
import {
  type BackupChoiceFlags,
  type PreparationFlags,
  preparationOf,
  withBackupChoiceFlags,
  withPreparationFlags,
} from '../../flags/backup.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { systemReason } from '../../local-file.ts';
import { parseName } from '../../parse/values.ts';
import { parseVolumeName } from '../../parse/volume.ts';
import { saveDownload, verifiedGzip } from '../../save-download.ts';
import type { Session } from '../../session.ts';
import { withExamples } from '../../short-help.ts';
import { backedUpVolumeColumns, pastTimeText } from '../../view/backups.ts';
import { formatBytes, printableLine } from '../../view/format.ts';
import { stillRespondsWarning, volumeName } from '../../view/volumes.ts';
import { watchOperation } from '../../watch.ts';
import { startRestore } from './restore.ts';

/** Adds `shoal backup files` and `shoal backup get`. */
export function addFileCommands(backup: Command, handle: Handle): void {
  const files = backup
    .command('files')
    .description('List the files in a backup')
    .argument('<stack/volume>', 'A volume or a database; a stack lists its volumes')
    .argument('[path]', 'A folder, from the root of the volume (default: /)');
  withExamples(files, ['shoal backup files shop', 'shoal backup files shop/uploads /logos --at yesterday']);
  handle(withBackupChoiceFlags(files), listFiles);
  const get = backup
    .command('get')
    .description('Download a file from a backup, or a folder as a .tar.gz file')
    .argument('<stack/volume>')
    .argument('<path>', 'From the root of the volume')
    .option('-o, --output <file>', "File to write, or '-' for standard output (default: its name)");
  withExamples(get, [
    "shoal backup get shop/uploads /logos/acme.png --at '2 hours ago'",
    'shoal backup get shop/uploads /logos -o logos.tar.gz',
  ]);
  handle(withBackupChoiceFlags(get), getFile);
}

/** Adds `shoal volume export` and `shoal volume import`. Both use a backup, and delete it afterwards. */
export function addTarCommands(volume: Command, handle: Handle): void {
  const save = volume
    .command('export')
    .description("Save a volume's current data as an unencrypted .tar.gz file, with a short pause of its apps")
    .argument('<stack/volume>')
    .requiredOption('-o, --output <file>', "File to write, or '-' for standard output");
  handle(withPreparationFlags(save), exportVolume);
  const load = volume
    .command('import')
    .description("Replace a volume's data with a .tar.gz file, or create a volume from one")
    .argument('<stack/volume>')
    .argument('<file>')
    .option('--host <host>', 'Host for the data (default: the current host, unless it is down)');
  handle(withConfirmFlags(load), importVolume);
}

/** Returns the backup that the flags choose among those with a stack's data, or with one of its volumes. */
async function chooseBackup(session: Session, flags: BackupChoiceFlags, stack: string, volume?: string) {
  const { backup: id, at, from } = flags;
  const matches = (await fetchBackups(await session.api(), stack))
    .filter((each) => (id === undefined ? isRegular(each) : each.id === id))
    .filter((each) => (at === undefined || each.takenAt <= at) && (from === undefined || each.places.includes(from)))
    .filter((each) => volume === undefined || volumeIn(each, stack, volume));
  const [found] = matches;
  if (found === undefined) {
    const wanted = ['no backup', id, at && `from before ${at}`, from && `in ${from}`].filter(Boolean).join(' ');
    const message = `${wanted} has ${volume === undefined ? `stack ${stack}` : `${stack}/${volume}`}`;
    throw new CliError(exitCodes.notFound, message, { next: `shoal backup ls ${stack}` });
  }
  session.info(printableLine(`backup ${found.id} from ${pastTimeText(found.takenAt)}`));
  const earlier = matches.find((each) => each.lastBefore && each.id !== found.id);
  if (earlier) session.warn(`a volume was reset or lost most of its data after backup ${earlier.id}`);
  return found;
}

/** Returns the request for a path in `STACK/VOLUME`. The backup may be that of a stack which is linked to the database. */
async function requestFor(session: Session, flags: BackupChoiceFlags, text: string, path: string) {
  const { stack, volume } = parseVolumeName(text);
  const backup = await chooseBackup(session, flags, stack, volume);
  const query = {
    stack: backup.stack ?? stack,
    volume: `${stack}/${volumeIn(backup, stack, volume)?.name}`,
    path: posix.resolve('/', path),
    place: flags.from,
  };
  return { params: { backup: backup.id }, query, isTransfer: true };
}

async function listFiles(session: Session, flags: BackupChoiceFlags, [text = '', path]: readonly string[]) {
  if (!text.includes('/') && path === undefined) {
    const { volumes } = await chooseBackup(session, flags, parseName(text, 'stack'));
    return session.table(backedUpVolumeColumns, volumes, volumeName, 'no volumes');
  }
  const request = await requestFor(session, flags, text, path ?? '/');
  const { items, isTruncated } = await (await session.api()).call('listBackupFiles', request);
  session.table(
    [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'TYPE', cell: ({ type }) => type },
      {
        title: 'SIZE',
        cell: ({ type, sizeBytes }) => (type === 'file' ? formatBytes(sizeBytes) : '-'),
        isNumber: true,
      },
      { title: 'MODIFIED', cell: ({ modifiedAt }) => modifiedAt },
    ],
    items,
    ({ name }) => printableLine(name),
    'no files',
  );
  if (isTruncated)
    session.io.err.write(`warning: only ${items.length} entries are listed; 'shoal backup get' downloads all\n`);
}

/** Containers have written the files, so they can hold escape sequences. */
function refuseTerminal({ io }: Session, output: string | undefined): void {
  if (output === '-' && io.out.isTty) throw usageError('cannot write a file to a terminal', 'use --output FILE');
}

async function getFile(
  session: Session,
  flags: BackupChoiceFlags & { readonly output?: string },
  [text = '', path = '']: readonly string[],
): Promise<void> {
  refuseTerminal(session, flags.output);
  const request = await requestFor(session, flags, text, path);
  const response = await (await session.api()).download('downloadBackupFile', request);
  const isFolder = response.headers['content-type'] === 'application/gzip';
  const file = flags.output ?? `./${posix.basename(text + request.query.path)}${isFolder ? '.tar.gz' : ''}`;
  if (flags.output === undefined && existsSync(file))
    throw usageError(`${file} already exists`, 'name the file to write with --output FILE');
  const sizeBytes = await saveDownload(session, isFolder ? verifiedGzip(response, 'download') : response, file, file);
  if (file !== '-') session.done(`saved ${file} (${formatBytes(sizeBytes)})`, { ...request.params, file, sizeBytes });
}

/** Only warns if that fails, so that the command reports its own outcome. */
async function deleteTemporary(session: Session, backup: string): Promise<void> {
  await (await session.api()).call('deleteBackup', { params: { backup } }).catch((error: unknown) => {
    if (!hasCode(error, 'not-found'))
      session.io.err.write(`warning: a temporary backup is left; to delete it: shoal backup rm ${backup}\n`);
  });
}

async function exportVolume(
  session: Session,
  flags: PreparationFlags & { readonly output: string },
  [text = '']: readonly string[],
): Promise<void> {
  const { stack, volume } = parseVolumeName(text);
  refuseTerminal(session, flags.output);
  const body = { stack, only: [volume], places: ['mesh'], ...preparationOf(flags) };
  const { id } = await (await session.api()).call('createBackup', { body });
  try {
    await watchOperation(session, id, { isSilent: flags.output === '-' || session.options.json });
    await getFile(session, { backup: backupIdOf(id), output: flags.output }, [text, '/']);
  } finally {
    await deleteTemporary(session, backupIdOf(id));
  }
}

async function importVolume(
  session: Session,
  flags: ConfirmFlags & { readonly host?: string },
  [text = '', file = '']: readonly string[],
): Promise<void> {
  const { stack, volume } = parseVolumeName(text);
  await access(file, constants.R_OK).catch((error: unknown) => {
    throw usageError(`cannot read ${file}: ${systemReason(error)}`);
  });
  const api = await session.api();
  const { item: current } = await api.find('getVolume', { params: { stack, volume } });
  if (current !== undefined)
    await confirm(
      session,
      flags,
      text,
      `This replaces the data in ${text} with ${file}.${stillRespondsWarning(current)}`,
    );
  session.info(`uploading ${file}`);
  const { id } = await api.upload('uploadBackup', () => createReadStream(file), {
    params: { stack },
    query: { volume },
  });
  try {
    await startRestore(session, {}, stack, { backup: id, only: [volume], host: flags.host });
  } finally {
    await deleteTemporary(session, id);
  }
}
