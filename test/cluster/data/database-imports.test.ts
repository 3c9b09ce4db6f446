import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';

describe('shoal db import', { tags: 'long' }, () => {
  let cluster: RealCluster;
  /** Runs a script on h1. The databases run on h2, so every dump crosses the network. */
  const attempt = (script: string) =>
    runInCluster(cluster, 'h1', ['bash', '-o', 'pipefail', '-ec', `cd ${cluster.diskOf(cluster.host(1))}; ${script}`]);
  async function run(script: string): Promise<string> {
    const { exitCode, out, err } = await attempt(script);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out.trim();
  }
  const asApp = (sql: string) => run(`shoal exec shop/web -- sh -c 'psql -At "$DATABASE_URL" -c "${sql}"'`);

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'q', hosts: 2 });
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await run(`shoal image upstream set docker.io --url http://registry.test:5000; shoal host set h2 --label data=yes
      shoal db create shop/db --engine postgres --version 15 --constraint data==yes
      shoal db link shop/db shop
      shoal deploy shop/web --image postgres:15 --constraint data==yes -- sleep 100000
      shoal db shell shop/db -- -c 'CREATE ROLE olduser' -c 'CREATE DATABASE old_shop' -c 'CREATE TABLE posts ()'
      shoal db shell shop/db -- -d old_shop -c 'CREATE TABLE t AS SELECT generate_series(1, 1000000); ALTER TABLE t OWNER TO olduser'
      shoal exec shop/db -- sh -c 'pg_dump -U app --create --clean old_shop | zstd' >named.sql.zst
      shoal exec shop/db -- pg_dump -U app -Fc old_shop >custom
      shoal exec shop/db -- sh -c 'cd /tmp; pg_dump -U app -Fd -f directory old_shop; tar -c directory' | tar -x
      shoal db dump shop/db -o all.gz`);
  });

  afterAll(() => cluster?.down());

  it.each(['named.sql.zst', 'custom', 'directory'])('loads %s where the link points', async (file) => {
    await asApp('DROP TABLE IF EXISTS t');
    expect(await run(`shoal db import shop/db ${file} --yes 2>&1`)).toMatch(/old_shop.*olduser/s);
    expect(await asApp('SELECT current_database(), count(*) FROM t')).toBe('app|1000000');
  });

  it('loses nothing if the unpacking ends while the server is busy', async () => {
    await run(`{ echo 'CREATE TABLE t (v text);'
      for n in {1..30}; do printf "SELECT pg_sleep(2.5); INSERT INTO t VALUES ('%0120000d');\\n" $n; done
      } | gzip | gzip | shoal db import shop/db - --yes`);
    expect(await asApp('SELECT count(*) FROM t')).toBe('30');
  });

  it('needs a choice among several databases, and moves the linked app to it', async () => {
    const refused = await attempt('shoal db import shop/db all.gz --yes');
    expect([refused.exitCode, refused.err]).toEqual([2, expect.stringMatching(/app, old_shop.*--database-name/s)]);
    await run('shoal db import shop/db all.gz --database-name old_shop --yes');
    expect(await asApp('SELECT current_database(), count(*) FROM t')).toBe('old_shop|1000000');
    expect(await run("shoal db shell shop/db -- -Atc 'SELECT current_database()'")).toBe('old_shop');
  });

  it('loads a named MariaDB database whose view has an unknown definer', async () => {
    await cluster.script('registry', 'push', 'mariadb:10.11');
    await run(`shoal db create blog/db --engine mariadb --version 10.11 --constraint data==yes
      shoal db shell blog/db -- -e 'CREATE DATABASE wp; CREATE USER old; GRANT ALL ON wp.* TO old; CREATE DEFINER=old VIEW wp.v AS SELECT 7'
      shoal exec blog/db -- sh -c 'MYSQL_PWD=$MARIADB_PASSWORD mariadb-dump -u root --all-databases' >wp.sql
      shoal db import blog/db wp.sql --yes`);
    const read = `shoal exec blog/db -- sh -c 'MYSQL_PWD=$MARIADB_PASSWORD mariadb -h db -u app app -BNe "SELECT * FROM v"'`;
    expect(await run(read)).toBe('7');
  });
});
