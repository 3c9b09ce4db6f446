import { realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { tableCommandOf } from '../../../agent/data/backups/restore/table/scripts.ts';
import { lsnTextOf, segmentFileOf } from '../../../agent/data/backups/wal/core/positions.ts';
import { dropSlotCommand, replayCommand } from '../../../agent/data/backups/wal/scripts.ts';
import { probeCommandOf } from '../../../agent/data/databases/adopt/scripts.ts';
import { parseStats, statsCommandOf } from '../../../agent/data/databases/core/stats.ts';
import { FIND_OBSTACLES, LEAVE_CLUSTER } from '../../../agent/data/databases/ha/scripts.ts';
import { passwordCommandOf } from '../../../agent/data/databases/passwords/scripts.ts';
import { hasProgram, LocalServer } from './local-server.ts';

// Runs each program of PostgreSQL once. postgres-import.test.ts and table-scripts.test.ts have the many cases.

if (!hasProgram('initdb')) it.todo('runs the programs of PostgreSQL: they need initdb');

describe.runIf(hasProgram('initdb'))('the programs of PostgreSQL', () => {
  let server: LocalServer;
  const query = (sql: string, database = 'postgres') =>
    server.runCommand(['psql', '-qAtX', '-v', 'ON_ERROR_STOP=1', database], sql);
  const reset = () => void query('DROP DATABASE IF EXISTS app; DROP DATABASE IF EXISTS shop');
  const createShop = () => query('CREATE DATABASE shop;\n\\connect shop\nCREATE TABLE orders AS SELECT 7 AS id');

  beforeAll(async () => {
    const login = { PGUSER: 'app', POSTGRES_USER: 'app' };
    server = new LocalServer('postgres', (folder) => ({ ...login, PGHOST: folder, PGDATA: `${folder}/data` }));
    await server.start(`initdb -N -U app --wal-segsize=1; exec postgres -F -h '' -k "$PWD"`, 'pg_isready');
  });
  afterAll(() => server.stop());

  it('imports a directory in a tar file under the linked name, and copies the server', async () => {
    createShop();
    const dump = server.run('pg_dump -Fd -f directory shop; tar -c directory');
    reset();
    expect(await server.import(dump)).toMatchObject({ target: 'app' });
    await server.copy('app', reset);
    expect(query('TABLE orders', 'app')).toBe('7');
  });

  it('puts back the rows of a table', () => {
    const run = (task: 'probe' | 'dump' | 'load', input = '') =>
      server.runCommand(tableCommandOf(task, { user: 'app', databaseName: 'postgres' }, 'public.users', 'old'), input);
    query('CREATE TABLE users (id serial); INSERT INTO users DEFAULT VALUES; CREATE VIEW ids AS TABLE users');
    expect(run('probe')).toBe('"table"');
    const dump = run('dump');
    query('DROP VIEW ids; DELETE FROM users; ALTER TABLE users ADD age int');
    expect(JSON.parse(run('load', dump))).toEqual({ count: 1, lost: ['view public.ids'], added: ['age'] });
  });

  it('reads the statistics', () => {
    const stats = parseStats(server.runCommand(statsCommandOf({ user: 'app' })), '', []);
    expect(stats).toMatchObject({ maxConnections: Number(query('SHOW max_connections')) });
  });

  it('finds a setting that rules out high availability', () => {
    expect(server.runCommand(FIND_OBSTACLES)).toBe('fsync=off');
  });

  it.each([
    ['leaving a cluster', LEAVE_CLUSTER, ''],
    ['setting the password', passwordCommandOf({ engine: 'postgres', user: 'app' }), 'new\0'],
  ])("removes Patroni's login when %s", (_, command, input) => {
    query('CREATE ROLE shoal_ha');
    server.runCommand(command, input);
    expect(query("SELECT rolname FROM pg_roles WHERE rolname = 'shoal_ha'")).toBe('');
  });

  it('finds the login of a server that is adopted', () => {
    server.addProgram('docker-entrypoint.sh', '');
    // The probe ignores PGHOST, and connects to its own host name. This server has only a socket.
    server.addProgram('uname', 'pwd');
    writeFileSync(join(server.folder, 'services'), `[own]\nhost=${server.folder}\n`);
    writeFileSync(join(server.folder, 'password'), 'secret');
    const env = ['PGSERVICEFILE=services', 'PGSERVICE=own', 'POSTGRES_PASSWORD_FILE=password', 'POSTGRES_DB=postgres'];
    const fields = server.runCommand(['env', ...env, ...probeCommandOf('postgres')]).split('\0');
    expect(fields).toEqual([
      query('SHOW server_version'),
      `${server.folder}/data`,
      'app',
      'postgres',
      'secret',
      '',
      '',
    ]);
  });

  it('keeps the log in a slot of limited size, until the slot is dropped', async () => {
    const slots = () => query('SELECT slot_name, restart_lsn FROM pg_replication_slots');
    using session = server.openLog();
    session.keepFrom(0);
    await session.flushed();
    query('CREATE TABLE later ()');
    const { lsn } = await session.flushed();
    session.keepFrom(lsn);
    session.keepFrom(0);
    await expect.poll(async () => ((await session.facts()).keepBytes / 2 ** 20) % 16).toBe(1);
    server.runCommand([...dropSlotCommand, 'standby']);
    expect(slots()).toBe(`shoal_archive|${query(`SELECT '${lsnTextOf(lsn)}'::pg_lsn`)}`);
    server.runCommand([...dropSlotCommand, '']);
    expect(slots()).toBe('');
  });

  it('replays the log on a copy, up to a time', async () => {
    query('CREATE TABLE events (name text); SELECT pg_switch_wal(); CHECKPOINT');
    server.run('mkdir -m 777 copy; cp -a data copy/');
    query("INSERT INTO events VALUES ('before')");
    const time = query('SELECT now()');
    query("INSERT INTO events VALUES ('after')");
    using session = server.openLog();
    const end = await session.flushed();
    const file = segmentFileOf(end, 2 ** 20);
    const log = await session.read(file, 0, end.lsn % 2 ** 20);
    const input = [
      Buffer.from(`${time} app\n${file} 0 ${log.length}\n`),
      log,
      Buffer.from(`end ${lsnTextOf(end.lsn)}\n`),
    ];

    server.addProgram('gosu', 'shift; exec setpriv --reuid 65534 --regid 65534 --clear-groups "$@"');
    const bin = dirname(realpathSync(server.runCommand(['sh', '-c', 'command -v initdb'])));
    // The replay has a container to itself, and uses fixed names in /tmp.
    const inContainer = `cp -r bin copy/; mount --bind copy /tmp; cd /; PGDATA=/none PATH=/tmp/bin:${bin}:$PATH exec "$@"`;
    server.runCommand(
      ['unshare', '--mount', 'sh', '-ec', inContainer, 'sh', ...replayCommand, '/tmp'],
      Buffer.concat(input),
    );
    const rows = server.runCommand(
      ['gosu', '-', 'postgres', '--single', '-D', 'copy/data', 'postgres'],
      'TABLE events',
    );
    expect(rows.match(/before|after/g)).toEqual(['before']);
  });
});
