import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

describe('point-in-time recovery', { tags: 'long' }, () => {
  let cluster: RealCluster;

  async function run(script: string, input?: string): Promise<string> {
    const { exitCode, out, err } = await runInCluster(cluster, 'h1', ['bash', '-ec', script], input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out.trim();
  }
  const psql = (sql: string, stack = 'shop') => run(`shoal db shell ${stack}/db -- -qAt -v ON_ERROR_STOP=1`, sql);
  const ranges = async (): Promise<RecoveryRange[]> =>
    JSON.parse(await run('shoal db show shop/db --json')).recovery.ranges;
  const isArchiving = () =>
    waitFor('a range up to now', async () => (await ranges()).some(({ toAt }) => !toAt), 120_000);
  /** Returns a time just after the commit. */
  const commit = (sql: string) =>
    psql(`${sql}; SELECT to_char((now() + '1 ms') AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');`);

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'pitr', hosts: 2 });
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await run('shoal image upstream set docker.io --url http://registry.test:5000');
    await run('shoal db create shop/db --engine postgres --version 15');
  });
  afterAll(() => cluster?.down());

  it('gets a dropped table back, across a restart and a restore', async () => {
    await isArchiving();
    const first = await commit('CREATE TABLE t AS SELECT generate_series(1, 300000) n');
    await run('shoal restart shop/db');
    await isArchiving();
    const second = await commit('INSERT INTO t VALUES (0)');
    await psql('DROP TABLE t');
    expect(await ranges()).toHaveLength(1);

    await run(`shoal restore shop --only db --at ${first} --yes`);
    expect(await psql('SELECT count(*) FROM t')).toBe('300000');
    await run(`shoal restore shop --only db --at ${second} --as old`);
    expect(await psql('SELECT count(*) FROM t; SELECT count(*) FROM pg_replication_slots', 'old')).toBe('300001\n0');
  });

  it('restores a time after the last commit', async () => {
    await isArchiving();
    await psql('CREATE TABLE last AS SELECT 7');
    await run('shoal restore shop --only db --at latest --as new');
    expect(await psql('TABLE last', 'new')).toBe('7');
  });
});
