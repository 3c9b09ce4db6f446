import { createReadStream } from 'node:fs';
import { access, constants, lstat, rename, rm, writeFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Snapshot, SnapshotSchedule } from '../../../../protocol/schemas/storage/snapshot.ts';
import { splitCommand } from '../../../../protocol/split-command.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option } from '../../flags/option.ts';
import { systemReason } from '../../local-file.ts';
import { parseName, wholeNumber } from '../../parse/values.ts';
import { parseVolumeName } from '../../parse/volume.ts';
import type { Session } from '../../session.ts';
import { formatAge, formatBytes } from '../../view/format.ts';
import { formatPause } from '../../view/volumes.ts';
import { addBackupCommands, type BackupFlags, restoreBackup, withBackupFlags } from '../data/volume-backups.ts';

interface PreparationFlags {
  readonly stop?: boolean;
  readonly live?: boolean;
  readonly exec?: readonly string[];
}

export interface ScheduleFlags extends PreparationFlags {
  /** The cron expression, or false for `--no-schedule`. */
  readonly schedule?: string | false;
  readonly keep?: number;
  readonly timeZone?: string;
}

const LOSSES = { reset: 'was reset', emptied: 'became empty', shrank: 'shrank' } as const;
const KEEP_DEFAULT = 7;
const LATEST = "Snapshot ID (default: the volume's latest)";

const withPreparationFlags = (command: Command): Command =>
  command
    .option('--stop', 'Stop the containers that mount the volume for the last pass, instead of pausing them')
    .option('--live', 'Read the files without a pause or a temporary copy; a database may be unusable')
    .addOption(
      option('--exec <command>', 'Run this in a container that mounts the volume first; it must succeed', parseExec),
    );

function parseExec(text: string): readonly string[] {
  const args = splitCommand(text) ?? [];
  if (args.length === 0) throw usageError('invalid command: it is empty or has an unclosed quote');
  return args;
}

/** Adds the snapshot commands to `shoal volume`. */
export function addSnapshotCommands(volume: Command, handle: Handle): void {
  const subcommand = (name: string, description: string) =>
    volume.command(name).description(description).argument('<stack/volume>');
  addSnapshotGroup(volume.command('snapshot').description('Manage the snapshots of volumes'), handle);
  const restore = subcommand(
    'restore',
    "Replace a volume's data with a snapshot or a backup, or create a volume from one",
  )
    .argument('[snapshot]', LATEST)
    .option('--to <host>', 'Host for the data (default: the current host, if it is alive)');
  handle(withConfirmFlags(withDetachFlag(withBackupFlags(restore))), restoreSnapshot);
  addBackupCommands(volume, handle);
}

function addSnapshotGroup(snapshot: Command, handle: Handle): void {
  const subcommand = (name: string, description: string) =>
    snapshot.command(name).description(description).argument('<stack/volume>');
  const create = subcommand('create', 'Take a snapshot of a volume, with a short pause of its app');
  const fromFile = option('--from-file <file>', 'Store a .tar.gz file as the snapshot instead', String);
  withPreparationFlags(create).addOption(fromFile.conflicts(['stop', 'live', 'exec', 'detach']));
  handle(withDetachFlag(create), takeSnapshot);
  const list = snapshot.command('ls').description('List snapshots, oldest first');
  handle(list.argument('[stack/volume]', 'A volume or a stack'), listSnapshots);
  const save = subcommand('export', 'Save a snapshot as an unencrypted .tar.gz file').argument('[snapshot]', LATEST);
  handle(save.requiredOption('-o, --output <file>', "File to write, or '-' for standard output"), exportSnapshot);
  handle(withConfirmFlags(subcommand('rm', 'Delete a snapshot').argument('<snapshot>')), removeSnapshot);
}

/** Adds the flags of a snapshot schedule to `shoal volume set`. */
export function withScheduleFlags(command: Command): Command {
  command
    .optionsGroup('Snapshot schedule:')
    .option('--schedule <expression>', "Take snapshots on a schedule, such as '0 3 * * *' or @daily")
    .option('--no-schedule', 'Remove the schedule and keep its snapshots')
    .addOption(
      option(
        '--keep <number>',
        `Number of scheduled snapshots to keep (default: the current number, or ${KEEP_DEFAULT})`,
        wholeNumber('number', 1, limits.scheduledSnapshots),
      ),
    )
    .option('--time-zone <time-zone>', 'Time zone of the schedule, such as Europe/Berlin (default: UTC)');
  return withPreparationFlags(command);
}

