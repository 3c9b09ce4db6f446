import { randomBytes } from 'node:crypto';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { BackupTargetRequest } from '../../../../protocol/schemas/data/offsite-backup.ts';
import { ask, canAsk } from '../../ask.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, isAgreed, withConfirmFlags } from '../../flags/confirm.ts';
import { readText } from '../../local-file.ts';
import { parseName } from '../../parse/values.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';
import { formatAge, printableLine } from '../../view/format.ts';

const KEY_MAX_BYTES = 16_384;

interface TargetFlags extends ConfirmFlags {
  readonly accessKeyId?: string;
  readonly secretKeyFile?: string;
  readonly region?: string;
  readonly caFile?: string;
  readonly sshKeyFile?: string;
  readonly hostKey?: string;
  readonly passphraseFile?: string;
  readonly appendOnly?: boolean;
}

const withTargetFlags = (command: Command, passphrase: string): Command =>
  withConfirmFlags(
    command
      .option('--access-key-id <id>', 'S3: ID of the key')
      .option('--secret-key-file <file>', "S3: file that contains the secret key ('-' for stdin; default: ask)")
      .option('--region <region>', 'S3: region of the bucket')
      .option('--ca-file <file>', "S3: certificate of the server's own CA")
      .option('--ssh-key-file <file>', 'SFTP: private key, without a passphrase')
      .option('--host-key <key>', "SFTP: the server's public key, or its SHA256: fingerprint")
      .option('--passphrase-file <file>', passphrase)
      .option('--append-only', 'Never delete backups, so that the keys need no right to delete them'),
  );

/** Adds `backup target` and its subcommands. */
export function addBackupTargets(backup: Command, handle: Handle): void {
  const target = backup.command('target').description('Manage the S3 buckets and SFTP servers for off-site backups');
  const add = target
    .command('add')
    .description('Add a target, create or open its restic repository, and test it from every host')
    .argument('<name>')
    .argument('<address>', 's3:https://HOST/BUCKET/PREFIX, sftp:USER@HOST:/PATH or sftp://USER@HOST:PORT//PATH');
  handle(withTargetFlags(add, 'File with the passphrase of the repository (default: ask, or generate one)'), addTarget);
  handle(target.command('ls').description('List targets'), listTargets);
  const update = target
    .command('update')
    .description("Change a target's keys, and test it from every host")
    .argument('<name>');
  withTargetFlags(update, "File with another passphrase that opens the repository (see 'restic key add')");
  handle(update.option('--no-append-only', 'Delete old backups again'), updateTarget);
  const remove = target.command('rm').description('Remove a target and keep its backups').argument('<name>');
  handle(withConfirmFlags(remove), removeTarget);
}

const findTarget = async (session: Session, name: string) =>
  (await (await session.api()).list('listBackupTargets')).find((target) => target.name === name);

async function addTarget(session: Session, flags: TargetFlags, args: readonly string[]): Promise<void> {
  const [text, address] = positionals(args);
  const name = parseName(text, 'target');
  const isSftp = address.startsWith('sftp:');
  if (!isSftp && !address.startsWith('s3:')) throw usageError("the address must start with 's3:' or 'sftp:'");
  if (isSftp && flags.sshKeyFile === undefined) throw usageError('--ssh-key-file is required for SFTP');
  if (!isSftp && flags.accessKeyId === undefined) throw usageError('--access-key-id is required for S3');
  if (await findTarget(session, name))
    throw new CliError(exitCodes.conflict, `backup target ${name} already exists`, {
      next: `shoal backup target update ${name}`,
    });
  const keys = await readKeys(session, flags, address);
  const hostKey = keys.hostKey ?? (isSftp ? await pinHostKey(session, address, undefined) : undefined);
  const passphrase = keys.passphrase ?? (await choosePassphrase(session));
  await putTarget(session, flags, name, { ...keys, address, hostKey, passphrase });
}

async function updateTarget(session: Session, flags: TargetFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const target = await findTarget(session, name);
  if (target === undefined)
    throw new CliError(exitCodes.notFound, `backup target ${name} does not exist`, { next: 'shoal backup target ls' });
  await putTarget(session, flags, name, await readKeys(session, flags, target.address));
}

