import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Repository } from '../../protocol/schemas/data/backup-target.ts';
import { waitFor } from './wait.ts';

const run = promisify(execFile);
const CONDA = resolve(import.meta.dirname, '../../.cache/conda');

/** Undefined if MinIO is not installed. */
export const minioProgram = [...(process.env.PATH ?? '').split(':'), join(CONDA, 'minio-server/bin')]
  .map((folder) => join(folder, 'minio'))
  .find(existsSync);
/** The folder of a newer restic than Debian 12 has, if `scripts/test` could install one. */
export const newResticFolder = [join(CONDA, 'restic/bin')].find(existsSync);

const KEYS = {
  accessKeyId: 'shoal',
  secretAccessKey: 'a secret/key+$1',
  passphrase: 'correct horse "battery" $staple',
};
const SSHD =
  'mount -t tmpfs none /run && mkdir /run/sshd && mount -t tmpfs -o size=1m none "$1/small" && exec /usr/sbin/sshd -D -f "$1/sshd_config"';

/** MinIO with a certificate of its own CA, and OpenSSH's SFTP server, in the network namespace of a process. */
export class BackupServers implements AsyncDisposable {
  /** Holds `ca.crt`, the client's `key`, and the data. Its `small` has 1 MiB for the SFTP server. */
  readonly folder: string;
  readonly #enter: readonly string[];
  readonly #ip: string;
  readonly #children: ChildProcess[] = [];

  private constructor(folder: string, pid: string, ip: string) {
    this.folder = folder;
    this.#enter = ['-t', pid.trim(), '-n', '--'];
    this.#ip = ip;
  }

  /** @param ip the address at which clients reach that namespace */
  static async start(pid: string, ip: string): Promise<BackupServers> {
    const servers = new BackupServers(await mkdtemp(join(tmpdir(), 'shoal-targets-')), pid, ip);
    await Promise.all([servers.#startSshd(), minioProgram && servers.#startMinio(minioProgram)]);
    return servers;
  }

  async s3(path: string): Promise<Repository> {
    return {
      address: `s3:https://${this.#ip}:9000/backups/${path}`,
      caCertificate: await this.#read('ca.crt'),
      ...KEYS,
    };
  }

  async sftp(path: string): Promise<Repository> {
    return {
      address: `sftp://root@${this.#ip}:2222/${join(this.folder, path)}`,
      hostKey: (await this.#read('host.pub')).trim(),
      sshPrivateKey: await this.#read('key'),
      passphrase: KEYS.passphrase,
    };
  }

  /** Runs a shell script in the servers' network, and returns its output. */
  async sh(script: string, env: Readonly<Record<string, string | undefined>> = {}): Promise<string> {
    return (
      await run('nsenter', [...this.#enter, 'sh', '-ec', script], { cwd: this.folder, env: { ...process.env, ...env } })
    ).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const running = this.#children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #read(name: string): Promise<string> {
    return readFile(join(this.folder, name), 'utf8');
  }

  #spawn(...command: string[]): void {
    this.#children.push(spawn('nsenter', [...this.#enter, ...command], { stdio: ['ignore', 'ignore', 'inherit'] }));
  }

  async #startSshd(): Promise<void> {
    const { folder } = this;
    await this.sh("mkdir small; for name in host key; do ssh-keygen -q -t ed25519 -N '' -C '' -f $name; done");
    const settings = [
      'Port 2222',
      `HostKey ${folder}/host`,
      `AuthorizedKeysFile ${folder}/key.pub`,
      'StrictModes no',
      'PidFile none',
      'Subsystem sftp internal-sftp',
    ];
    await writeFile(join(folder, 'sshd_config'), `${settings.join('\n')}\n`);
    this.#spawn('unshare', '--mount', 'sh', '-c', SSHD, 'sh', folder);
    await waitFor('sshd', () => this.sh('ssh-keyscan -t ed25519 -p 2222 127.0.0.1'));
  }

  async #startMinio(program: string): Promise<void> {
    const { folder } = this;
    await mkdir(join(folder, 'minio/backups'), { recursive: true });
    await this.sh(`mkdir certs; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=minio -days 2 \
      -addext subjectAltName=IP:${this.#ip} -keyout certs/private.key -out ca.crt; cp ca.crt certs/public.crt`);
    const env = [
      `MINIO_ROOT_USER=${KEYS.accessKeyId}`,
      `MINIO_ROOT_PASSWORD=${KEYS.secretAccessKey}`,
      'MINIO_BROWSER=off',
      'MINIO_UPDATE=off',
      `HOME=${folder}`,
    ];
    this.#spawn(
      'env',
      ...env,
      program,
      'server',
      '--quiet',
      '--certs-dir',
      join(folder, 'certs'),
      join(folder, 'minio'),
    );
    await waitFor('MinIO', () => this.sh('curl -fsk https://127.0.0.1:9000/minio/health/cluster && echo up'), 120_000);
  }
}
