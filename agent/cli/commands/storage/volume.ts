import { type Command, Option } from 'commander';
import { limits } from '../../../../protocol/limits.ts';
import type { NfsShare, Volume } from '../../../../protocol/schemas/storage/volume.ts';
import type { PluginRequest } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import { isRemote, parseDriverOptions } from '../../../../protocol/storage/volume-mounts.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { usageError } from '../../cli-error.ts';
import { fetchLastBackup } from '../../client/backups.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option, repeatable } from '../../flags/option.ts';
import { readLocal } from '../../local-file.ts';
import { parseBackupCommand } from '../../parse/backup.ts';
import { parseApp, parseName } from '../../parse/values.ts';
import { parseNfs, parseVolumeName } from '../../parse/volume.ts';
import type { Session } from '../../session.ts';
import { lastBackupText } from '../../view/backups.ts';
import { formatAge, formatBytes, yesNo } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import {
  formatPause,
  standbyText,
  stillRespondsWarning,
  volumeLocation,
  volumeName,
  volumeProblems,
} from '../../view/volumes.ts';
import { addTarCommands } from '../data/backup-files.ts';
import { addSwitchCommand, convertOldCopy, oldCopyText, removeOldCopy } from './old-copies.ts';
import {
  addStandbyCommands,
  explainFailover,
  type StandbyFlags,
  standbyOfFlags,
  withStandbyFlags,
} from './volume-standbys.ts';

interface SettingFlags extends StandbyFlags {
  readonly multiWriter?: boolean;
  readonly failover?: boolean;
  readonly backup?: boolean;
  readonly backupMode?: Volume['backupMode'];
  readonly backupCommand?: string[];
}

interface DriverFlags {
  readonly driver?: string;
  readonly driverOpt?: readonly string[];
  readonly driverOptFile?: string;
}

interface CreateFlags extends SettingFlags, DriverFlags, DetachFlag {
  readonly host?: string;
  readonly adopt?: string;
  readonly fromOldCopy?: string;
  readonly nfs?: NfsShare;
  readonly nfsOption?: readonly string[];
}

export const volumeCommands: CommandModule = {
  add: addVolume,
  listings: [{ command: 'volume ls', collections: ['volumes'], completes: ['stack/volume'] }],
};

const withSettingFlags = (command: Command): Command =>
  withStandbyFlags(command)
    .option('--backup', 'Include it in backups, even if a Compose file says otherwise')
    .option('--no-backup', 'Leave it out of backups')
    .addOption(
      new Option(
        '--backup-mode <mode>',
        "What a backup does to its containers; 'live' is not safe for a database",
      ).choices(['pause', 'stop', 'live']),
    )
    .addOption(
      option(
        '--backup-command <command>',
        "Run this in its container before each backup; '' means none",
        parseBackupCommand,
      ),
    )
    .option('--multi-writer', 'The data is safe for several writers, so a replica may overlap with its replacement')
    .option('--failover', 'NFS, plugins: replace a writer whose host is unreachable, although it may still be running');

function settingsOf(flags: SettingFlags) {
  const { multiWriter, failover, backup, backupMode, backupCommand } = flags;
  return { multiWriter, failover, backup, backupMode, backupCommand, ...standbyOfFlags(flags) };
}

