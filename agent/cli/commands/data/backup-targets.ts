import { randomBytes } from 'node:crypto';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { AnyValues } from '../../../../protocol/resources/fields.ts';
import type { TypeOf } from '../../../../protocol/resources/resource.ts';
import type { BackupTarget } from '../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import { ask, canAsk, isAgreed } from '../../ask.ts';
import { CliError, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, followOperation, withDetachFlag } from '../../flags/detach.ts';
import { parseName } from '../../parse/values.ts';
import { addFieldFlags, readFieldFlags } from '../../resources/field-flags.ts';
import { resourcesOf } from '../../resources/item-commands.ts';
import type { Session } from '../../session.ts';
import { printableLine } from '../../view/format.ts';

type Change = TypeOf<typeof backupTargets, 'change'>;

/** The confirmation takes the place of this field's flag. */
const { isPassphraseStored: _confirmed, ...fields } = backupTargets.fields;

const SET_HELP = `
${backupTargets.purpose}
S3 needs only the S3 flags, and SFTP only the SSH key and the host key. Values that you omit stay as they are.
On a terminal, it asks for missing secrets, and can generate the passphrase.
--host-key also takes a SHA256: fingerprint. Without it, you confirm the key that the server presents.
Another passphrase must already open the repository (see 'restic key add').

Examples:
  ${backupTargets.examples?.join('\n  ')}`;

const MAINTENANCE = [
  ['check', 'Download and verify all data of a backup target'],
  ['prune', 'Free the space of deleted backups, without waiting for the daily run'],
] as const;

/** Adds `check`, `prune` and `set`, which has questions to ask. The other subcommands follow from the declaration. */
export function addBackupTargets(backup: Command, handle: Handle): void {
  const target = backup.command('target').description('Manage the S3 buckets and SFTP servers for off-site backups');
  const set = target
    .command('set')
    .description('Create or update a backup target, and test it from every host')
    .argument('<backup-target>')
    .addHelpText('after', SET_HELP);
  handle(withConfirmFlags(addFieldFlags(set, fields, true)), setTarget);
  for (const [kind, description] of MAINTENANCE) {
    const command = target.command(kind).description(description).argument('<backup-target>');
    handle(withDetachFlag(command), async (session, flags: DetachFlag, [name = '']) => {
      const request = { params: { name: parseName(name, 'target') }, body: { kind } };
      await followOperation(session, flags, await (await session.api()).send('maintainBackupTarget', request), 'done');
    });
  }
}

async function setTarget(session: Session, flags: AnyValues & ConfirmFlags, [text = '']: readonly string[]) {
  const name = parseName(text, 'target');
  const api = await session.api();
  const resources = await resourcesOf(session);
  const given: Change = await readFieldFlags(session, fields, flags);
  const { item: before } = await api.find('getBackupTarget', { params: { name } });
  const change = { ...given, ...(await askForKeys(session, given, before)) };
  const hasPassphrase = change.passphrase !== undefined;
  if (hasPassphrase)
    await confirm(
      session,
      flags,
      'stored',
      'Store the passphrase, the address and the keys outside the mesh now. Without them, no backup can be restored.',
    );
  session.info('testing the target from every host');
  const body = { ...change, ...(hasPassphrase && { isPassphraseStored: true }) };
  const target = await resources.put(backupTargets, { name }, body);
  const { unreachable } = await api.call('probeBackupTarget', {
    isSafeToRetry: true,
    body: { target: name },
    isTransfer: true,
  });
  const isCreated = target.isNewRepository && target.repositoryId !== before?.repositoryId;
  session.done(`target ${name} saved, with ${isCreated ? 'a new' : 'its existing'} repository`, {
    ...target,
    unreachable,
  });
  if (unreachable.length > 0)
    throw new CliError(
      exitCodes.partial,
      'these hosts cannot use the target, so their volumes would not be backed up:',
      {
        lines: unreachable.map(({ hostName, detail }) => printableLine(`${hostName}: ${detail}`)),
        next: `fix that, then test again: shoal backup target set ${name}`,
      },
    );
  await offerSchedule(session, name, before === undefined && !flags.yes && !session.options.json);
}

/** Offers to back up the mesh to a target that no schedule uses. The mesh's schedule keeps its other places. */
async function offerSchedule(session: Session, name: string, canPrompt: boolean): Promise<void> {
  const api = await session.api();
  const schedules = (await api.list('listBackupSchedules')).filter(({ isEnabled }) => isEnabled);
  if (schedules.some(({ places }) => places.includes(name))) return;
  const current = schedules.find(({ stack }) => stack === undefined);
  const places = [...(current?.places ?? []), name];
  const question = current
    ? `Also send the mesh's backups to ${name}?`
    : `Back up the whole mesh to ${name} every day?`;
  if (canPrompt && (await isAgreed(session, question))) {
    const body = { isEnabled: true, places, schedule: current?.schedule ?? { expression: '@daily' } };
    const { nextAt = 'the end of the pause' } = await api.call('setBackupSchedule', { body });
    return session.info(`the next backup is at ${nextAt}; to take one now: shoal backup create`);
  }
  session.info(`no schedule backs up to ${name} yet`);
  session.suggest(`shoal backup schedule ${places.flatMap((place) => ['--to', place]).join(' ')}`);
}

/** Returns the keys that the flags lack, or that they give in another form. */
async function askForKeys(session: Session, given: Change, before: BackupTarget | undefined): Promise<Change> {
  const address = given.address ?? before?.address ?? '';
  const isNew = before === undefined;
  const isSftp = address.startsWith('sftp:');
  if (!isSftp && !address.startsWith('s3:')) throw usageError("--address must start with 's3:' or 'sftp:'");
  if (isNew && isSftp && !given.sshPrivateKey) throw usageError('--ssh-key-file is required for SFTP');
  if (isNew && !isSftp && !given.accessKeyId) throw usageError('--access-key-id is required for S3');
  const keys: Record<string, string> = {};
  if (given.accessKeyId && !given.secretAccessKey) {
    if (canAsk(session)) keys.secretAccessKey = await ask(session, 'Secret access key: ', { isHidden: true });
    else if (given.accessKeyId !== before?.accessKeyId) throw usageError('--access-key-id requires --secret-key-file');
  }
  const hostKey = given.hostKey ?? undefined;
  if (hostKey === undefined ? isNew && isSftp : hostKey.startsWith('SHA256:'))
    keys.hostKey = await pinHostKey(session, address, hostKey);
  // A public key file ends with a comment.
  else if (hostKey !== undefined) keys.hostKey = hostKey.trim().split(/\s+/, 2).join(' ');
  if (isNew && !given.passphrase) keys.passphrase = await choosePassphrase(session);
  return keys;
}

/** Returns the server's key if it has the expected fingerprint, or if the user accepts it. --yes does not. */
async function pinHostKey(session: Session, address: string, expected: string | undefined): Promise<string> {
  const { hostKey = '', fingerprint } = await (await session.api()).call('probeBackupTarget', {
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
