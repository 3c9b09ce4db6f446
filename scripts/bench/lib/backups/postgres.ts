import { itemsOf } from '../../../../test/framework/deploys.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { isQuick, round } from '../results.ts';
import { compared, measure, measureBackup, plainRepository } from './measure.ts';

/** One unit of pgbench's scale is about 15 MB, and 100,000 rows. */
export const SCALE = isQuick ? 7 : 330;
const WRITES_PER_S = 50;
const IDLE_MS = 30 * 60_000;
const SESSION = 'cd /tmp; export PATH=$PATH:/usr/lib/postgresql/15/bin PGUSER=$POSTGRES_USER PGDATABASE=$POSTGRES_DB';

/** Runs a shell script in the server's container. */
export const inServer = (host: RealHost, script: string) =>
  host.exec('shoal', 'exec', 'big/db', '--', 'sh', '-c', `${SESSION}; ${script}`);

/** Returns the longest transaction while `work` runs. That includes how long it has waited for its turn. */
async function underLoad<T>(host: RealHost, work: () => Promise<T>) {
  await inServer(
    host,
    `rm -f pgbench_log.*; setsid pgbench -n -c 4 -R ${WRITES_PER_S} -T 86400 -l >/dev/null 2>&1 & echo $! >pid`,
  );
  const result = await work();
  // pgbench ends as if its time were up, and writes its log.
  await inServer(
    host,
    'kill -ALRM $(cat pid); while grep -qs "^State:.[RSD]" /proc/$(cat pid)/status; do sleep 0.1; done',
  );
  const latenciesUs = (await inServer(host, 'cat pgbench_log.*'))
    .split('\n')
    .map((line) => Number(line.split(' ')[2] ?? 0));
  return { ...result, longestTransactionMs: round(latenciesUs.reduce((a, b) => Math.max(a, b)) / 1_000) };
}

/** Backs up PostgreSQL twice under load, and restores it. The reference is `pg_basebackup` into plain restic, and `restic dump` into tar. */
export async function measurePostgres(cluster: RealCluster) {
  const host = cluster.host(1);
  await cluster.script('registry');
  await cluster.script('registry', 'push', 'postgres:15');
  await host.exec('shoal', 'image', 'upstream', 'set', 'docker.io', '--url', 'http://registry.test:5000');
  await host.exec('shoal', 'host', 'cordon', 'h2');
  await host.exec(
    'shoal',
    'db',
    'create',
    'big/db',
    '--engine',
    'postgres',
    '--image',
    'postgres:15',
    '--memory',
    '1g',
  );
  await host.exec('shoal', 'host', 'uncordon', 'h2');
  await inServer(host, `pgbench -i -q -I dtGp -s ${SCALE} && psql -c CHECKPOINT`);
  const isIdle = async () =>
    (await itemsOf<{ state: string }>(host, '/v1/operations')).every(({ state }) => state !== 'running');
  await waitFor('the automatic backups', isIdle, IDLE_MS);
  const [server] = (await host.docker.listContainers()).filter(({ Names }) =>
    Names.some((name) => name.includes('big')),
  );
  await using plain = await plainRepository(host);
  const base = `docker exec ${server?.Id} sh -c '${SESSION}; pg_basebackup -D - -Ft -X none -c fast'`;
  // As for a user who has just loaded data, the log of that load is still being archived.
  const first = await underLoad(host, () => measureBackup(host, 'big'));
  const plainBackup = await underLoad(host, () =>
    measure(host, 'bash', '-o', 'pipefail', '-c', `${base} | ${plain.restic} backup --stdin`),
  );
  const second = await underLoad(host, () => measureBackup(host, 'big'));
  const unpack = `mkdir ${plain.out}; ${plain.restic} dump latest /stdin | tar -x -C ${plain.out} && sync -f ${plain.out}`;
  const plainRestore = await measure(host, 'sh', '-c', unpack);
  await host.exec('rm', '-r', plain.out);
  const restore = await measure(host, 'shoal', 'restore', 'big', '--no-undo', '--yes', '--confirm', 'big');
  return {
    'pg_basebackup into restic': plainBackup,
    'first backup': first,
    'second backup': compared(second, plainBackup),
    restore: compared(restore, plainRestore),
  };
}