function addVolume(program: Command, handle: Handle): void {
  const volume = program.command('volume').description('Manage volumes');
  const subcommand = (name: string, description: string) =>
    volume.command(name).description(description).argument('<stack/volume>');
  const list = volume.command('ls').description('List volumes').argument('[stack]');
  handle(list.option('--app <stack/app>', 'Filter by app').option('--host <host>', 'Filter by host'), listVolumes);
  handle(subcommand('show', 'Show a volume, the apps that use it, its last backup and its old copies'), showVolume);
  const create = subcommand('create', 'Create a volume, adopt a Docker volume, or add an NFS share or a plugin volume')
    .option('--host <host>', 'Host for the data (default: the host of the first replica that mounts it)')
    .option('--adopt <docker-volume>', 'Use an existing Docker volume on --host')
    .addOption(option('--nfs <share>', 'Use an NFS share: SERVER:/PATH', parseNfs).conflicts(['host', 'adopt']))
    .addOption(repeatable('--nfs-option <option>', 'NFS mount option, such as nfsvers=3'))
    .addOption(
      option('--driver <driver>', 'Use an allowed Docker volume plugin', String).conflicts(['host', 'adopt', 'nfs']),
    )
    .addOption(repeatable('--driver-opt <key=value>', 'Driver option; it is stored encrypted'))
    .option(
      '--driver-opt-file <file>',
      'Read driver options from a file, one KEY=VALUE per line; use this for passwords',
    );
  const others = withSettingFlags(create).options.map((flag) => flag.attributeName());
  const fromOldCopy = option(
    '--from-old-copy <volume[:copy]>',
    'Use an old copy of a volume in the same stack, such as data; add its id or host if there are several',
    String,
  );
  handle(withDetachFlag(create.addOption(fromOldCopy.conflicts(others))), createVolume);
  const set = withSettingFlags(subcommand('set', "Change a volume's settings"))
    .option('--no-standby', 'Delete the standby')
    .option('--no-auto-failover', 'Fail over only with `shoal volume failover`')
    .option('--no-multi-writer', 'Stop a replica before its replacement starts')
    .option('--no-failover', "NFS, plugins: wait for a writer's host to return");
  handle(set, setVolume);
  const move = subcommand('move', 'Move a volume and its replicas; they stop only while the last changes are copied');
  handle(withDetachFlag(move.requiredOption('--to <host>', 'Host to move to')), moveVolume);
  const reset = subcommand('reset', 'Replace a volume with an empty one, so that replicas can start without its data');
  reset.option('--to <host>', 'Host for the empty volume (default: the current host, unless it is down)');
  handle(withConfirmFlags(withDetachFlag(reset)), resetVolume);
  const remove = subcommand('rm', 'Delete a volume that no app uses, with its data').option(
    '--old-copy [copy]',
    'Delete only an old copy, such as the data from before a failover, restore or import; give its id or host if there are several',
  );
  handle(withConfirmFlags(remove), removeVolume);
  addSwitchCommand(volume, handle);
  addStandbyCommands(volume, handle);
  addTarCommands(volume, handle);
}

const sizeOf = ({ sizeBytes }: Pick<Volume, 'sizeBytes'>): string | undefined =>
  sizeBytes === undefined ? undefined : formatBytes(sizeBytes);

const lastBackupOf = ({ lastBackupAt }: Volume): string =>
  lastBackupAt === undefined ? 'never' : `${formatAge(lastBackupAt, Date.now())} ago`;

async function listVolumes(
  session: Session,
  flags: { readonly app?: string; readonly host?: string },
  [text]: readonly string[],
): Promise<void> {
  const stack = text === undefined ? undefined : parseName(text, 'stack');
  const app = flags.app === undefined ? {} : parseApp(flags.app);
  const api = await session.api();
  const volumes = await api.list('listVolumes', { query: { stack, ...app, host: flags.host } });
  session.table(
    [
      { title: 'VOLUME', cell: volumeName },
      { title: 'STATUS', cell: ({ status, isInBin }) => (isInBin ? `${status}, in the bin` : status), isState: true },
      { title: 'HOST', cell: volumeLocation },
      { title: 'SIZE', cell: sizeOf, isNumber: true },
      { title: 'USED BY', cell: ({ users }) => [...new Set(users.map(({ app }) => app))].join(',') || '-' },
      { title: 'LAST BACKUP', cell: lastBackupOf },
      ...(volumes.some(({ standby }) => standby) ? [{ title: 'STANDBY', cell: standbyText }] : []),
    ],
    volumes,
    volumeName,
    'no volumes',
  );
  for (const problem of volumeProblems(volumes)) session.info(`warning: ${problem}`);
}