async function takeSnapshot(
  session: Session,
  flags: PreparationFlags & DetachFlag & { readonly fromFile?: string },
  args: readonly string[],
): Promise<void> {
  const [name] = positionals(args);
  if (flags.fromFile !== undefined) return importSnapshot(session, name, flags.fromFile);
  const request = { params: parseVolumeName(name), body: { stop: flags.stop, live: flags.live, exec: flags.exec } };
  const response = await (await session.api()).send('createSnapshot', request);
  const { snapshot } = ('input' in response.body ? response.body.input : {}) as { snapshot?: { id: string } };
  if (snapshot !== undefined) session.info(`snapshot ${snapshot.id}`);
  await followOperation(session, flags, response, 'snapshot taken');
}

async function listSnapshots(session: Session, _flags: object, [text]: readonly string[]): Promise<void> {
  const query = text?.includes('/') ? parseVolumeName(text) : { stack: text && parseName(text, 'stack') };
  session.table(
    [
      { title: 'SNAPSHOT', cell: ({ id }) => id },
      { title: 'VOLUME', cell: ({ stack, volume }) => `${stack}/${volume}` },
      { title: 'ORIGIN', cell: ({ origin, partOf }) => (partOf ? `stack ${partOf.stack}` : origin) },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'STORED', cell: ({ storedBytes }) => formatBytes(storedBytes), isNumber: true },
      { title: 'AGE', cell: ({ createdAt }) => formatAge(createdAt, Date.now()), isNumber: true },
      {
        title: 'PAUSE',
        cell: ({ pausedMs }) => (pausedMs === undefined ? undefined : formatPause(pausedMs)),
        isNumber: true,
      },
      { title: 'NOTE', cell: ({ lastBefore }) => lastBefore && `last before the volume ${LOSSES[lastBefore]}` },
    ],
    await (await session.api()).list('listSnapshots', { query }),
    ({ id }) => id,
    'no snapshots; to take one: shoal volume snapshot create STACK/VOLUME',
  );
}

/** Returns the snapshot with this id, or the latest one. `earlier` is set if that was not named and may lack its data. */
async function findSnapshot(
  session: Session,
  query: { readonly stack: string; readonly volume?: string },
  id: string,
): Promise<{ snapshot: Snapshot; earlier: Snapshot | undefined }> {
  const snapshots = await (await session.api()).list('listSnapshots', { query });
  const found = snapshots.findLast((snapshot) => id === '' || snapshot.id === id);
  const isGuessed = id === '' && found?.origin !== 'imported';
  if (found !== undefined)
    return { snapshot: found, earlier: snapshots.findLast(({ lastBefore }) => isGuessed && lastBefore) };
  const message = `${Object.values(query).join('/')} has no ${id === '' ? 'snapshots' : `snapshot ${id}`}`;
  throw new CliError(exitCodes.notFound, message, { next: `shoal volume snapshot ls ${query.stack}` });
}

const lossAfter = ({ stack, volume, id, lastBefore = 'reset' }: Snapshot): string =>
  `${stack}/${volume} ${LOSSES[lastBefore]} after snapshot ${id}, so its latest snapshot may lack that data`;

async function restoreSnapshot(
  session: Session,
  flags: BackupFlags & ConfirmFlags & DetachFlag & { readonly to?: string },
  args: readonly string[],
): Promise<void> {
  const [name, wanted] = positionals(args);
  if (flags.backup !== undefined && wanted !== '') throw usageError('--backup cannot be used with a snapshot');
  if (flags.backup !== undefined) return restoreBackup(session, flags, name);
  if ((flags.from ?? flags.target) !== undefined) throw usageError('--from and --target need --backup');
  const params = parseVolumeName(name);
  const { snapshot, earlier } = await findSnapshot(session, wanted === '' ? params : { stack: params.stack }, wanted);
  const { id, volume, createdAt } = snapshot;
  if (earlier !== undefined)
    throw usageError(lossAfter(earlier), `shoal volume restore ${name} ${earlier.id} (or ${id}, the latest)`);
  const api = await session.api();
  if ((await api.find('getVolume', { params })).item !== undefined)
    await confirm(
      session,
      flags,
      name,
      `This replaces the data in ${name} with the snapshot of ${volume} from ${createdAt}.`,
    );
  const response = await api.send('restoreSnapshot', { params, body: { snapshot: id, to: flags.to } });
  await followOperation(session, flags, response, `volume ${name} restored`);
}

