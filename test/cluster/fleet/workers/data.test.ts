/** @module-tag long */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import { BackupServers, minioProgram } from '../../../framework/backup-servers.ts';
import { PostgresWriter } from '../../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../../framework/real-cluster.ts';
import { waitFor } from '../../../framework/wait.ts';

let cluster: RealCluster;
let writer: PostgresWriter;
const target = () => ({ hosts: cluster.hosts, app: 'shop/db' });

async function run(script: string, host = 'h1'): Promise<string> {
  const { exitCode, out, err } = await runInCluster(cluster, host, ['bash', '-ec', script]);
  expect(exitCode, `${script}\n${out}${err}`).toBe(0);
  return out;
}
const volume = async (): Promise<Volume> => JSON.parse(await run('shoal volume show shop/pg --json'));

beforeAll(async () => {
  cluster = await RealCluster.up({
    purpose: 'd',
    hosts: 3,
    workers: ['h2', 'h3'],
    nat: { h3: 'random' },
    network: false,
  });
  await cluster.pushImages('postgres');
  await run('shoal volume create shop/pg --host h2');
  await run('shoal deploy shop/db --image test/postgres:1 -v pg:/var/lib/postgresql/data --allow-workers');
  writer = await PostgresWriter.start(target(), 200);
}, 600_000);
afterAll(async () => {
  await writer?.stop();
  await cluster?.down();
});

it.each(['h3', 'h1', 'h3'])('moves PostgreSQL under inserts to %s', { timeout: 300_000 }, async (host) => {
  await run(`shoal volume move shop/pg --to ${host}`);
  expect((await volume()).hostName).toBe(host);
  await writer.verify(target(), Date.now());
});

it('keeps a standby of the worker behind NAT, and a backup', { timeout: 300_000 }, async () => {
  await run('shoal backup create shop; shoal volume set shop/pg --standby 1h');
  await waitFor('the standby', async () => (await volume()).standby?.state === 'current', 120_000);
  await run('shoal volume set shop/pg --no-standby');
});

it.runIf(minioProgram)('backs up and restores through the member', { timeout: 300_000 }, async () => {
  await using servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
  const { address, passphrase, secretAccessKey = '' } = await servers.s3('shoal');
  await writeFile(join(servers.folder, 'pass'), passphrase);
  await writeFile(join(servers.folder, 'secret'), secretAccessKey);
  const keys = '--ca-file ca.crt --access-key-id shoal --secret-key-file secret --passphrase-file pass';
  await run(`cd ${servers.folder}; shoal backup target set main --address ${address} ${keys} --yes`);
  const startedMs = Date.now();
  await run('shoal backup create --to main');
  await writer.stop();
  await run('shoal restore shop --only pg --from main --yes');
  expect((await volume()).hostName).toBe('h3');
  await writer.verify(target(), startedMs);
});
