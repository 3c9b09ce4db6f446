import { parseSftp } from './address.ts';
import { RUN_RESTIC_SH } from './programs/generated.ts';
import type { Repository } from './restic.ts';

/** The agent listens on a socket of each of these names in `/work`. */
export const CHANNELS = ['stdin', 'stdout', 'stderr', 'alive'] as const;

/** The agent serves a repository of the mesh on this socket in `/work`. `run-restic.sh` forwards a port to it. */
export const REST_SOCKET = 'rest';
const REST_ADDRESS = 'rest:http://127.0.0.1:8000/';

const ROOT_USER = 'root:x:0:0::/tmp:/bin/sh\n';

/** Returns the files of `/work`, by name. Secrets reach restic only through them, so that `docker inspect` shows none. */
export function runFiles(
  repository: Repository,
  variables: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const { address, region, caCertificate, passphrase, accessKeyId, secretAccessKey, hostKey, sshPrivateKey } =
    repository;
  const sftp = parseSftp(address);
  const location = repository.served ? REST_ADDRESS : address;
  const env = {
    ...variables,
    RESTIC_REPOSITORY: sftp ? `sftp:target:${sftp.path}` : location,
    RESTIC_PASSWORD_FILE: '/work/passphrase',
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_DEFAULT_REGION: region,
  };
  const lines = Object.entries(env).flatMap(([name, value]) =>
    value ? `${name}=${value.replaceAll('\n', '')}\n` : [],
  );
  const files = { run: RUN_RESTIC_SH, passwd: ROOT_USER, env: lines.join(''), passphrase };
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
export const optionsOf = ({ address, caCertificate, served }: Repository): string[] => [
  // restic deletes from its cache what the repository lacks, and each run may see other files of a served one.
  served ? '--cache-dir=/tmp/cache' : '--cache-dir=/cache',
  // restic fills one pack in a temporary file for each connection.
  ...(served ? ['--option=rest.connections=3'] : []),
  ...(served?.packBytes ? [`--pack-size=${Math.ceil(served.packBytes / 1024 ** 2)}`] : []),
  // Without -E, restic may exit before it has passed on why ssh failed.
  ...(parseSftp(address) ? ['--option=sftp.command=ssh -E /tmp/stderr -F /work/ssh_config target -s sftp'] : []),
  ...(caCertificate ? ['--cacert=/work/ca'] : []),
];
