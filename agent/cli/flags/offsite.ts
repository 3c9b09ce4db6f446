import { statSync } from 'node:fs';
import type { Command } from 'commander';
import type { Repository } from '../../../protocol/schemas/data/backup-target.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { ask, canAsk } from '../ask.ts';
import { usageError } from '../cli-error.ts';
import { readText } from '../local-file.ts';
import type { Session } from '../session.ts';

const KEY_MAX_BYTES = 16_384;

export interface OffsiteFlags {
  readonly backup?: string;
  readonly list?: boolean;
  readonly accessKeyId?: string;
  readonly secretKeyFile?: string;
  readonly region?: string;
  readonly caFile?: string;
  readonly sshKeyFile?: string;
  readonly hostKey?: string;
}

/** `AWS_CA_BUNDLE` often names all public CAs, which do not fit in a target. restic trusts those of the host. */
function caFileOf(session: Session): string | undefined {
  const file = session.io.env.AWS_CA_BUNDLE;
  if (!file || (statSync(file, { throwIfNoEntry: false })?.size ?? 0) <= KEY_MAX_BYTES) return file;
  session.info(
    session.paint(
      'busy',
      `warning: AWS_CA_BUNDLE is larger than ${formatBytes(KEY_MAX_BYTES)}, so this host's CAs are used. For a private CA, use --ca-file`,
    ),
  );
  return undefined;
}

export const isOffsiteAddress = (text: string): boolean => /^(s3|sftp):/.test(text);

export const withOffsiteFlags = (command: Command): Command =>
  command
    .option('--list', "Only list the target's backups")
    .option('--backup <id>', 'Backup to restore from the target (default: the latest)')
    .option('--access-key-id <id>', 'S3 access key ID (default: $AWS_ACCESS_KEY_ID, or ask)')
    .option('--secret-key-file <file>', 'File with the S3 secret key (default: $AWS_SECRET_ACCESS_KEY, or ask)')
    .option('--region <region>', 'S3 region (default: $AWS_DEFAULT_REGION)')
    .option('--ca-file <file>', "Certificate of the S3 server's own CA (default: $AWS_CA_BUNDLE)")
    .option('--ssh-key-file <file>', 'Private key for SFTP (default: $SHOAL_SSH_KEY_FILE)')
    .option(
      '--host-key <key>',
      "The SFTP server's public key (default: $SHOAL_SSH_HOST_KEY, or the one that it presents)",
    );

/** Refuses the flags that would be ignored for a backup file. */
export function refuseOffsiteFlags(flags: OffsiteFlags): undefined {
  const { backup, list, accessKeyId, secretKeyFile, region, caFile, sshKeyFile, hostKey } = flags;
  if ((backup ?? list ?? accessKeyId ?? secretKeyFile ?? region ?? caFile ?? sshKeyFile ?? hostKey) !== undefined)
    throw usageError('these options need the address of a target, which starts with s3: or sftp:');
}

/** Collects the keys of a target from flags, the environment and prompts. */
export async function readKeys(
  session: Session,
  address: string,
  flags: OffsiteFlags,
): Promise<Omit<Repository, 'passphrase'>> {
  const { env } = session.io;
  const read = (file: string) => readText(session.io.in, file, KEY_MAX_BYTES);
  const prompt = (what: string, remedy: string, isHidden: boolean) => {
    if (!canAsk(session)) throw usageError(`the ${what} is required`, remedy);
    return ask(session, `S3 ${what}: `, { isHidden });
  };
  if (address.startsWith('sftp:')) {
    if ((flags.accessKeyId ?? flags.secretKeyFile ?? flags.region ?? flags.caFile) !== undefined)
      throw usageError('--access-key-id, --secret-key-file, --region and --ca-file are only for S3');
    const file = flags.sshKeyFile ?? env.SHOAL_SSH_KEY_FILE;
    const hostKey = flags.hostKey ?? env.SHOAL_SSH_HOST_KEY;
    if (!file) throw usageError('a private SSH key is required', 'use --ssh-key-file FILE, or set SHOAL_SSH_KEY_FILE');
    return {
      address,
      sshPrivateKey: await read(file),
      ...(hostKey && { hostKey: hostKey.trim().split(/\s+/, 2).join(' ') }),
    };
  }
  if ((flags.sshKeyFile ?? flags.hostKey) !== undefined)
    throw usageError('--ssh-key-file and --host-key are only for SFTP');
  const accessKeyId =
    flags.accessKeyId ?? (env.AWS_ACCESS_KEY_ID || (await prompt('access key ID', 'set AWS_ACCESS_KEY_ID', false)));
  const secretAccessKey = flags.secretKeyFile
    ? (await read(flags.secretKeyFile)).trim()
    : env.AWS_SECRET_ACCESS_KEY ||
      (await prompt('secret key', 'use --secret-key-file FILE, or set AWS_SECRET_ACCESS_KEY', true));
  const region = flags.region ?? env.AWS_DEFAULT_REGION;
  const caFile = flags.caFile ?? caFileOf(session);
  return {
    address,
    accessKeyId,
    secretAccessKey,
    ...(region && { region }),
    ...(caFile && { caCertificate: await read(caFile) }),
  };
}
