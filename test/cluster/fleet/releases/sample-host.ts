import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BackupServers } from '../../../framework/backup-servers.ts';
import { imageOf, randomLayer } from '../../../framework/random-image.ts';
import { RealCluster, runInCluster } from '../../../framework/real-cluster.ts';

export const RELEASED_DATA = join(import.meta.dirname, '../../../released-data');

/** What the sample mesh holds. Earlier releases have recorded these values, so never change one. */
export const SAMPLE = {
  passphrase: 'correct horse "battery" $staple',
  user: 'ann@example.com',
  password: 'a sample password',
  secret: 'the secret',
  variable: 'hello',
  order: 'order 1',
  repository: 'shop/notes',
};

/** A host with Docker, an SFTP server and a folder for files. It has no mesh yet. */
export class SampleHost implements AsyncDisposable {
  readonly cluster: RealCluster;
  readonly servers: BackupServers;

  private constructor(cluster: RealCluster, servers: BackupServers) {
    this.cluster = cluster;
    this.servers = servers;
  }

  static async start(): Promise<SampleHost> {
    const cluster = await RealCluster.up({ purpose: 'rd', hosts: 1, agents: false });
    const servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    await writeFile(join(servers.folder, 'pass'), SAMPLE.passphrase);
    return new SampleHost(cluster, servers);
  }

  /** Starts the agent. If its data directory is empty, this creates a mesh. */
  async startAgent({ hasData = false } = {}): Promise<void> {
    if (hasData) {
      await writeFile(join(this.cluster.diskOf(this.cluster.host(1)), 'member'), '');
      // After a restore, the agent writes the admin token that `up` needs.
      await this.run('touch "$SHOAL_TOKEN_FILE"');
      await this.cluster.host(1).start('agent');
    }
    await this.cluster.script('up', '1');
  }

  /** Pushes the image of the sample's cron job. Backups hold only images that are deployed. */
  async pushImage(): Promise<void> {
    const registry = await this.cluster.host(1).registry();
    await registry.push(SAMPLE.repository, '1', imageOf([randomLayer('notes', 2_048)]));
  }

  /** Runs a shell script in the folder of the SFTP server, and returns its output. `$1` is the folder of a release's data. */
  async run(script: string, version = ''): Promise<string> {
    const shell = ['bash', '-eo', 'pipefail', '-c', `cd ${this.servers.folder}; ${script}`];
    const { exitCode, out, err } = await runInCluster(this.cluster, 'h1', [
      ...shell,
      '-',
      join(RELEASED_DATA, version),
    ]);
    if (exitCode !== 0) throw new Error(`${script}\n${out}${err}`);
    return out.trim();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.servers[Symbol.asyncDispose]();
    await this.cluster.down();
  }
}
