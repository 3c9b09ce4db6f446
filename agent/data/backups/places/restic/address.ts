import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import { REPOSITORY_PATTERN, type Repository } from '../../../../../protocol/schemas/data/backup-target.ts';

export interface SftpAddress {
  readonly user: string;
  readonly host: string;
  readonly port: number;
  /** Relative to the user's home directory, unless it starts with a slash. */
  readonly path: string;
}

const URL_FORM = /^sftp:\/\/(?<user>[^@]+)@(?<host>\[.+\]|[^:/]+)(?::(?<port>\d+))?\/(?<path>.+)$/;
const SHORT_FORM = /^sftp:(?<user>[^@]+)@(?<host>\[.+\]|[^:]+):(?<path>.+)$/;

/** Returns undefined unless the address is a valid one of an SFTP server. */
export function parseSftp(address: string): SftpAddress | undefined {
  if (!new RegExp(REPOSITORY_PATTERN).test(address)) return undefined;
  const parts = (URL_FORM.exec(address) ?? SHORT_FORM.exec(address))?.groups;
  if (parts === undefined) return undefined;
  const { user = '', host = '', port = '22', path = '' } = parts;
  return { user, host: host.replace(/^\[|\]$/g, ''), port: Number(port), path };
}

const fields = {
  s3: { required: ['accessKeyId', 'secretAccessKey'], refused: ['hostKey', 'sshPrivateKey'] },
  sftp: {
    required: ['sshPrivateKey', 'hostKey'],
    refused: ['accessKeyId', 'secretAccessKey', 'region', 'caCertificate'],
  },
} as const;

/** Returns the first field that is missing, or that belongs to the other kind of server. */
export function problemOfRepository(repository: Repository): { field: string; message: Message } | undefined {
  if (!new RegExp(REPOSITORY_PATTERN).test(repository.address))
    return { field: 'address', message: msg('restic.bad-address') };
  const isSftp = repository.address.startsWith('sftp:');
  const { required, refused } = fields[isSftp ? 'sftp' : 's3'];
  const field =
    required.find((each) => repository[each] === undefined) ?? refused.find((each) => repository[each] !== undefined);
  return field && { field, message: isSftp ? msg('restic.sftp-fields') : msg('restic.s3-fields') };
}
