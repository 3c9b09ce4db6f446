import type { Command } from 'commander';
import { DEFAULT_RETENTION, KEEP_MAX, parseHostPath, type Retention } from '../../../../protocol/backup-schedule.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { BackupOperationKind, BackupStatus } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { backupProblems } from '../../backup-checks.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { option, repeatable } from '../../flags/option.ts';
import { wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { leftOutText } from '../../view/backups.ts';
import { formatAge, formatBytes, printableLine } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { addDrillCommand } from './backup-drill.ts';
import { addBackupTargets } from './backup-targets.ts';

interface ScheduleFlags extends Partial<Record<`keep${Capitalize<keyof Retention>}`, number>> {
  readonly target?: string;
  readonly timeZone?: string;
  readonly hostPath?: readonly string[];
  readonly removeHostPath?: readonly string[];
  readonly off?: boolean;
}

/** Adds the subcommands of `backup` for off-site backups. */
export function addOffsiteBackups(backup: Command, handle: Handle): void {
  addBackupTargets(backup, handle);
  const keep = (rule: keyof Retention, what: string) =>
    option(
      `--keep-${rule} <number>`,
      `${what} (at first: ${DEFAULT_RETENTION[rule]})`,
      wholeNumber('number', Number(rule === 'last'), KEEP_MAX),
    );
  const schedule = backup
    .command('schedule')
    .description('Show, change or remove the schedule of off-site backups, and list what they leave out')
    .argument('[expression]', "New schedule, such as '0 3 * * *' or @daily")
    .option('--target <name>', 'Target to back up to (at first: the only one)')
    .option('--time-zone <time-zone>', 'Time zone of the schedule, such as Europe/Berlin (at first: UTC)')
    .addOption(keep('last', 'Number of the newest backups to keep'))
    .addOption(keep('daily', 'Number of days for which to keep one backup'))
    .addOption(keep('weekly', 'Number of weeks for which to keep one backup'))
    .addOption(keep('monthly', 'Number of months for which to keep one backup'))
    .addOption(repeatable('--host-path <host:path>', 'Also back up this path of a host'))
    .addOption(repeatable('--remove-host-path <host:path>', 'Stop backing up this path'))
    .option('--off', 'Remove the schedule and keep its backups');
  handle(schedule, changeSchedule);
  const start = (name: string, kind: BackupOperationKind, description: string) =>
    handle(
      withDetachFlag(backup.command(name).description(description)).option(
        '--target <name>',
        "Target (default: the schedule's, or the only one)",
      ),
      (session, flags: DetachFlag & { readonly target?: string }) => startOperation(session, flags, kind),
    );
  start('run', 'backup-run', 'Back up the catalog, the volumes and the deployed images now');
  handle(backup.command('ls').description('List off-site backups'), listBackups);
  handle(
    backup
      .command('show')
      .description('Show what an off-site backup has and lacks')
      .argument('[backup]', 'Default: the latest'),
    showBackup,
  );
  addDrillCommand(backup, handle);
  start('check', 'backup-check', 'Download and verify all data of a target');
  start(
    'prune',
    'backup-prune',
    'Delete the backups that the schedule no longer keeps, without waiting for the daily run',
  );
}

function hostPathOf(text: string) {
  const parsed = parseHostPath(text);
  if (parsed === undefined) throw usageError(`invalid host path '${text}': expected HOST:/PATH`);
  return parsed;
}

async function changeSchedule(session: Session, flags: ScheduleFlags, [expression]: readonly string[]): Promise<void> {
  const api = await session.api();
  const { off, target, timeZone, hostPath, removeHostPath, keepLast, keepDaily, keepWeekly, keepMonthly } = flags;
  const isChange =
    (expression ??
      target ??
      timeZone ??
      hostPath ??
      removeHostPath ??
      keepLast ??
      keepDaily ??
      keepWeekly ??
      keepMonthly) !== undefined;
  if (off) {
    if (isChange) throw usageError('--off takes no schedule and no other flag');
    await api.call('deleteBackupSchedule');
    return session.done('backup schedule removed');
  }
  const status = await api.call('getBackupSchedule');
  if (!isChange) return printSchedule(session, status);
  const { keep = DEFAULT_RETENTION, hostPaths = [] } = status.schedule ?? {};
  const schedule = {
    expression: expression ?? status.schedule?.schedule.expression ?? '',
    timeZone: timeZone ?? status.schedule?.schedule.timeZone,
  };
  if (schedule.expression === '')
    throw usageError('there is no schedule yet', 'give one, as in: shoal backup schedule @daily');
  const removed = (removeHostPath ?? []).map((text) => {
    const { host, path } = hostPathOf(text);
    const found = hostPaths.find((each) => each.host === host && each.path === path);
    if (found === undefined) throw usageError(`--remove-host-path: the schedule does not have ${text}`);
    return found;
  });
  const body = {
    target: target ?? status.schedule?.target ?? (await onlyTarget(session)),
    schedule,
    keep: {
      last: keepLast ?? keep.last,
      daily: keepDaily ?? keep.daily,
      weekly: keepWeekly ?? keep.weekly,
      monthly: keepMonthly ?? keep.monthly,
    },
    hostPaths: [...hostPaths.filter((each) => !removed.includes(each)), ...(hostPath ?? []).map(hostPathOf)],
  };
  printSchedule(session, await api.call('putBackupSchedule', { body }));
  if (status.schedule === undefined) session.suggest('shoal backup run');
}

async function onlyTarget(session: Session): Promise<string> {
  const [only, second] = await (await session.api()).list('listBackupTargets');
  if (only === undefined) throw usageError('there is no backup target', 'shoal backup target add NAME ADDRESS');
  if (second !== undefined) throw usageError('--target is required, because there are several');
  return only.name;
}

function printSchedule(session: Session, status: BackupStatus): void {
  const { schedule, nextAt, leftOut, problems } = status;
  const fields = [
    ['schedule', schedule ? `${schedule.schedule.expression} (${schedule.schedule.timeZone ?? 'UTC'})` : 'none'],
    ['target', schedule?.target],
    ['next', nextAt],
    [
      'keep',
      schedule &&
        Object.entries(schedule.keep)
          .map(([rule, number]) => `${rule} ${number}`)
          .join(', '),
    ],
    ...(schedule?.hostPaths ?? []).map(({ host, path }) => ['host path', `${host}:${path}`] as const),
    ...leftOut.map((each) => ['left out', leftOutText(each)] as const),
    ...problems.map(({ detail }) => ['problem', detail] as const),
  ] as const;
  if (session.options.json === true) session.json(status);
  else session.lines(fieldLines(fields, session.paint));
}

async function startOperation(
  session: Session,
  flags: DetachFlag & { readonly target?: string },
  kind: BackupOperationKind,
): Promise<void> {
  const response = await (await session.api()).send('startBackupOperation', { body: { kind, target: flags.target } });
  await followOperation(session, flags, response, 'done');
  if (kind === 'backup-run' && flags.detach !== true) session.suggest(`shoal backup show ${response.operationId}`);
}

async function listBackups(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'BACKUP', cell: ({ id }) => id },
      { title: 'TARGET', cell: ({ target, isOfOtherMesh }) => `${target}${isOfOtherMesh ? ' (other mesh)' : ''}` },
      { title: 'AGE', cell: ({ startedAt }) => formatAge(startedAt, Date.now()) },
      { title: 'STATE', cell: ({ state }) => state },
      { title: 'PROVEN', cell: ({ provenStacks }) => provenStacks.join(',') || undefined },
      { title: 'VOLUMES', cell: ({ volumeCount }) => volumeCount, isNumber: true },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'NEW', cell: ({ addedBytes }) => formatBytes(addedBytes), isNumber: true },
    ],
    await api.list('listBackups'),
    ({ id }) => id,
    'no off-site backups',
  );
  for (const problem of await backupProblems(api))
    session.info(session.paint('busy', `warning: ${printableLine(problem)}`));
}

