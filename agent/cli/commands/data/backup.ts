import { type BackupSummary, encryptBackup, PASSPHRASE_LENGTH_MIN } from '../../../../protocol/backup-file.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { BackupOptions } from '../../../../protocol/schemas/data/backup.ts';
import { ask, canAsk } from '../../ask.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readText, systemReason } from '../../local-file.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';
import { PAUSED_WORK, RESUME_HINT } from '../../view/restore-pause.ts';
import { followRestore, printRestoreReport } from '../../view/restore-report.ts';
import { fieldLines } from '../../view/table.ts';
import { toCliError } from '../foundation/agent.ts';
import { saveFile } from '../storage/volume-snapshots.ts';
import { addOffsiteBackups } from './backup-offsite.ts';
import {
  isOffsiteAddress,
  type OffsiteFlags,
  readKeys,
  refuseOffsiteFlags,
  restoreFromTarget,
  withOffsiteFlags,
} from './restore-offsite.ts';

const PASSPHRASE_MAX_BYTES = 4_096;
const passphraseFlag = [
  '--passphrase-file <file>',
  "Read the passphrase from a file, or '-' for standard input (default: ask)",
] as const;

interface PassphraseFlag {
  readonly passphraseFile?: string;
}

export const backupCommands: CommandModule = {
  add(program, handle) {
    const backup = program.command('backup').description('Back up the mesh to S3, SFTP or a file, and restore it');
    const save = backup
      .command('save', { isDefault: true })
      .description("Save the mesh's catalog and keys to an encrypted file; 'save' is optional")
      .argument('<file>')
      .option('--images', 'Include pushed images')
      .option('--snapshots', 'Include volume snapshots')
      .option(...passphraseFlag);
    handle(save, saveBackup);
    addOffsiteBackups(backup, handle);
    const restore = backup.command('restore').description('Restore a backup as a new mesh');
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

async function readPassphrase(
  session: Session,
  { passphraseFile }: PassphraseFlag,
  prompt = 'Passphrase: ',
): Promise<string> {
  if (passphraseFile !== undefined)
    return (await readText(session.io.in, passphraseFile, PASSPHRASE_MAX_BYTES)).replace(/\r?\n$/, '');
  if (!canAsk(session)) throw usageError('a passphrase is required', 'use --passphrase-file FILE');
  return ask(session, prompt, { isHidden: true });
}

async function saveBackup(
  session: Session,
  flags: BackupOptions & PassphraseFlag,
  args: readonly string[],
): Promise<void> {
  const [file] = positionals(args);
  const passphrase = await readPassphrase(session, flags);
  if (passphrase.length < PASSPHRASE_LENGTH_MIN)
    throw usageError(`the passphrase must have at least ${PASSPHRASE_LENGTH_MIN} characters`);
  if (flags.passphraseFile === undefined && passphrase !== (await readPassphrase(session, flags, 'Repeat it: ')))
    throw usageError('the passphrases do not match');
  const query = { images: flags.images, snapshots: flags.snapshots };
  const response = await (await session.api()).download('exportBackup', { query });
  let summary: BackupSummary = { records: 0, blobs: 0, missingBlobs: 0 };
  // An earlier backup in this file may have the only copy of what is missing now.
  const finalPath = () => (summary.missingBlobs > 0 ? `${file}.incomplete` : file);
  try {
    const encrypted = await encryptBackup(ReadableStream.from(response), passphrase, (last) => {
      summary = last;
    });
    await saveFile(encrypted, file, finalPath);
  } catch (cause) {
    response.destroy();
    if (session.signal.aborted) throw cause;
    throw new CliError(exitCodes.failed, `cannot back up to ${file}: ${systemReason(cause)}`, { cause });
  }
  const { records, blobs, missingBlobs } = summary;
  if (missingBlobs > 0)
    throw new CliError(
      exitCodes.failed,
      `${missingBlobs} layers or snapshots were unavailable, so the backup was saved as ${finalPath()}`,
      {
        next: "check 'shoal host ls' and the agent's log, then back up again",
      },
    );
  session.done(`saved ${records} records and ${blobs} blobs to ${file}`, { file, ...summary });
}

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
    if (keys !== undefined) return await restoreFromTarget(session, { ...keys, passphrase }, flags);
    const daemon = await import('../../../daemon/main.ts');
    if (flags.check === true) {
      const found = await daemon.checkBackup(file, passphrase);
      return session.done(
        printable(`intact backup of ${found.backedUpAt}: ${found.records} records, ${found.blobs} blobs`),
        found,
      );
    }
    const mesh = await daemon.restoreAgent(daemon.readConfig(session.io.env, flags), file, passphrase);
    session.done(printable(`restored the backup of ${mesh.backedUpAt} as mesh ${mesh.meshId}`), mesh);
    session.info(printable(`nothing is scheduled until these hosts rejoin: ${mesh.missingHosts.join(', ')}`));
    session.suggest('shoal backup restore show   (once the agent runs)');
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
    ['adopted containers', String(status.adopted)],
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
    session.suggest('shoal backup restore resume   (to stop waiting)');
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
