import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';

const REASON_LENGTH_MAX = 300;

/** What restic 0.14 to 0.18, ssh and S3 servers print. Before 0.17, restic exits with 1 for all of these. The first match wins. */
const causes = {
  'local-full': /(?:write|mkdir|open|truncate) \/(?:restore|tmp|cache)\/.*no space left/i,
  passphrase: /wrong password or no key found/,
  'host-key': /Host key verification failed|no matching host key/,
  certificate: /x509: |cannot parse root certificate/,
  keys: /Permission denied \(|Load key |Access Key Id .* does not exist|signature we calculated|InvalidAccessKeyId|SignatureDoesNotMatch/i,
  locked: /repository is already locked/,
  full: /no space left|quota exceeded|minimum free|storage ?full|SSH_FX_FAILURE|QuotaExceeded/i,
  denied: /Access ?Denied|(?:Save|Remove|Mkdir\w*|OpenFile)\b.*permission denied/i,
  down: /connection refused|connection reset|no such host|no route to host|network is unreachable|timed out|i\/o timeout|Could not resolve|unable to start the sftp session|connection lost|ssh command exited|server misbehaving/i,
  missing: /repository does not exist|unable to open config file.*(?:not exist|no such file)/i,
  damaged:
    /repository contains errors|ciphertext verification failed|invalid data returned|not found in (?:repository|index)|Load\(<(?:data|index)\/.*not exist/i,
} as const;

type Cause = keyof typeof causes;

const causeOf = (output: string): Cause | undefined =>
  (Object.keys(causes) as Cause[]).find((cause) => causes[cause].test(output));

/** Checks whether a line shows an error that no retry can overcome. Since 0.17, restic would retry for 15 minutes. */
export const isHopeless = (line: string): boolean =>
  /retrying after/.test(line) && ['keys', 'certificate', 'full'].includes(causeOf(line) ?? '');

/** Checks whether a line of `restic backup --json` reports a file that could not be read, although it still exists. ENOENT is 2. */
export const isUnreadFile = (line: string): boolean =>
  line.startsWith('{"message_type":"error"') && !/(?:,"Err":2|: no such file or directory")\},"during":/.test(line);

/** Turns what a failed restic has printed into an error of the `Restic` port. */
export function resticError(address: string, output: string): ShoalError {
  const cause = causeOf(output);
  const lines = output
    .replaceAll(/[^\n\P{Cc}]/gu, '')
    .trim()
    .split('\n');
  const shown = cause === undefined ? lines.slice(-3) : lines.filter((line) => causes[cause].test(line)).slice(0, 1);
  const details = { address, reason: shown.join('; ').trim().slice(0, REASON_LENGTH_MAX) };
  switch (cause) {
    case 'local-full':
      return new ShoalError('disk-full', msg('volume-files.disk-full'));
    case 'passphrase':
      return new ShoalError('forbidden', msg('restic.wrong-passphrase', { address }));
    case 'host-key':
      return new ShoalError('forbidden', msg('restic.host-key', { address }));
    case 'certificate':
      return new ShoalError('forbidden', msg('restic.certificate', details));
    case 'keys':
    case 'denied':
      return new ShoalError('forbidden', msg('restic.denied', details));
    case 'locked':
      return new ShoalError('in-progress', msg('restic.locked', { address }));
    case 'full':
      return new ShoalError('disk-full', msg('restic.full', details));
    case 'down':
      return new ShoalError('upstream-unavailable', msg('restic.down', details));
    case 'missing':
      return new ShoalError('not-found', msg('restic.no-repository', { address }));
    case 'damaged':
      return new ShoalError('conflict', msg('restic.damaged', details));
    default:
      return new ShoalError('not-ready', msg('restic.failed', details));
  }
}

/** Replaces a target's address, which only mesh admins may see, with its name. restic's own words may contain the address too. */
export function withTargetName(name: string, error: ShoalError): ShoalError {
  const { code, params } = error.codedMessage;
  if (!code.startsWith('restic.')) return error;
  const hidden = { address: `"${name}"`, reason: msg('restic.reason-in-log') };
  return new ShoalError(error.code, { code, params: { ...params, ...hidden } }, { cause: error });
}
