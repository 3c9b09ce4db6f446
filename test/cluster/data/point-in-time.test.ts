import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RecoveryRange } from '../../../protocol/schemas/data/database.ts';
import { BackupServers } from '../../framework/backup-servers.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { BackupSite } from './backup-site.ts';

describe('point-in-time recovery', { tags: 'long', timeout: 600_000 }, () => {
  let cluster: RealCluster;
  let servers: BackupServers;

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
    cluster = await RealCluster.up({ purpose: 'pitr', hosts: 3 });
    servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await run('shoal image upstream set docker.io --url http://registry.test:5000');
    await run(
      'shoal host set h2 --label data=yes; shoal db create shop/db --engine postgres --version 15 --constraint data==yes',
    );
  });
  afterAll(async () => {
    await servers?.[Symbol.asyncDispose]();
    await cluster?.down();
  });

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

  it('backs up a database without a pause, and restores it without the log archive', async () => {
    await psql('CREATE TABLE online AS SELECT 1');
    expect(await run('shoal backup create shop 2>&1')).not.toMatch(/paused|cannot be backed up online/);
    await psql('INSERT INTO online VALUES (2)');
    await run('shoal restore shop --only db --yes');
    expect(await psql('TABLE online')).toBe('1');
  });

  it('restores the last commit after the loss of its host', async () => {
    await isArchiving();
    await run('shoal stack rm old --volumes --yes; shoal host set h1 --label data=yes');
    // The archive may lack the last 5 s.
    await psql('CREATE TABLE last AS SELECT 7; SELECT pg_sleep(4);');
    await cluster.script('off', 'h2');
    await waitFor(
      'the loss is known',
      async () => (await run('shoal volume show shop/db-data-1')).includes('shoal restore'),
      120_000,
    );
    await run('shoal restore shop --only shop/db-data-1 --yes');
    expect(await psql('TABLE last')).toBe('7');
  });

  it('replays the off-site log in a restored mesh', async () => {
    const [site, h3] = [new BackupSite(cluster, servers), cluster.host(3)];
    await run('shoal host rm h2 --force --yes');
    await site.addSftpTarget('nas');
    await isArchiving();
    await run('shoal backup schedule --cron @yearly --to nas --yes; shoal backup create');
    // The target may lack the last 90 s.
    await psql('INSERT INTO last VALUES (8); SELECT pg_sleep(75);');
    await Promise.all([cluster.host(1).stop('agent'), h3.stop('agent')]);
    await rm(cluster.dataDirOf(h3), { recursive: true });
    const restore = `shoal agent restore ${(await servers.sftp('nas')).address} --ssh-key-file key --passphrase-file pass`;
    await site.run(
      `SHOAL_DOCKER_SOCKET=$(echo $DOCKER_HOST | cut -c8-) ${restore} --name h3 --advertise ${h3.ip}`,
      'h3',
    );
    await h3.start('agent');
    await waitFor('the agent', () => site.run('shoal host set h3 --label data=yes; echo done', 'h3'));
    const rows = await waitFor(
      'the server',
      () => site.run("shoal db shell shop/db -- -Atc 'TABLE last' </dev/null", 'h3'),
      120_000,
    );
    expect(rows).toBe('7\n8');
    expect(await site.run('shoal agent restore show', 'h3')).toContain('shop/db gets all commits up to');
  });
});