async function showVolume(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const params = parseVolumeName(positionals(args)[0]);
  const api = await session.api();
  const volume = await api.call('getVolume', { params });
  const lastBackup = await fetchLastBackup(api, params.stack, params.volume);
  if (session.options.json === true) return session.json({ ...volume, lastBackup });
  const { stack, nfs, plugin, image, standby } = volume;
  const fields = [
    ['volume', volumeName(volume)],
    ['status', volume.status],
    ['problem', volume.detail],
    [nfs === undefined ? 'host' : 'nfs', plugin ? undefined : volumeLocation(volume)],
    ['driver', plugin?.driver],
    ['driver options', plugin && (plugin.hasOptions ? 'encrypted' : 'none')],
    ['nfs options', nfs?.options?.join(',')],
    ['docker volume', volume.dockerName],
    ['directory', volume.directory],
    ['size', sizeOf(volume)],
    ['sharing', volume.sharing],
    ['multi-writer', yesNo(volume.multiWriter === true)],
    ['failover', isRemote(volume) ? yesNo(volume.failover === true) : undefined],
    ['backup', volume.backup === undefined ? undefined : yesNo(volume.backup)],
    ['created for', image && `VOLUME ${image.path} in the image of ${stack}/${image.app}`],
    ...volume.users.map(
      ({ app, target, readOnly }) =>
        ['used by', `${stack}/${app} at ${target}${readOnly ? ' (read-only)' : ''}`] as const,
    ),
    ['standby', standbyText(volume)],
    ['standby interval', standby && writeDuration(standby.intervalMs)],
    ['standby last pause', standby?.pausedMs === undefined ? undefined : formatPause(standby.pausedMs)],
    ['standby problem', standby?.detail],
    ['auto-failover', standby && yesNo(standby.autoFailover === true)],
    ['failover delay', standby?.autoFailover ? writeDuration(standby.failoverDelayMs) : undefined],
    ['fails over with', standby?.volumes.filter((name) => name !== volume.name).join(', ') || undefined],
    ['backup mode', volume.backupMode],
    ['backup command', volume.backupCommand?.join(' ')],
    ['last backup', lastBackupText(lastBackup)],
    ...volume.oldCopies.map((copy) => ['old copy', oldCopyText(copy)] as const),
    ['created', volume.createdAt],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  if (volume.operationId !== undefined) session.suggest(`shoal op watch ${volume.operationId}`);
}

/** Returns the plugin that the flags of `shoal volume create` describe. */
function pluginOfFlags({ driver, driverOpt = [], driverOptFile }: DriverFlags): PluginRequest | undefined {
  if (driver === undefined) {
    if (driverOpt.length === 0 && driverOptFile === undefined) return undefined;
    throw usageError(`${driverOptFile === undefined ? '--driver-opt' : '--driver-opt-file'} requires --driver`);
  }
  const lines =
    driverOptFile === undefined ? [] : readLocal(driverOptFile, limits.driverOptionsBytes).toString().split(/\r?\n/);
  const options = parseDriverOptions([...lines, ...driverOpt]);
  if (typeof options !== 'number') return { driver, options };
  const place =
    options < lines.length
      ? `line ${options + 1} of ${driverOptFile}`
      : `--driver-opt number ${options - lines.length + 1}`;
  throw usageError(`${place} is invalid: expected KEY=VALUE, with each key given once`);
}

async function createVolume(session: Session, flags: CreateFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const { stack, volume } = parseVolumeName(text);
  if (flags.fromOldCopy !== undefined) return convertOldCopy(session, text, flags.fromOldCopy);
  const { host, adopt, nfsOption, failover } = flags;
  if (adopt !== undefined && host === undefined) throw usageError('--adopt requires --host');
  const plugin = pluginOfFlags(flags);
  if (flags.nfs === undefined && nfsOption !== undefined) throw usageError('--nfs-option requires --nfs');
  if ((flags.nfs ?? plugin) === undefined && failover) throw usageError('--failover requires --nfs or --driver');
  const options = nfsOption === undefined ? {} : { options: nfsOption.flatMap((list) => list.split(',')) };
  const nfs = flags.nfs && { ...flags.nfs, ...options };
  const body = { name: volume, host, adopt, nfs, plugin, ...settingsOf(flags) };
  const response = await (await session.api()).send('createVolume', { params: { stack }, body });
  const { operationId } = response.body;
  await followOperation(session, flags, { ...response, operationId }, `volume ${text} created`);
  explainFailover(session, flags);
}

async function setVolume(session: Session, flags: SettingFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const params = parseVolumeName(text);
  const body = settingsOf(flags);
  if (Object.values(body).every((value) => value === undefined))
    throw usageError('specify a setting to change', 'shoal volume set --help');
  const api = await session.api();
  const volume = await api.call('updateVolume', { params, body });
  session.done(`volume ${text} updated`, volume);
  const { standby } = volume;
  if (flags.autoFailover || flags.failoverDelay !== undefined) {
    const databases = await api.list('listDatabases', { query: { stack: params.stack } });
    const postgres = databases.find((each) => each.engine === 'postgres' && each.volume === volume.name);
    const { autoFailover = false, failoverDelayMs } = standby ?? volume;
    explainFailover(session, { autoFailover, failoverDelay: failoverDelayMs }, postgres && volumeName(postgres));
  }
  if (flags.standby) session.suggest(`shoal volume show ${text}   (shows when the first copy has finished)`);
  else if (standby && (flags.standby === false || (flags.autoFailover === false && standby.autoFailover)))
    session.info(`warning: it stays on, because it is also set on one of these volumes: ${standby.volumes.join(', ')}`);
}

async function moveVolume(
  session: Session,
  flags: DetachFlag & { readonly to: string },
  args: readonly string[],
): Promise<void> {
  const [text] = positionals(args);
  const params = parseVolumeName(text);
  const response = await (await session.api()).send('moveVolume', { params, body: { to: flags.to } });
  await followOperation(session, flags, response, `volume ${text} is already on ${flags.to}`);
}

async function resetVolume(
  session: Session,
  flags: ConfirmFlags & DetachFlag & { readonly to?: string },
  args: readonly string[],
): Promise<void> {
  const [text] = positionals(args);
  const params = parseVolumeName(text);
  const api = await session.api();
  const last = await fetchLastBackup(api, params.stack, params.volume);
  const backups = last ? 'Its last backup from before the reset is kept.' : 'It has no backups.';
  const consequence = `This replaces ${text} with an empty volume. Its apps start without their data. ${backups}`;
  const { item: volume } = await api.find('getVolume', { params });
  await confirm(session, flags, text, consequence + stillRespondsWarning(volume));
  const response = await api.send('resetVolume', { params, body: { to: flags.to } });
  await followOperation(session, flags, response, `volume ${text} reset`);
  if (last !== undefined) session.info(backups);
}

async function removeVolume(
  session: Session,
  flags: ConfirmFlags & { readonly oldCopy?: string | true },
  args: readonly string[],
): Promise<void> {
  const [text] = positionals(args);
  if (flags.oldCopy !== undefined)
    return removeOldCopy(session, flags, text, flags.oldCopy === true ? '' : flags.oldCopy);
  const params = parseVolumeName(text);
  const api = await session.api();
  const { nfs, plugin, hostName, dockerName } = await api.call('getVolume', { params });
  const consequence =
    nfs === undefined
      ? `This permanently deletes ${text} and its data${hostName === undefined ? '' : ` on ${hostName}`}. Its backups are kept.`
      : `This removes ${text}. The data on the NFS server is kept.`;
  const kept = plugin && `Its data is kept, and so is the Docker volume ${dockerName} on the hosts that used it.`;
  await confirm(session, flags, text, kept ? `This removes ${text}. ${kept}` : consequence);
  await api.call('deleteVolume', { params });
  session.done(`volume ${text} removed`);
  if (kept) session.info(kept);
}
