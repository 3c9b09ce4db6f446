import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import type { BackupServers } from '../../framework/backup-servers.ts';
import { type CommandOutput, type RealCluster, runInCluster } from '../../framework/real-cluster.ts';

/** Runs shell scripts on the hosts of a cluster, in the folder of its backup servers. */
export class BackupSite {
  readonly #cluster: RealCluster;
  readonly #servers: BackupServers;

  constructor(cluster: RealCluster, servers: BackupServers) {
    this.#cluster = cluster;
    this.#servers = servers;
  }

  attempt(script: string, host = 'h1'): Promise<CommandOutput> {
    return runInCluster(this.#cluster, host, [
      'bash',
      '-eo',
      'pipefail',
      '-c',
      `cd ${this.#servers.folder}; ${script}`,
    ]);
  }

  /** Returns the standard output of a script that must succeed. */
  async run(script: string, host = 'h1'): Promise<string> {
    const { exitCode, out, err } = await this.attempt(script, host);
    expect(exitCode, `${host}: ${script}\n${out}${err}`).toBe(0);
    return out.trim();
  }

  write(name: string, text: string): Promise<void> {
    return writeFile(join(this.#servers.folder, name), text);
  }

  /** Lists backups, newest first. */
  async backups(stack = '', host = 'h1'): Promise<Backup[]> {
    return JSON.parse(await this.run(`shoal backup ls ${stack} --json`, host));
  }

  /** Adds a folder of the SFTP server as a target. Its passphrase is then in the file `pass`. */
  async addSftpTarget(name: string, folder = name): Promise<void> {
    const { address, passphrase } = await this.#servers.sftp(folder);
    await this.write('pass', passphrase);
    const keys = `--ssh-key-file key --host-key $(ssh-keygen -lf host.pub | cut -d' ' -f2) --passphrase-file pass`;
    await this.run(`shoal backup target set ${name} --address ${address} ${keys} --yes`);
  }
}
