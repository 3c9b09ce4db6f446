import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import { isPrimary } from '../../../protocol/workloads/held-roles.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';

const IMAGE = 'postgres:15-bookworm';
const PATIENT = { timeout: 300_000, interval: 2_000 };
const ORDERS = "SELECT string_agg(id::text, ',' ORDER BY id) FROM orders";
const NOW = `SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;
const STANDBYS =
  "SELECT string_agg(sync_state, ',' ORDER BY sync_state) FROM pg_stat_replication WHERE usename = 'shoal_ha'";

describe('the data of a highly available PostgreSQL database', { tags: 'long', timeout: 1_800_000 }, () => {
  let cluster: RealCluster;
  /** A host that has power. */
  let via = 'h1';

  async function run(script: string, input?: string) {
    const { exitCode, out, err } = await runInCluster(cluster, via, ['bash', '-ec', script], input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return { out: out.trim(), all: out + err };
  }
  const sql = async (stack: string, query: string, variable = 'DATABASE_URL') =>
    (await run(`shoal exec -i ${stack}/web -- sh -c 'psql -qAt -v ON_ERROR_STOP=1 "$${variable}"'`, query)).out;
  const serversOf = async (stack: string): Promise<Container[]> =>
    JSON.parse((await run(`shoal ps ${stack}/db --json`)).out);
  const primaryHostOf = async (stack: string) =>
    (await serversOf(stack)).find((each) => isPrimary(each) && each.hostStatus === 'alive')?.hostName ??
    expect.fail('there is no primary');

  async function expectReplicated(stack: string, orders: string): Promise<void> {
    await expect.poll(() => sql(stack, STANDBYS), PATIENT).toBe('sync,sync');
    expect(await sql(stack, ORDERS)).toBe(orders);
    await expect.poll(() => sql(stack, ORDERS, 'DATABASE_READ_URL'), PATIENT).toBe(orders);
  }

  async function expectFork(flags: string, name: string, orders: string): Promise<void> {
    await run(`shoal restore shop ${flags} --as ${name} --yes`);
    expect(await serversOf(name)).toHaveLength(1);
    expect(await sql(name, ORDERS, 'DATABASE_READ_URL')).toBe(orders);
    // A copy that still waited for a standby, or was one, would not commit.
    await sql(name, 'INSERT INTO orders VALUES (99)');
    await run(`shoal stack rm ${name} --yes`);
  }

  async function failOver(stack: string): Promise<void> {
    const old = await primaryHostOf(stack);
    via = old === 'h1' ? 'h2' : 'h1';
    await cluster.script('off', old);
    await expect.poll(() => primaryHostOf(stack), PATIENT).not.toBe(old);
    await cluster.script('on', old);
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'hd', hosts: 4 });
    await cluster.script('registry');
    await cluster.script('registry', 'push', `${IMAGE}=postgres-apt`);
    await run(`shoal image upstream set docker.io --url http://registry.test:5000
      shoal db create shop/db --engine postgres --image ${IMAGE} --ha
      shoal db link shop/db shop
      shoal db link shop/db shop --for-reads
      shoal deploy shop/web --image ${IMAGE} --tmpfs /var/lib/postgresql/data --stop-grace 1s -- sleep infinity`);
    await sql('shop', 'CREATE TABLE orders (id int); INSERT INTO orders VALUES (1)');
  }, 900_000);

  afterAll(() => cluster?.down());

  it('returns to a time after a failover, in a fork and in place, and undoes that', async () => {
    expect((await run('shoal backup create shop')).all).not.toContain('etcd');
    await failOver('shop');
    await expectReplicated('shop', '1');
    await sql('shop', 'INSERT INTO orders VALUES (2)');
    const at = await sql('shop', NOW);
    await sql('shop', 'INSERT INTO orders VALUES (3)');
    await expectFork(`--at ${at}`, 'earlier', '1,2');
    await expectFork('--at now', 'current', '1,2,3');

    const { all } = await run(`shoal restore shop --only db --at ${at} --yes`);
    await expectReplicated('shop', '1,2');
    await failOver('shop');
    await expectReplicated('shop', '1,2');
    const [undo] = /shoal restore shop --backup [\w-]+/.exec(all) ?? expect.fail(all);
    await run(`${undo} --yes`);
    await expectReplicated('shop', '1,2,3');
  });

  it('takes a setting, and rolls back one that is unknown or can lose commits', async () => {
    const upgrade = 'shoal upgrade shop/db -- postgres -c';
    await run(`${upgrade} work_mem=9MB`);
    const logsOfFailed = async (setting: string) =>
      (await run(`! ${upgrade} ${setting} && shoal logs shop/db --previous`)).all;
    expect(await logsOfFailed('work_memory=9MB')).toContain('unrecognized configuration parameter');
    expect(await logsOfFailed('synchronous_commit=false')).toContain('a failover can lose commits');
    await expectReplicated('shop', await sql('shop', ORDERS));
    expect(await sql('shop', 'SHOW work_mem')).toBe('9MB');
  });

  it('imports its own dump', async () => {
    const [dump, orders] = [
      `${cluster.diskOf(cluster.host(Number(via.slice(1))))}/db.sql.gz`,
      await sql('shop', ORDERS),
    ];
    await run(`shoal db dump shop/db -o ${dump}`);
    await sql('shop', 'DELETE FROM orders');
    await run(`shoal db import shop/db ${dump} --yes`);
    await expectReplicated('shop', orders);
  });

  it("survives a rename, and a drain of its primary's host", async () => {
    const orders = await sql('shop', ORDERS);
    await run('shoal stack rename shop store --yes');
    await expectReplicated('store', orders);
    const host = await primaryHostOf('store');
    await run(`shoal host drain ${host} --move-volumes --wait`);
    await expectReplicated('store', orders);
    expect((await serversOf('store')).map(({ hostName }) => hostName)).not.toContain(host);
  });
});
