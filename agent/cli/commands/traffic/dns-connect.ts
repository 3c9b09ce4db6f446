import { type Command, Option } from 'commander';
import type { DnsConnectRequest } from '../../../../protocol/schemas/traffic/dns-sync.ts';
import { TSIG_ALGORITHMS } from '../../../../protocol/tsig-algorithms.ts';
import { ask, canAsk } from '../../ask.ts';
import { usageError } from '../../cli-error.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';

const CONNECT_HELP = `
Shoal changes only the records that it has created. Run the command again to replace the token or key.
A Cloudflare token needs Zone Read and DNS Edit. A TSIG key must be allowed to transfer and update the DNS zone.

Examples:
  shoal dns connect example.com --cloudflare
  shoal dns connect example.com --rfc2136 ns1.example.com --key-name shoal --secret-file tsig.txt`;

export interface ConnectFlags extends Pick<DnsConnectRequest, 'keyName' | 'algorithm'> {
  readonly cloudflare?: boolean;
  readonly rfc2136?: string;
  readonly secretFile?: string;
  readonly takeOver?: string;
}

/** Declares `shoal dns connect`. */
export const connectCommand = (dns: Command): Command =>
  dns
    .command('connect')
    .description('Keep the records of your routes up to date at Cloudflare, or on your own DNS server')
    .argument('<zone>')
    .addOption(new Option('--cloudflare', "Use Cloudflare's API").conflicts(['rfc2136', 'keyName', 'algorithm']))
    .option('--rfc2136 <host[:port]>', 'Send dynamic updates to this primary server')
    .option('--key-name <name>', 'RFC 2136: name of the TSIG key')
    .addOption(
      new Option('--algorithm <name>', 'RFC 2136: algorithm of the key (default: hmac-sha256)').choices(
        TSIG_ALGORITHMS,
      ),
    )
    .option('--secret-file <file>', "File with the API token or the TSIG secret ('-' for stdin; default: ask)")
    .option('--take-over <mesh-id>', 'Replace the records of that mesh, for example after a restore')
    .addHelpText('after', CONNECT_HELP);

/** Checks the flags, and reads the secret. */
export async function connectRequest(session: Session, flags: ConnectFlags) {
  const { cloudflare, rfc2136: server, keyName, algorithm, secretFile, takeOver: takeOverFrom } = flags;
  if (!cloudflare && server === undefined) throw usageError('--cloudflare or --rfc2136 is required');
  if (server !== undefined && keyName === undefined) throw usageError('--rfc2136 requires --key-name');
  if (secretFile === undefined && !canAsk(session)) throw usageError('--secret-file is required without a terminal');
  const secret =
    secretFile === undefined
      ? await ask(session, cloudflare ? 'API token: ' : 'TSIG secret: ', { isHidden: true })
      : await readPassword(session, secretFile, '--secret-file');
  const type = cloudflare ? 'cloudflare' : 'rfc2136';
  return { type, server, keyName, algorithm, secret: secret.trim(), takeOverFrom } as const;
}
