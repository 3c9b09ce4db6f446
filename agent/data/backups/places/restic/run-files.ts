import type { Repository } from '../../../../../protocol/schemas/data/backup-target.ts';
import { parseSftp } from './address.ts';

/** The agent listens on a socket of each of these names in `/work`. */
export const CHANNELS = ['stdin', 'stdout', 'stderr', 'alive'] as const;

/**
 * The program of a restic container. Its arguments are restic's. When the agent closes `alive`, or dies, restic is interrupted, and
 * removes its lock. Before 0.15, restic cannot restore holes. They are made afterwards, except in programs, which could lose their
 * capabilities.
 */
const SCRIPT = `set -u
while IFS= read -r line; do export "$line"; done </work/env
sparse=
cd /tmp && mkfifo stdin stdout stderr || exit 1
if [ "$1" = restore ] && restic help restore | grep -q -e --sparse; then sparse=yes; set -- "$@" --sparse; fi
socat -u -b 262144 UNIX-CONNECT:/work/stdin - >stdin &
socat -u -b 262144 - UNIX-CONNECT:/work/stdout <stdout & out=$!
socat -u - UNIX-CONNECT:/work/stderr <stderr & err=$!
(trap '' PIPE; exec restic "$@" <stdin >stdout 2>stderr) & restic=$!
{ socat -u UNIX-CONNECT:/work/alive -; kill -INT $restic; sleep 10; kill -KILL -1; } &
wait $restic; status=$?
wait $out $err
[ "$1:$status" = restore:0 ] || exit $status
[ -n "$sparse" ] || find "$VOLUME" -type f -size +64k ! -perm /111 -exec sh -c '
  for file; do touch -r "$file" /tmp/times && fallocate --dig-holes "$file"; touch -r /tmp/times "$file"; done' - {} +
sync -f "$VOLUME"
`;

const ROOT_USER = 'root:x:0:0::/tmp:/bin/sh\n';

/** Returns the files of `/work`, by name. Secrets reach restic only through them, so that `docker inspect` shows none. */
export function runFiles(
  repository: Repository,
  variables: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const { address, region, caCertificate, passphrase, accessKeyId, secretAccessKey, hostKey, sshPrivateKey } =
    repository;
  const sftp = parseSftp(address);
  const env = {
    ...variables,
    RESTIC_REPOSITORY: sftp ? `sftp:target:${sftp.path}` : address,
    RESTIC_PASSWORD_FILE: '/work/passphrase',
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_DEFAULT_REGION: region,
  };
  const lines = Object.entries(env).flatMap(([name, value]) =>
    value ? `${name}=${value.replaceAll('\n', '')}\n` : [],
  );
  const files = { run: SCRIPT, passwd: ROOT_USER, env: lines.join(''), passphrase };
  if (sftp === undefined) return { ...files, ...(caCertificate && { ca: caCertificate }) };
  const settings = {
    HostName: sftp.host,
    Port: sftp.port,
    User: sftp.user,
    IdentityFile: '/work/key',
    IdentitiesOnly: 'yes',
    BatchMode: 'yes',
    HostKeyAlias: 'target',
    UserKnownHostsFile: '/work/known_hosts',
    StrictHostKeyChecking: 'yes',
    CheckHostIP: 'no',
    ConnectTimeout: 15,
    ServerAliveInterval: 20,
    ServerAliveCountMax: 6,
    LogLevel: 'ERROR',
  };
  return {
    ...files,
    key: `${(sshPrivateKey ?? '').replaceAll('\r', '').trim()}\n`,
    known_hosts: `target ${hostKey}\n`,
    ssh_config: Object.entries(settings)
      .map(([key, value]) => `${key} "${value}"\n`)
      .join(''),
  };
}

/** Returns the options that make restic use those files. */
export const optionsOf = ({ address, caCertificate }: Repository): string[] => [
  '--cache-dir=/cache',
  // Without -E, restic may exit before it has passed on why ssh failed.
  ...(parseSftp(address) ? ['--option=sftp.command=ssh -E /tmp/stderr -F /work/ssh_config target -s sftp'] : []),
  ...(caCertificate ? ['--cacert=/work/ca'] : []),
];