async function readKeys(session: Session, flags: TargetFlags, address: string) {
  const { accessKeyId, secretKeyFile, region, caFile, sshKeyFile, hostKey, passphraseFile } = flags;
  const read = (file: string | undefined) =>
    file === undefined ? undefined : readText(session.io.in, file, KEY_MAX_BYTES);
  if ([secretKeyFile, caFile, sshKeyFile, passphraseFile].filter((file) => file === '-').length > 1)
    throw usageError('only one file can be read from standard input');
  let secretAccessKey = secretKeyFile && (await readPassword(session, secretKeyFile, '--secret-key-file'));
  if (accessKeyId !== undefined && secretAccessKey === undefined) {
    if (!canAsk(session)) throw usageError('--access-key-id requires --secret-key-file');
    secretAccessKey = await ask(session, 'Secret access key: ', { isHidden: true });
  }
  return {
    accessKeyId,
    secretAccessKey,
    region,
    caCertificate: await read(caFile),
    sshPrivateKey: await read(sshKeyFile),
    // A public key file ends with a comment.
    hostKey: hostKey?.startsWith('SHA256:')
      ? await pinHostKey(session, address, hostKey)
      : hostKey?.trim().split(/\s+/).slice(0, 2).join(' '),
    passphrase: passphraseFile && (await readPassword(session, passphraseFile, '--passphrase-file')),
    isAppendOnly: flags.appendOnly,
  };
}

/** Returns the server's key if it has the expected fingerprint, or if the user accepts it. --yes does not. */
async function pinHostKey(session: Session, address: string, expected: string | undefined): Promise<string> {
  const { hostKey, fingerprint } = await (await session.api()).call('scanBackupHostKey', {
    body: { address },
    isSafeToRetry: true,
  });
  const found = printableLine(`The server's ${hostKey.split(' ')[0]} host key is ${fingerprint}.`);
  if (expected === undefined ? await isAgreed(session, `${found}\nIs that the right one?`) : expected === fingerprint)
    return hostKey;
  throw usageError(
    `${found} ${expected === undefined ? 'It was not confirmed.' : 'It does not match --host-key.'}`,
    'read the fingerprint on the server with ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub, and pass it as --host-key',
  );
}

async function choosePassphrase(session: Session): Promise<string> {
  if (!canAsk(session)) throw usageError('a passphrase is required', 'use --passphrase-file FILE');
  const typed = await ask(session, 'Passphrase (leave it empty to generate one): ', { isHidden: true });
  if (typed !== '') {
    if (typed !== (await ask(session, 'Repeat it: ', { isHidden: true })))
      throw usageError('the passphrases do not match');
    return typed;
  }
  const generated = randomBytes(20).toString('hex');
  session.io.err.write(`The passphrase is shown only once: ${session.paint('strong', generated)}\n`);
  return generated;
}

async function putTarget(
  session: Session,
  flags: ConfirmFlags,
  name: string,
  fields: { [Key in keyof BackupTargetRequest]?: BackupTargetRequest[Key] | undefined },
): Promise<void> {
  const hasPassphrase = fields.passphrase !== undefined;
  if (hasPassphrase)
    await confirm(
      session,
      flags,
      'stored',
      'Store the passphrase, the address and the keys outside the mesh now. Without them, no backup can be restored.',
    );
  session.info('testing the target from every host');
  const body = { ...fields, ...(hasPassphrase && { isPassphraseStored: true }) };
  const api = await session.api();
  const target = await api.call('putBackupTarget', { params: { target: name }, body, isTransfer: true });
  session.done(`target ${name} saved, with ${target.isNewRepository ? 'a new' : 'its existing'} repository`, target);
  if (target.unreachable.length > 0)
    throw new CliError(
      exitCodes.partial,
      'these hosts cannot use the target, so their volumes would not be backed up:',
      {
        lines: target.unreachable.map(({ hostName, detail }) => printableLine(`${hostName}: ${detail}`)),
        next: `fix that, then test again: shoal backup target update ${name}`,
      },
    );
  if ((await api.call('getBackupSchedule')).schedule === undefined) session.suggest('shoal backup schedule @daily');
}

async function listTargets(session: Session): Promise<void> {
  session.table(
    [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'ADDRESS', cell: ({ address }) => address },
      { title: 'APPEND-ONLY', cell: ({ isAppendOnly }) => (isAppendOnly ? 'yes' : 'no') },
      { title: 'CHECKED', cell: ({ checkedAt }) => checkedAt && `${formatAge(checkedAt, Date.now())} ago` },
    ],
    await (await session.api()).list('listBackupTargets'),
    ({ name }) => name,
    'no backup targets; to add one: shoal backup target add NAME ADDRESS',
  );
}

async function removeTarget(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [target] = positionals(args);
  await confirm(
    session,
    flags,
    target,
    `The mesh forgets the passphrase and the keys of ${target}. Its backups are not deleted.`,
  );
  await (await session.api()).call('deleteBackupTarget', { params: { target } });
  session.done(`target ${target} removed`);
}
