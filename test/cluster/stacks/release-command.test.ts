/** @module-tag long */
import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

/** Migrates a real PostgreSQL from a built image. The migrations and the replicas log their starts to one table. */

const POSTGRES = '127.0.0.1:5000/test/postgres:1';
const COMPOSE = `
x-app: &app
  build: .
  init: true
  environment: { PGHOST: db }
  labels: { tier: app }
services:
  db:
    image: ${POSTGRES}
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, start_period: 2m }
  web:
    <<: *app
    depends_on: [db]
    volumes: [assets:/mnt]
    user: root
    secrets: [key]
    x-shoal:
      releaseCommand: cat /run/secrets/key >>/mnt/keys && psql -U postgres -1 -v ON_ERROR_STOP=1 -f /migrate.sql
  worker: *app
volumes: { assets: {} }
secrets: { key: { file: key } }
`;

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'm', hosts: 1 });
  await cluster.pushImages('postgres');
}, 600_000);
afterAll(() => cluster?.down());

const shoal = (...args: string[]) => cluster.host(1).exec('shoal', ...args);
const sql = async (query: string) => (await shoal('exec', 'shop/db/0', 'psql', '-Atc', query)).trim();
const starts = (version: number) => sql(`SELECT string_agg(what, ' ' ORDER BY id) FROM log WHERE version = ${version}`);

async function up(version: number, migration: string, ...flags: string[]) {
  const directory = join(cluster.diskOf(cluster.host(1)), 'shop');
  const serve = `psql -U postgres -c "INSERT INTO log VALUES (${version}, 'replica')" && exec sleep 9999`;
  const files = {
    'compose.yaml': COMPOSE,
    key: 'k',
    'migrate.sql': `${migration}; INSERT INTO log VALUES (${version}, 'release');`,
    Dockerfile: `FROM ${POSTGRES}\nCOPY migrate.sql /\nENTRYPOINT ${serve}\n`,
  };
  await mkdir(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(directory, name), text);
    // A new modification time would count as a change of the build context.
    await utimes(join(directory, name), version, version);
  }
  const { exitCode, out, err } = await runInCluster(cluster, 'h1', [
    'env',
    `--chdir=${directory}`,
    'shoal',
    'up',
    ...flags,
  ]);
  return { exitCode, output: out + err };
}

it('runs before the first replicas, and not in a deploy that changes nothing', async () => {
  for (const _ of ['first', 'again'])
    expect(await up(1, 'CREATE TABLE log (version int, what text, id serial)')).toMatchObject({ exitCode: 0 });
  await expect.poll(() => starts(1), { timeout: 60_000 }).toBe('release replica replica');
  expect(await shoal('job', 'logs', 'shop/web')).toContain('CREATE TABLE');
});

it('shows the error of a migration, and keeps the old replicas', async () => {
  const before = await shoal('ps', 'shop/web', '-q');
  expect(await up(2, 'DROP TABLE nothing')).toEqual({
    exitCode: 1,
    output: expect.stringContaining('"nothing" does not exist'),
  });
  expect([await starts(2), await shoal('ps', 'shop/web', '-q')]).toEqual(['', before]);
});

it('runs once across a restart of the agent, and not for a rollback', async () => {
  const waiting =
    'DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM log WHERE version = 0) LOOP PERFORM pg_sleep(0.2); END LOOP; END $$';
  const [id = ''] = /op_\w+/.exec((await up(3, waiting, '--detach')).output) ?? [];
  await waitFor('the migration', async () =>
    (await sql('SELECT wait_event FROM pg_stat_activity')).includes('PgSleep'),
  );
  await cluster.host(1).stop('agent', 'KILL');
  await cluster.host(1).start('agent');
  await waitFor('the agent', () => sql('SELECT 1'));
  await sql('INSERT INTO log VALUES (0)');
  await shoal('op', 'watch', id);
  await expect.poll(() => starts(3), { timeout: 60_000 }).toBe('release replica replica');
  await shoal('stack', 'rollback', 'shop');
  expect((await shoal('exec', 'shop/web/0', 'cat', '/mnt/keys')).trim()).toBe('kkk');
});

it('is skipped by an upgrade only on request', async () => {
  const upgrade = ['upgrade', '--selector', 'tier=app', '--image', POSTGRES, '--user', 'postgres'];
  await expect(shoal(...upgrade)).rejects.toThrow(/2 failed.*needs the release command/s);
  expect(await shoal(...upgrade, '--skip-release-command')).toContain('shop/web: succeeded');
  expect(await shoal('rollback', '-l', 'tier=app')).toContain('shop/web: succeeded');
});
