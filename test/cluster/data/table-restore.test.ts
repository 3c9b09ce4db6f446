import { expect, it, onTestFinished } from 'vitest';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

it('brings back a dropped table, and keeps the orders that came after', {
  tags: 'long',
  timeout: 900_000,
}, async () => {
  const cluster = await RealCluster.up({ purpose: 't', hosts: 2 });
  onTestFinished(() => cluster.down());
  async function run(script: string, expected = 0, input?: string): Promise<string> {
    const { exitCode, out, err } = await runInCluster(cluster, 'h1', ['bash', '-ec', script], input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(expected);
    return `${out}${err}`.trim();
  }
  const psql = (sql: string, stack = 'shop') => run(`shoal db shell ${stack}/db -- -qAt -v ON_ERROR_STOP=1`, 0, sql);
  const count = (from: string, stack?: string) => psql(`SELECT count(*) FROM ${from}`, stack);
  const fill = 'INSERT INTO products (name) SELECT md5(n::text) FROM generate_series(1, 20000) n;';
  await cluster.script('registry');
  await cluster.script('registry', 'push', 'postgres:15');
  await run(`shoal image upstream set docker.io --url http://registry.test:5000
    shoal db create shop/db --engine postgres --image postgres:15
    shoal deploy shop/web --image postgres:15 -- sleep 100000`);
  await psql(
    `CREATE TABLE products (id serial PRIMARY KEY, name text); CREATE TABLE orders (product int REFERENCES products); ${fill}`,
  );
  await run('shoal backup create shop');
  const { backup } = JSON.parse(await run('shoal restore shop --table products --dry-run --json 2>/dev/null'));
  const started = await psql('SELECT pg_postmaster_start_time()');
  await psql(fill);
  const at = await psql("SELECT now() + '1 ms'");
  await psql('DROP TABLE products CASCADE; INSERT INTO orders VALUES (1), (2)');

  const restore = `shoal restore shop --at '${at}'`;
  await waitFor('the archive to have that time', () => run(`${restore} --table products --dry-run`), 120_000);
  const result = await run(`${restore} --table products`);
  expect(result).toMatch(/40,?000 rows restored/);
  expect(result).toContain('orders_product_fkey');
  expect([await count('products'), await count('orders')]).toEqual(['40000', '2']);
  await psql('INSERT INTO products DEFAULT VALUES');

  const replace = `shoal restore shop --only db --backup ${backup} --table products`;
  expect(await run(replace, 2)).toContain('all its rows are replaced');
  const [kept = ''] = /shoal_replaced\.\w+/.exec(await run(`${replace} --confirm shop`)) ?? [];
  expect([await count('products'), await count(kept)]).toEqual(['20000', '40001']);
  expect(await psql('SELECT pg_postmaster_start_time()')).toBe(started);
  expect(await run('shoal stack ls')).not.toContain('-table-');

  expect(await run(`${restore} --only db --as old`)).toContain('shoal db shell old/db');
  expect([await count('products', 'old'), await count('orders', 'old')]).toEqual(['40000', '0']);
  expect(await run('shoal app ls')).not.toMatch(/old\W+web/);
});
