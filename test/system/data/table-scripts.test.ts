import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { quotedTableName, shortTableName } from '../../../agent/data/backups/restore/core/tables.ts';
import { tableCommandOf } from '../../../agent/data/backups/restore/table/scripts.ts';
import { hasProgram } from './local-server.ts';

const folder = `/tmp/shoal-tables-${process.pid}`;
const env = { PATH: process.env.PATH, PGHOST: folder, PGUSER: 'owner', PGDATA: `${folder}/data` };
const asNobody = { env, cwd: folder, uid: 65_534, gid: 65_534, stdio: 'ignore' } as const;

function run([program = '', ...args]: string[], input = ''): string {
  const { status, stdout, stderr } = spawnSync(program, args, { env, input, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  return stdout.trim();
}
const sql = (text: string, database = 'live') => run(['psql', '-XqAt', '-vON_ERROR_STOP=1', database], text);
const script = (task: 'list' | 'probe' | 'dump' | 'load', databaseName: string, table: string, kept = '', input = '') =>
  run(tableCommandOf(task, { user: 'owner', databaseName }, quotedTableName(table), kept), input);
const restore = (table: string, kept = '') =>
  JSON.parse(script('load', 'live', table, kept, script('dump', 'saved', table, kept)));
const everything = (database = 'live') => run(['pg_dump', database]).replaceAll(/^\\(un)?restrict .*/gm, '');
const change = (text: string) =>
  sql(`DROP DATABASE IF EXISTS live; CREATE DATABASE live TEMPLATE saved;\n\\connect live\n${text}`, 'postgres');

const hostile = `"a.b"."x""; DROP TABLE t; -- ' $(id) \\! %s :kept 表"`;

if (!hasProgram('initdb')) it.todo('the scripts that restore a table: they need initdb');

describe.runIf(hasProgram('initdb'))('the scripts that restore a table', { tags: 'long' }, () => {
  beforeAll(() => {
    mkdirSync(folder);
    chmodSync(folder, 0o777);
    execFileSync('initdb', ['--username=owner', '--no-sync', '--encoding=UTF8'], asNobody);
    execFileSync('pg_ctl', ['start', '-o', `-F -h '' -k ${folder}`], asNobody);
    sql(`CREATE DATABASE saved; CREATE ROLE reader; ALTER DATABASE saved SET DateStyle = 'SQL, DMY'`, 'postgres');
    sql(
      `CREATE TYPE mood AS ENUM ('ok');
    CREATE TABLE users (id serial PRIMARY KEY, name text);
    INSERT INTO users (name) VALUES (E'一\\n\\\\.\\n'), (NULL);
    CREATE VIEW names AS SELECT name FROM users; CREATE VIEW more AS TABLE names;
    CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, buyer int REFERENCES users ON DELETE CASCADE,
      twice int GENERATED ALWAYS AS (id * 2) STORED, mood mood, day date DEFAULT '2020-02-03');
    INSERT INTO orders (buyer) VALUES (1), (NULL);
    CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE division_by_zero; END';
    CREATE TRIGGER guard BEFORE INSERT ON orders FOR EACH ROW WHEN (NEW.id = 1) EXECUTE FUNCTION fail();
    CREATE INDEX ON orders (buyer); GRANT SELECT ON orders TO reader; CREATE POLICY own ON orders USING (true);
    CREATE TABLE log (id serial PRIMARY KEY, who int REFERENCES users) PARTITION BY RANGE (id);
    CREATE TABLE "Log 1" PARTITION OF log FOR VALUES FROM (1) TO (2); CREATE TABLE rest PARTITION OF log DEFAULT;
    INSERT INTO log (who) VALUES (2), (2);
    CREATE TABLE "Users" AS VALUES (1), (2); CREATE TABLE "u*" AS VALUES ('\\.'), ('');
    CREATE SCHEMA "a.b"; CREATE TABLE ${hostile} ("'"":x" serial); INSERT INTO ${hostile} VALUES (DEFAULT), (DEFAULT);
    CREATE TABLE parent (n int); CREATE TABLE child () INHERITS (parent);`,
      'saved',
    );
  });

  afterAll(() => {
    spawnSync('pg_ctl', ['stop', '--mode=immediate'], asNobody);
    rmSync(folder, { recursive: true });
  });

  it.each(['orders', 'public.log', 'Users', 'u*', hostile])(
    'brings back %s exactly, and replaces its rows',
    (table) => {
      change(`DROP TABLE ${quotedTableName(table)}`);
      for (const kept of ['', 'old']) expect(restore(table, kept)).toEqual({ count: 2, lost: [], added: [] });
      sql('DROP SCHEMA shoal_replaced CASCADE');
      expect(everything()).toBe(everything('saved'));
    },
  );

  it('lists each table under a name that finds it again', () => {
    const tables: [string, string][] = JSON.parse(script('list', 'saved', 'unused'));
    const names = tables.map(([schema, name]) => shortTableName(schema, name));
    expect(names).toEqual(expect.arrayContaining(['orders', 'Users', 'u*', hostile]));
    for (const name of names) expect(script('probe', 'saved', name)).toBeOneOf(['"table"', '"other"']);
  });

  it('ignores the defaults that were set for the apps', () => {
    change(
      `DROP TABLE orders; ALTER DATABASE live SET role = reader; ALTER DATABASE live SET default_transaction_read_only = on`,
    );
    expect(restore('orders').count).toBe(2);
  });

  it('names what a cascade has removed', () => {
    change('DROP TABLE users CASCADE');
    expect(restore('users').lost.filter((name: string) => !name.includes('log_who'))).toEqual([
      'table constraint orders_buyer_fkey on public.orders',
      'view public.more',
      'view public.names',
    ]);
  });

  it('keeps the replaced rows, the views, later columns, the sequence and the rows of other tables', () => {
    change(`ALTER TABLE users ADD age int DEFAULT 7; INSERT INTO users DEFAULT VALUES; UPDATE users SET name = 'oops';
    INSERT INTO orders (buyer) VALUES (2)`);
    expect(restore('users', 'old')).toEqual({ count: 2, lost: [], added: ['age'] });
    const counts = ["shoal_replaced.old WHERE name = 'oops'", "more WHERE name = 'oops'", 'orders'];
    expect(counts.map((from) => sql(`SELECT count(*) FROM ${from}`))).toEqual(['3', '0', '3']);
    expect(sql("SELECT nextval('users_id_seq')")).toBe('4');
  });

  it('advances a sequence that was restarted, and fills one partition', () => {
    change('TRUNCATE orders, rest RESTART IDENTITY');
    expect([restore('orders', 'a').count, restore('rest', 'b').count]).toEqual([2, 1]);
    expect(sql('INSERT INTO orders DEFAULT VALUES RETURNING id')).toBe('3');
  });

  it.each([
    ['already exists', 'Users', '', ''],
    [
      'foreign key orders_buyer_fkey',
      'users',
      'old',
      'INSERT INTO users VALUES (3); INSERT INTO orders (buyer) VALUES (3)',
    ],
    ['foreign key orders_buyer_fkey', 'orders', 'old', 'DELETE FROM users WHERE id = 1'],
    ['foreign key log_who_fkey', 'rest', 'old', 'TRUNCATE log; DELETE FROM users'],
    ['violates foreign key', 'orders', '', 'DROP TABLE orders; DELETE FROM users WHERE id = 1'],
    ['column "day" does not exist', 'orders', 'old', 'ALTER TABLE orders DROP day'],
    ['type "public.mood" does not exist', 'orders', '', 'DROP TABLE orders; DROP TYPE mood'],
    ['schema "a.b" does not exist', hostile, '', 'DROP SCHEMA "a.b" CASCADE'],
    ['no longer an ordinary table', 'Users', 'old', 'CREATE TABLE later () INHERITS ("Users")'],
  ])('changes nothing after the error %s in %s', (error, table, kept, text) => {
    change(text);
    const before = everything();
    expect(() => restore(table, kept)).toThrow(error);
    expect(everything()).toBe(before);
  });

  it.each(['', 'old'])('commits no part of a dump (kept: "%s")', (kept) => {
    change(kept ? '' : 'DROP TABLE orders');
    const [before, dump] = [everything(), script('dump', 'saved', 'orders', kept)];
    for (const end of [0, dump.indexOf('\\.'), dump.lastIndexOf('CREATE'), dump.lastIndexOf(", '"), -4])
      expect(() => script('load', 'live', 'orders', kept, dump.slice(0, end))).toThrow('ERROR');
    expect(everything()).toBe(before);
  });

  it.each(
    Object.entries({
      users: 'table',
      USERS: 'missing',
      'no.users': 'missing',
      rest: 'partition',
      names: 'other',
      parent: 'other',
      'pg_catalog.pg_authid': 'other',
    }),
  )('finds that %s is: %s', (table, kind) => expect(JSON.parse(script('probe', 'saved', table))).toBe(kind));

  it.each(['a.b.c', 'a"; --', '"a"b"', '.a', 'a\nb'])('refuses the name %j', (name) => {
    expect(() => quotedTableName(name)).toThrow('SCHEMA.TABLE');
  });

  it('gives up on a lock that a client holds', async () => {
    change('DROP TABLE orders');
    const client = spawn('psql', ['-XqAt', 'live'], { env });
    onTestFinished(() => void client.kill());
    client.stdin.write('BEGIN; INSERT INTO users VALUES (9) RETURNING id;\n');
    await once(client.stdout, 'data');
    expect(() => restore('orders')).toThrow('lock timeout');
  });
});
