import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { BackupServers, minioProgram } from '../../../../test/framework/backup-servers.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import { RealHost } from '../../../../test/framework/real-host.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { recordFigure, round } from '../results.ts';
import { measure } from './measure.ts';
import { inServer, SCALE } from './postgres.ts';

const RESTORE_MS = 60 * 60_000;

/** Backs up the mesh with its database to a bucket, cuts the power of every host, and restores it on a new one. */
export async function measureFreshHost(cluster: RealCluster) {
  if (minioProgram === undefined) {
    console.error('left out the restore from a bucket: it needs minio');
    return {};
  }
  const old = cluster.host(1);
  await cluster.script('up', '3', '--no-agent');
  const fresh = await RealHost.of('h3', (args) => cluster.script(...args));
  await using servers = await BackupServers.start(await cluster.script('pid', 'h3'), fresh.ip);
  const { address, passphrase, accessKeyId = '', secretAccessKey = '' } = await servers.s3('shoal');
  const file = (name: string) => join(servers.folder, name);
  await writeFile(file('pass'), passphrase);
  await writeFile(file('secret'), secretAccessKey);
  const keys = ['--access-key-id', accessKeyId, '--secret-key-file', file('secret')];
  const access = [...keys, '--ca-file', file('ca.crt'), '--passphrase-file', file('pass')];
  await old.exec('shoal', 'volume', 'set', 'files/data', '--no-backup').catch(() => undefined);
  await old.exec('shoal', 'backup', 'target', 'set', 'main', '--address', address, ...access, '--yes');
  const backup = await measure(old, 'shoal', 'backup', 'create', '--to', 'main');
  for (const { name } of cluster.hosts) await cluster.script('off', name);

  const startMs = performance.now();
  const identity = ['--data-dir', cluster.dataDirOf(fresh), '--name', fresh.name, '--advertise', fresh.ip];
  await fresh.exec('shoal', 'agent', 'restore', 'from', address, ...identity, ...access);
  await writeFile(join(cluster.diskOf(fresh), 'member'), '');
  for (const unit of ['wireguard', 'network', 'ingress', 'agent'] as const) await fresh.start(unit);
  // Each query starts the CLI, so they begin only when there is a server, and are a second apart.
  const isServing = async () => {
    await delay(1_000);
    const containers = await fresh.docker.listContainers({ filters: { label: ['shoal.app=db'] } });
    return containers.length > 0 && (await inServer(fresh, 'psql -Atc "SELECT 1"'));
  };
  await waitFor('the database', isServing, RESTORE_MS);
  const ms = round(performance.now() - startMs);
  recordFigure('freshHost', [ms]);
  const rows = await inServer(fresh, 'psql -Atc "SELECT count(*) FROM pgbench_accounts"');
  if (Number(rows) !== SCALE * 100_000) throw new Error(`the restored database has ${rows} rows`);
  return {
    'backup to the bucket': backup,
    'restore, until the server responds': { ms },
  };
}
