import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { BackupServers } from '../../../framework/backup-servers.ts';
import { imageOf, randomLayer } from '../../../framework/random-image.ts';
import { RealCluster, runInCluster } from '../../../framework/real-cluster.ts';
import { RELEASED_DATA } from '../../../framework/released-data.ts';

/** What the sample mesh holds. Earlier releases have recorded these values, so never change one. */
export const SAMPLE = {
  passphrase: 'correct horse "battery" $staple',
  user: 'ann@example.com',
  password: 'a sample password',
  secret: 'the secret',
  variable: 'hello',
  order: 'order 1',
  repository: 'shop/notes',
  /** Every backup has this row of the database. */
  row: 'in the backups',
  /** Only the log archive has this one. */
  lastRow: 'in the log',
};

/** The file of a recording that has its `RecordedBackups`. The folder 0.4.0 has none, and no database. */
export const BACKUPS_FILE = 'backups.json';

/** The IDs of the backups of a recording, and a time just after the commit of `SAMPLE.lastRow`. */
export interface RecordedBackups {
  readonly inMesh: { readonly stack: string; readonly mesh: string };
  readonly offSite: { readonly stack: string; readonly mesh: string };
  readonly lastRowAt: string;
}

/** A host with Docker, an SFTP server and a folder for files. It has no mesh yet. */
export class SampleHost implements AsyncDisposable {
  readonly cluster: RealCluster;
  readonly servers: BackupServers;

  private constructor(cluster: RealCluster, servers: BackupServers) {
    this.cluster = cluster;
    this.servers = servers;
  }

  static async start({ hasPostgres = true } = {}): Promise<SampleHost> {
    const cluster = await RealCluster.up({ purpose: 'rd', hosts: 1, agents: false });
    const servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    await writeFile(join(servers.folder, 'pass'), SAMPLE.passphrase);
    const host = new SampleHost(cluster, servers);
    if (hasPostgres) await host.#loadPostgres();
    return host;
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

  /** Loads `postgres:15` into the engine. From a registry it would be pinned to its digest, which changes with Debian's packages. */
  async #loadPostgres(): Promise<void> {
    await this.cluster.script('registry');
    await this.cluster.script('registry', 'push', 'postgres:15');
    await this.run(`skopeo copy --quiet --src-tls-verify=false --dest-daemon-host "$DOCKER_HOST" \\
      docker://registry.test:5000/library/postgres:15 docker-daemon:postgres:15`);
  }

  /** Runs SQL in the sample's database, and returns the rows. */
  sql(statement: string): Promise<string> {
    return this.run(`shoal db shell shop/db -- -qAt -v ON_ERROR_STOP=1 <<'SQL'\n${statement}\nSQL`);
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
