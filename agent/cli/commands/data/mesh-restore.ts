import { formatBytes } from '../../../../protocol/units.ts';
import { type CommandModule, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import {
  isOffsiteAddress,
  type OffsiteFlags,
  readKeys,
  refuseOffsiteFlags,
  withOffsiteFlags,
} from '../../flags/offsite.ts';
import type { Session } from '../../session.ts';
import { byteProgress } from '../../view/byte-progress.ts';
import { count, formatAge, printable } from '../../view/format.ts';
import { PAUSED_WORK, RESUME_HINT } from '../../view/restore-pause.ts';
import { followRestore, printRestoreReport } from '../../view/restore-report.ts';
import { fieldLines } from '../../view/table.ts';
import { toCliError } from '../foundation/agent.ts';
import { type PassphraseFlag, passphraseFlag, readPassphrase } from './backup-transfer.ts';

export const meshRestoreCommands: CommandModule = {
  parent: 'agent',
  add(agent, handle) {
    const restore = agent.command('restore').description('Restore a backup as a new mesh');
    const from = restore
      .command('from', { isDefault: true })
      .description(
        "Create a new mesh on this fresh host ('install.sh --restore' does this for you); 'from' is optional",
      )
      .argument('<source>', 'A backup file, or the address of an off-site target (s3:... or sftp:...)')
      .option(...passphraseFlag)
      .option('--check', 'Only check the backup and the passphrase')
      .option('--name <name>', 'Name of this host (default: its hostname)')
      .option('--advertise <address>', 'Address at which other hosts reach this one')
      .option('--data-dir <dir>', "The agent's data directory (default: /var/lib/shoal)");
    handle(withOffsiteFlags(from), restoreBackup);
    handle(
      restore
        .command('show')
        .description('Show what a restored mesh still lacks, and the DNS records to change')
        .option('--wait', 'After a restore from a target: first wait until all that fits has started'),
      showStatus,
    );
    const resuming = restore
      .command('resume')
      .description('Stop waiting for old hosts, or end the pause that follows a restore from an off-site backup');
    handle(withConfirmFlags(resuming), resume);
  },
};

interface RestoreFlags extends PassphraseFlag, OffsiteFlags {
  readonly check?: boolean;
  readonly name?: string;
  readonly advertise?: string;
  readonly dataDir?: string;
}

async function restoreBackup(session: Session, flags: RestoreFlags, args: readonly string[]): Promise<void> {
  const [file] = positionals(args);
  const keys = isOffsiteAddress(file) ? await readKeys(session, file, flags) : refuseOffsiteFlags(flags);
  const passphrase = await readPassphrase(session, flags);
  try {
    const daemon = await import('../../../daemon/main.ts');
    const config = daemon.readConfig(session.io.env, flags);
    const { signal } = session;
    const access = keys && { repository: { ...keys, passphrase }, backupId: flags.backup, signal };
    if (access && flags.list === true)
      return session.table(
        [
          { title: 'BACKUP', cell: ({ backupId }) => backupId },
          { title: 'MESH', cell: ({ meshId }) => meshId },
          { title: 'FINISHED', cell: ({ finishedAt }) => finishedAt },
          { title: 'AGE', cell: ({ finishedAt }) => formatAge(finishedAt, Date.now()), isNumber: true },
        ],
        await daemon.listOffsiteBackups(config, access),
        ({ backupId }) => backupId,
        'the repository has no finished backup of a whole mesh',
      );
    const source = access ?? { path: file, passphrase, signal };
    session.info(printable(`reading the backup from ${file}`));
    const describe = (found: Awaited<ReturnType<typeof daemon.checkBackup>>) =>
      `the ${found.isPartial ? 'partial ' : ''}backup ${found.backupId} of ${found.backedUpAt}, which has ` +
      `${found.records} records and ${count(found.volumes, 'volume')} (${formatBytes(found.volumeBytes)})`;
    if (flags.check === true) {
      const found = await daemon.checkBackup(config, source);
      return session.done(`checked ${describe(found)}`, found);
    }
    if (access)
      session.info(
        'warning: if the old mesh still runs, stop it now. It can delete this backup before all is restored',
      );
    const progress = byteProgress(session, 'restoring');
    const mesh = await daemon
      .restoreAgent(config, source, (bytes) => progress.show(bytes))
      .finally(progress[Symbol.dispose]);
    session.done(`created the mesh ${mesh.meshId} from ${describe(mesh)}`, mesh);
    for (const warning of mesh.warnings) session.info(printable(`warning: ${warning}`));
    const waiting = `nothing is scheduled until these hosts rejoin: ${mesh.missingHosts.join(', ')}`;
    session.info(access ? 'the agent will restore the volumes' : printable(waiting));
    session.suggest('shoal agent restore show --wait   (once the agent runs)');
  } catch (error) {
    throw toCliError(error);
  }
}

async function showStatus(session: Session, flags: { readonly wait?: boolean }): Promise<void> {
  const api = await session.api();
  const { report: first, ...status } = await api.call('getRestore', { query: { report: true } });
  const report = first && flags.wait ? await followRestore(session, api) : first;
  if (session.options.json === true) return session.json({ ...status, ...(report && { report }) });
  if (report !== undefined) printRestoreReport(session, report);
  else if (status.state === 'none') session.info('this mesh was not restored from a backup');
  if (status.state === 'none') return;
  const fields = [
    ['state', status.state],
    ['backup of', status.backedUpAt ?? ''],
    ['missing hosts', status.missingHosts.join(' ') || 'none'],
    ['matched containers', String(status.matched)],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  session.table(
    [
      { title: 'UNMATCHED CONTAINER', cell: ({ name }) => name },
      { title: 'HOST', cell: ({ hostName }) => hostName },
      { title: 'REASON', cell: ({ reason }) => reason },
      { title: 'APP', cell: ({ stack, app, isAppPaused }) => `${stack}/${app}${isAppPaused ? ' (paused)' : ''}` },
    ],
    status.unmatched,
    ({ id }) => id,
    'no unmatched containers',
  );
  if (status.state === 'waiting' && status.missingHosts.length > 0) {
    session.suggest('sudo sh /opt/shoal/current/install.sh --rejoin   (on each old host, with a join token)');
    for (const name of status.missingWorkers ?? [])
      session.suggest(`shoal host add --worker --name ${name}   (a worker rejoins only with this token)`);
    session.suggest('shoal agent restore resume   (to stop waiting)');
  } else if (status.unmatched.length > 0)
    session.suggest('deploy these apps again, then: shoal container rm CONTAINER');
}

/** A mesh can both wait and be paused. Each has its own risk, so each takes its own call. */
async function resume(session: Session, flags: ConfirmFlags): Promise<void> {
  const api = await session.api();
  const { state, missingHosts } = await api.call('getRestore');
  const isPaused = (await api.call('getMesh')).pausedAt !== undefined;
  if (state === 'waiting' || (state === 'finished' && !isPaused)) {
    const risk = `The replicas of ${missingHosts.join(', ')} will start on other hosts, even if they still run there.`;
    if (state === 'waiting' && missingHosts.length > 0) await confirm(session, flags, 'resume', printable(risk));
    await api.call('resumeRestore', { body: { work: 'scheduling' } });
    session.done('the restore is finished, and scheduling has resumed');
    if (isPaused) session.suggest(RESUME_HINT);
    return;
  }
  const risk = `This starts ${PAUSED_WORK}, and the apps that write to NFS or plugin volumes. If the old mesh still runs, both meshes do that work.`;
  if (isPaused) await confirm(session, flags, 'resume', risk);
  await api.call('resumeRestore', { body: { work: 'outside' } });
  session.done(`resumed ${PAUSED_WORK}`);
}
