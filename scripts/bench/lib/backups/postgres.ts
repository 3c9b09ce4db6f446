import { setTimeout as delay } from 'node:timers/promises';
import { itemsOf } from '../../../../test/framework/deploys.ts';
import type { RealCluster } from '../../../../test/framework/real-cluster.ts';
import type { RealHost } from '../../../../test/framework/real-host.ts';
import { waitFor } from '../../../../test/framework/wait.ts';
import { isQuick, recordFigure, round } from '../results.ts';
import { compared, measure, measureBackup, plainRepository } from './measure.ts';

/** One unit of pgbench's scale is about 15 MB, and 100,000 rows. */
export const SCALE = isQuick ? 7 : 330;
const WRITES_PER_S = 50;
const IDLE_MS = 30 * 60_000;
const SESSION = 'cd /tmp; export PATH=$PATH:/usr/lib/postgresql/15/bin PGUSER=$POSTGRES_USER PGDATABASE=$POSTGRES_DB';

/** Runs a shell script in the server's container. */
export const inServer = (host: RealHost, script: string) =>
  host.exec('shoal', 'exec', 'big/db', '--', 'sh', '-c', `${SESSION}; ${script}`);

/** Returns the longest transaction in the time that `work` has measured. That includes how long it has waited for its turn. */
async function underLoad<T extends { startedAtMs: number }>(host: RealHost, work: () => Promise<T>) {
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
  // A line has the client, the transaction's number, its duration in microseconds, the script, and its end in seconds since the epoch.
  const latenciesUs = (await inServer(host, 'cat pgbench_log.*'))
    .split('\n')
    .map((line) => line.split(' ').map(Number))
    .flatMap(([, , latencyUs = 0, , endS = 0]) => (endS * 1_000 >= result.startedAtMs ? latencyUs : []));
  if (latenciesUs.length === 0) throw new Error('pgbench has made no transaction during the backup');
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
  // `docker exec` would pass all data through the engine. `-X fetch` adds the log without which the backup cannot start.
  const { State, Config } = await host.docker.getContainer(server?.Id ?? '').inspect();
  const session = Config.Env.filter((entry) => /^POSTGRES_(USER|DB)=/.test(entry)).join(' ');
  const base = `env ${session} nsenter -t ${State.Pid} -m -n sh -c '${SESSION}; pg_basebackup -D - -Ft -X fetch -c fast'`;
  const backUpPlain = () =>
    underLoad(host, () => measure(host, 'bash', '-o', 'pipefail', '-c', `${base} | ${plain.restic} backup --stdin`));
  // The log of the load is archived first, or only the system that goes first would compete with that.
  const isArchived = async () =>
    (
      await inServer(host, 'psql -Atc "SELECT max(pg_current_wal_lsn() - restart_lsn) < 1e8 FROM pg_replication_slots"')
    ).trim() === 't';
  await waitFor('the archive', () => delay(5_000).then(isArchived), IDLE_MS);
  const first = await underLoad(host, () => measureBackup(host, 'big'));
  const plainFirst = await backUpPlain();
  const second = await underLoad(host, () => measureBackup(host, 'big'));
  const plainSecond = await backUpPlain();
  const unpack = `mkdir ${plain.out}; ${plain.restic} dump latest /stdin | tar -x -C ${plain.out} && sync -f ${plain.out}`;
  const plainRestore = await measure(host, 'sh', '-c', unpack);
  await host.exec('rm', '-r', plain.out);
  const restore = await measure(host, 'shoal', 'restore', 'big', '--no-undo', '--yes', '--confirm', 'big');
  recordFigure('postgresFirst', [first.ms], [plainFirst.ms]);
  recordFigure('postgresSecond', [second.ms], [plainSecond.ms]);
  const longestMs = (...backups: { longestTransactionMs: number }[]) =>
    backups.map((each) => each.longestTransactionMs);
  recordFigure('postgresLatency', longestMs(first, second), longestMs(plainFirst, plainSecond));
  recordFigure('postgresRestore', [restore.ms], [plainRestore.ms]);
  return {
    'first backup': compared(first, plainFirst),
    'second backup': compared(second, plainSecond),
    restore: compared(restore, plainRestore),
  };
}