/** Sets or removes a volume's schedule, if the flags ask for that. Returns the schedule that it has set. */
export async function changeSchedule(
  session: Session,
  { schedule: expression, keep, timeZone, stop, live, exec }: ScheduleFlags,
  params: { readonly stack: string; readonly volume: string },
): Promise<SnapshotSchedule | undefined> {
  if (!expression && (keep ?? timeZone ?? stop ?? live ?? exec) !== undefined)
    throw usageError('--keep, --time-zone, --stop, --live and --exec need a schedule, such as --schedule @daily');
  if (expression === undefined) return undefined;
  const api = await session.api();
  if (expression === false) {
    await api.call('deleteSnapshotSchedule', { params });
    return undefined;
  }
  const [current] = await api.list('listSnapshotSchedules', { query: params });
  const body = { schedule: { expression, timeZone }, keep: keep ?? current?.keep ?? KEEP_DEFAULT, stop, live, exec };
  return api.call('setSnapshotSchedule', { params, body });
}

/** Describes a schedule in one line. */
export const scheduleText = ({ volume, schedule, keep, stop, live, exec }: SnapshotSchedule): string =>
  [
    `${schedule.expression} (${schedule.timeZone ?? 'UTC'}) for ${volume}`,
    `keeps ${keep}`,
    stop && 'stops the app',
    live && 'reads live files',
    exec && `first runs ${exec.join(' ')}`,
  ]
    .filter(Boolean)
    .join(', ');

async function exportSnapshot(
  session: Session,
  { output }: { readonly output: string },
  args: readonly string[],
): Promise<void> {
  const [name, wanted] = positionals(args);
  const { out } = session.io;
  if (output === '-' && out.isTty) throw usageError('cannot write an archive to a terminal', 'use --output FILE');
  const { snapshot, earlier } = await findSnapshot(session, parseVolumeName(name), wanted);
  if (earlier !== undefined) session.info(`warning: ${lossAfter(earlier)}`);
  const params = { stack: snapshot.stack, snapshot: snapshot.id };
  const response = await (await session.api()).download('exportSnapshot', { params });
  try {
    if (output !== '-') {
      await saveFile(response, output);
      return session.done(`snapshot ${snapshot.id} saved to ${output}`, snapshot);
    }
    for await (const chunk of response) {
      out.write(chunk);
      await out.whenWritable?.();
    }
  } catch (cause) {
    if (session.signal.aborted) throw cause;
    throw new CliError(exitCodes.failed, `cannot export to ${output}: ${systemReason(cause)}`, { cause });
  }
}

/** Writes under a temporary name, so that a failed export never replaces an earlier backup. */
export async function saveFile(
  content: AsyncIterable<Uint8Array>,
  path: string,
  finalPath = () => path,
): Promise<void> {
  if ((await lstat(path).catch(() => undefined))?.isFile() === false) throw new Error('not a regular file');
  const partial = `${path}.${process.pid}.partial`;
  try {
    await writeFile(partial, content, { flag: 'wx', mode: 0o600, flush: true });
    await rename(partial, finalPath());
  } finally {
    await rm(partial, { force: true });
  }
}

async function importSnapshot(session: Session, name: string, path: string): Promise<void> {
  const params = parseVolumeName(name);
  await access(path, constants.R_OK).catch((error: unknown) => {
    throw usageError(`cannot read ${path}: ${systemReason(error)}`);
  });
  const snapshot = await (await session.api()).upload('importSnapshot', () => createReadStream(path), { params });
  session.done(`${path} imported as snapshot ${snapshot.id}`, snapshot);
  session.suggest(`shoal volume restore ${name} ${snapshot.id}`);
}

async function removeSnapshot(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [name, wanted] = positionals(args);
  if (wanted === '') throw usageError('a snapshot ID is required');
  const { stack, id, createdAt } = (await findSnapshot(session, parseVolumeName(name), wanted)).snapshot;
  await confirm(session, flags, name, `This deletes the snapshot of ${name} from ${createdAt}.`);
  await (await session.api()).call('deleteSnapshot', { params: { stack, snapshot: id } });
  session.done(`snapshot ${id} deleted`);
}