async function showBackup(session: Session, _flags: object, [given]: readonly string[]): Promise<void> {
  const api = await session.api();
  const id = given ?? (await api.list('listBackups')).find(({ isOfOtherMesh }) => !isOfOtherMesh)?.id;
  if (id === undefined) throw usageError('this mesh has no off-site backups', 'shoal backup run');
  const backup = await api.call('getBackup', { params: { backup: id as OperationId } });
  if (session.options.json === true) return session.json(backup);
  const fields = [
    ['backup', backup.id],
    ['target', backup.target],
    ['mesh', backup.isOfOtherMesh ? `${backup.meshId} (not this one)` : undefined],
    ['state', backup.state],
    ['stacks', backup.stacks.join(', ') || undefined],
    ['proven', backup.provenStacks.join(', ') || 'by no drill'],
    ['started', backup.startedAt],
    ['finished', backup.finishedAt],
    ['images', backup.imageBytes === undefined ? undefined : formatBytes(backup.imageBytes)],
    ...backup.leftOut.map((each) => ['left out', leftOutText(each)] as const),
    ...backup.failed.map(
      ({ stack, name, detail }) => ['failed', `${stack ? `${stack}/` : ''}${name}: ${detail}`] as const,
    ),
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.table(
    [
      { title: 'DATA', cell: ({ name }) => name },
      { title: 'HOST', cell: ({ hostName }) => hostName },
      {
        title: 'TAKEN',
        cell: (each) => `${each.takenAt}${'isSeparate' in each && each.isSeparate ? ' (not with its stack)' : ''}`,
      },
      { title: 'SIZE', cell: ({ sizeBytes }) => formatBytes(sizeBytes), isNumber: true },
      { title: 'NEW', cell: ({ addedBytes }) => formatBytes(addedBytes), isNumber: true },
      { title: 'RESTIC SNAPSHOT', cell: ({ snapshotId }) => snapshotId.slice(0, 8) },
    ],
    [
      ...backup.volumes.map((each) => ({ ...each, name: `${each.stack}/${each.name}` })),
      ...backup.hostPaths.map((each) => ({ ...each, name: each.path })),
    ],
    ({ name }) => name,
    'no volumes',
  );
}
