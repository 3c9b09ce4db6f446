/** @module-tag long */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Repository } from '../../../protocol/schemas/data/backup-target.ts';
import type { Backup } from '../../../protocol/schemas/data/offsite-backup.ts';
import { BackupServers, minioProgram } from '../../framework/backup-servers.ts';
import { PostgresWriter } from '../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

if (minioProgram === undefined) it.todo('off-site backups on real hosts: they need minio, or micromamba to install it');

const COMPOSE = `
services:
  db:
    image: test/postgres:1
    volumes: [pg:/var/lib/postgresql/data]
  files:
    image: test/postgres:1
    entrypoint: [sh, -c, 'echo "{}" >/data/config.json; exec sleep 1d']
    user: root
    volumes: [data:/data]
volumes: { pg: {}, data: {} }
`;

describe.runIf(minioProgram)('off-site backups', { timeout: 900_000 }, () => {
  let cluster: RealCluster;
  let servers: BackupServers;
  let s3: Repository;
  let writer: PostgresWriter;
  const attempt = (script: string) => runInCluster(cluster, 'h1', ['bash', '-ec', `cd ${servers.folder}; ${script}`]);
  async function run(script: string): Promise<string> {
    const { exitCode, out, err } = await attempt(script);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out + err;
  }
  const latest = async (): Promise<Backup> => JSON.parse(await run('shoal backup show --json'));
  const locks = () => readdir(join(servers.folder, 'sftp/locks'));

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'b', hosts: 2, network: false });
    servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    s3 = await servers.s3('shoal');
    for (const [name, text = ''] of Object.entries({
      pass: s3.passphrase,
      secret: s3.secretAccessKey,
      'compose.yaml': COMPOSE,
    }))
      await writeFile(join(servers.folder, name), text);
    await cluster.pushImages('postgres');
    await run(
      'shoal volume create shop/pg --host h2; shoal volume create shop/data --host h1; shoal stack deploy shop',
    );
    writer = await PostgresWriter.start({ hosts: cluster.hosts, app: 'shop/db' }, 100);
  }, 600_000);
  afterAll(async () => {
    await writer?.stop();
    await servers?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

  it('backs up PostgreSQL under inserts to S3, and restic alone gets it back as the guide says', async () => {
    await run(
      `shoal backup target set main --address ${s3.address} --ca-file ca.crt --access-key-id shoal --secret-key-file secret --passphrase-file pass --yes`,
    );
    const startedMs = Date.now();
    await run('shoal backup run');
    const { state, imageBytes, volumes } = await latest();
    expect([state, volumes.length, volumes.some(({ isSeparate }) => isSeparate)]).toEqual(['complete', 2, false]);
    expect(imageBytes).toBeGreaterThan(0);

    const guide = await readFile(join(import.meta.dirname, '../../../docs/guides/offsite-backups.md'), 'utf8');
    const [commands = 'false'] = /^restic snapshots[^`]+/m.exec(guide) ?? [];
    const env = {
      RESTIC_REPOSITORY: s3.address,
      RESTIC_PASSWORD: s3.passphrase,
      AWS_ACCESS_KEY_ID: s3.accessKeyId,
      AWS_SECRET_ACCESS_KEY: s3.secretAccessKey,
    };
    const restic = (script: string) =>
      servers.sh(`restic() { command restic --cacert ca.crt --no-cache "$@"; }\n${script}`, env);
    await restic(`${commands}restic restore --path /volumes/shop/pg latest --target restored`);
    expect(await servers.sh('cat config.json restored/volumes/shop/data/config.json')).toBe('{}\n{}\n');
    await run(
      `shoal deploy shop/copy --image test/postgres:1 -v ${servers.folder}/restored/volumes/shop/pg:/var/lib/postgresql/data`,
    );
    await writer.verify({ hosts: cluster.hosts, app: 'shop/copy' }, startedMs);
  });

  it('finishes a backup over SFTP after an agent is killed, and a partial one after a host dies', async () => {
    const { address } = await servers.sftp('sftp');
    await run(
      `shoal backup target set nas --address ${address} --ssh-key-file key --host-key $(ssh-keygen -lf host.pub | cut -d' ' -f2) --passphrase-file pass --yes`,
    );
    const h2 = cluster.host(2);
    async function startUntilUploading(): Promise<string> {
      const id = (await run('shoal backup run --target nas --detach --quiet')).trim();
      const isUploading = async () =>
        (await h2.docker.listContainers()).some(({ Command }) => Command.includes('/volumes/shop/pg'));
      await waitFor('the upload of h2', async () => (await isUploading()) && (await locks()).length > 0, 120_000);
      return id;
    }
    const writeLargeFile = () =>
      run('shoal exec shop/db -- sh -c "head -c 100000000 /dev/urandom >/var/lib/postgresql/data/large"');
    await writeLargeFile();
    const first = await startUntilUploading();
    // restic does not remove a lock that it is still taking. Only the volume on h2 fills a pack.
    await waitFor('a full pack', async () => (await run('find sftp/data -size +10M')) !== '');
    await h2.kill('agent');
    await h2.start('agent');
    await run(`shoal op watch ${first}`);
    expect([(await latest()).volumes.length, await locks()]).toEqual([2, []]);
    expect((await h2.containers()).filter(({ name }) => name.includes('helper'))).toEqual([]);

    await writeLargeFile();
    const second = await startUntilUploading();
    await cluster.script('off', 'h2');
    expect(await attempt(`shoal op watch ${second}`)).toMatchObject({
      exitCode: 8,
      err: expect.stringContaining('h2 did not respond'),
    });
    expect(await latest()).toMatchObject({
      state: 'partial',
      volumes: [{ name: 'data', addedBytes: expect.toSatisfy((bytes) => bytes < 10_000) }],
    });
    expect(await run('shoal status')).toMatch(/unhealthy +Backup \S+ is partial/);
  });
});
