import type { Command } from 'commander';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { BackupOperationKind } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { backupProblems } from '../../backup-checks.ts';
import { usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { leftOutText } from '../../view/backups.ts';
import { formatAge, formatBytes, printableLine } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';
import { addDrillCommand } from './backup-drill.ts';
import { addBackupTargets } from './backup-targets.ts';

/** Adds the subcommands of `backup` for off-site backups. */
export function addOffsiteBackups(backup: Command, handle: Handle): void {
  addBackupTargets(backup, handle);
  const start = (name: string, kind: BackupOperationKind, description: string) =>
    handle(
      withDetachFlag(backup.command(name).description(description)).option(
        '--target <name>',
        "Target (default: the schedule's, or the only one)",
      ),
      (session, flags: DetachFlag & { readonly target?: string }) => startOperation(session, flags, kind),
    );
  start('run', 'backup-run', 'Back up the catalog, the volumes and the deployed images now');
  handle(
    backup
      .command('ls')
      .description('List off-site backups, newest first')
      .argument('[stack]', 'Only those that have this stack'),
    listBackups,
  );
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

async function startOperation(
  session: Session,
  flags: DetachFlag & { readonly target?: string },
  kind: BackupOperationKind,
): Promise<void> {
  const response = await (await session.api()).send('startBackupOperation', { body: { kind, target: flags.target } });
  await followOperation(session, flags, response, 'done');
  if (kind === 'backup-run' && flags.detach !== true) session.suggest(`shoal backup show ${response.operationId}`);
}

async function listBackups(session: Session, _flags: object, [name]: readonly string[]): Promise<void> {
  const stack = name && parseName(name, 'stack');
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
    await api.list('listBackups', { query: { stack } }),
    ({ id }) => id,
    stack ? `no off-site backup has stack ${stack}` : 'no off-site backups',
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
