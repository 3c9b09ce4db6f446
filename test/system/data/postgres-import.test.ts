import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { dropSlotCommand } from '../../../agent/data/backups/wal/scripts.ts';
import { statsCommandOf } from '../../../agent/data/databases/core/stats.ts';
import { FIND_OBSTACLES, LEAVE_CLUSTER } from '../../../agent/data/databases/ha/scripts.ts';
import { passwordCommandOf } from '../../../agent/data/databases/passwords/scripts.ts';
import { hasProgram, LocalServer } from './local-server.ts';

const lookalikes = `;
ALTER TABLE t OWNER TO nobody;
DROP DATABASE shop;
CREATE ROLE app;
SET transaction_timeout = 0;
\\restrict x
\\.
COPY t FROM stdin; -- it's 一 /* $$ \\`;
const schema = `
CREATE TABLE t (id serial PRIMARY KEY, v text, "a;'b" int);
INSERT INTO t (v) VALUES ($x$${lookalikes}$x$), (repeat($x$${lookalikes}$x$, 3000));
CREATE TABLE lines AS SELECT regexp_split_to_table(v, '\\n') FROM t WHERE id = 1;
CREATE FUNCTION f() RETURNS text LANGUAGE sql AS $f$SELECT $x$${lookalikes}$x$$f$;
CREATE FUNCTION g() RETURNS int BEGIN ATOMIC SELECT 1; SELECT 2; END;
COMMENT ON TABLE t IS $x$${lookalikes}$x$;
CREATE VIEW grouped AS SELECT id, v FROM t GROUP BY id;
CREATE INDEX ON t (id) TABLESPACE fast;
SELECT lo_from_bytea(70000, 'large');
ALTER TABLE t OWNER TO olduser;
GRANT SELECT ON t TO "Read ""er";
ALTER DEFAULT PRIVILEGES FOR ROLE olduser GRANT SELECT ON TABLES TO "Read ""er";
CREATE POLICY p ON t FOR SELECT TO tenant, olduser USING (id > 0);`;
const contents = `SELECT md5(v) FROM grouped ORDER BY id; TABLE lines; SELECT f(), g(), obj_description('t'::regclass), lo_get(70000),
  has_table_privilege('Read "er', 't', 'SELECT'); SELECT roles FROM pg_policies`;
const heroku = `CREATE EXTENSION IF NOT EXISTS citext WITH SCHEMA heroku_ext;
CREATE SCHEMA _heroku;
CREATE FUNCTION _heroku.check() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN SET ROLE heroku_admin; END$$;
CREATE EVENT TRIGGER validate ON ddl_command_end
   EXECUTE FUNCTION _heroku.check();
ALTER EVENT TRIGGER validate OWNER TO heroku_admin;
CREATE SCHEMA public;
REVOKE ALL ON SCHEMA public FROM rdsadmin;
`;
const all = 'pg_dumpall --exclude-database blog';
const dumps: readonly (readonly [script: string, note: string])[] = [
  ['pg_dump shop', 'owners: postgres, olduser'],
  ['pg_dump --inserts --quote-all-identifiers shop', 'tenant'],
  ['PGOPTIONS="-c standard_conforming_strings=off" pg_dump --column-inserts shop', 'TABLESPACE'],
  ['pg_dump --clean shop | xz -0', 'olduser'],
  ['pg_dump --clean --if-exists --use-set-session-authorization shop | zstd', 'olduser'],
  ['pg_dump --create --clean shop', 'shop of the dump was loaded as app'],
  [
    'pg_dump --create shop | sed "/^CREATE DATABASE/s/C.UTF-8/English_United States.1252/"',
    'locale of these databases: shop',
  ],
  ['pg_dump shop | sed "s/^SET lock_timeout/SET transaction_timeout/"', 'olduser'],
  ['cat; pg_dump shop', 'EVENT TRIGGER validate'],
  ['pg_dump -Fc shop | gzip', 'tenant'],
  ['pg_dump -Ft shop', 'olduser'],
  ['pg_dump -Fd -f dir shop; tar -c dir/*.gz dir/*.toc dir/toc.dat', 'olduser'],
  ['pg_dump -f one.sql shop; tar -c one.sql', 'olduser'],
  [all, 'app keeps its password'],
  [`${all} --clean`, 'loaded as app'],
  [`${all} --clean --if-exists --no-role-passwords`, 'loaded as app'],
];

if (!hasProgram('initdb')) it.todo('imports into PostgreSQL: they need initdb');

describe.runIf(hasProgram('initdb'))('an import into PostgreSQL', { tags: 'long' }, () => {
  let source: LocalServer;
  let target: LocalServer;
  const query = (server: LocalServer, database: string, sql: string) =>
    server.run(`psql -qAtX -v ON_ERROR_STOP=1 ${database}`, sql).toString().trim();
  const expectShopIn = (database: string) =>
    expect(query(target, database, contents)).toBe(query(source, 'shop', contents));
  const reset = () =>
    void query(
      target,
      'template1',
      `SELECT format('DROP DATABASE %I (FORCE)', datname) FROM pg_database WHERE NOT datistemplate \\gexec
      ALTER DATABASE template1 OWNER TO app;
      SELECT format('DROP ROLE %I', rolname) FROM pg_roles WHERE oid >= 16384 \\gexec
      CREATE DATABASE postgres`,
    );
  async function start(user: string) {
    const server = new LocalServer('postgres', (PGHOST) => ({ PGHOST, PGUSER: user, POSTGRES_USER: user }));
    await server.start(`mkdir fast; initdb -N -U ${user} data; exec postgres -D data -F -h '' -k "$PWD"`, 'pg_isready');
    return server;
  }

  beforeAll(async () => {
    [source, target] = await Promise.all([start('postgres'), start('app')]);
    query(
      source,
      'postgres',
      `CREATE ROLE olduser; CREATE ROLE "Read ""er"; CREATE ROLE tenant; CREATE ROLE app PASSWORD 'other'; GRANT tenant TO olduser;
      CREATE TABLESPACE fast LOCATION '${source.folder}/fast'; CREATE DATABASE blog TABLESPACE fast; CREATE DATABASE shop OWNER olduser;`,
    );
    query(source, 'shop', schema);
    query(source, 'blog', 'CREATE TABLE posts AS SELECT 7');
  });
  beforeEach(reset);
  afterAll(() => Promise.all([source?.stop(), target?.stop()]));

  it.each(dumps)('loads %s where the links point', async (script, note) => {
    expect(await target.import(source.run(script, heroku))).toMatchObject({
      target: 'app',
      notes: expect.stringContaining(note),
    });
    expectShopIn('app');
    expect(query(target, 'app', "SELECT rolsuper, rolpassword FROM pg_authid WHERE rolname = 'app'")).toBe('t|');
  });

  it('keeps the names of several databases, also in an upgrade', async () => {
    const { target: linked, names } = await target.import(source.run('pg_dumpall'));
    expect([linked, names]).toEqual([undefined, ['blog', 'shop']]);
    await target.copy('shop', reset);
    expectShopIn('shop');
    expect(query(target, 'blog', 'TABLE posts')).toBe('7');
  });

  it('keeps the name of a chosen database', async () => {
    expect(await target.import(source.run('pg_dump -Fc shop'), 'shop')).toMatchObject({ target: 'shop' });
    expectShopIn('shop');
  });

  it('loads a database that was made read-only for its dump', async () => {
    query(source, 'postgres', 'ALTER DATABASE shop SET default_transaction_read_only = on');
    const dump = source.run('pg_dump -Fc shop');
    query(source, 'postgres', 'ALTER DATABASE shop RESET ALL');
    await target.import(dump);
    expectShopIn('app');
  });

  describe('with defaults that were set for the apps', () => {
    const asOwner = (sql: string) =>
      query(target, 'postgres', `SET ROLE NONE; SET default_transaction_read_only = off; ${sql}`);
    const run = (command?: readonly string[], input = '') => target.runCommand(command, input);

    beforeEach(() => {
      asOwner(`CREATE ROLE limited; CREATE ROLE shoal_ha;
        ALTER ROLE app SET role = limited; ALTER ROLE app SET default_transaction_read_only = on`);
      return () => void asOwner('ALTER ROLE app RESET ALL; ALTER ROLE app RESET role; ALTER ROLE app PASSWORD NULL');
    });

    it('sets the password of the user, and not that of its default role', () => {
      run(passwordCommandOf({ engine: 'postgres', user: 'app' }), 'new\0');
      expect(asOwner('SELECT rolname FROM pg_authid WHERE rolpassword IS NOT NULL')).toBe('app');
    });

    it("removes Patroni's login from a single server whose data is that of a highly available one", () => {
      run(passwordCommandOf({ engine: 'postgres', user: 'app' }), 'new\0');
      expect(asOwner("SELECT rolname FROM pg_roles WHERE rolname = 'shoal_ha'")).toBe('');
    });

    it('still manages the server', () => {
      asOwner("SELECT pg_create_physical_replication_slot('shoal_archive')");
      for (const command of [dropSlotCommand, LEAVE_CLUSTER, statsCommandOf({ user: 'app' })]) run(command);
      expect(asOwner("TABLE pg_replication_slots; SELECT FROM pg_roles WHERE rolname = 'shoal_ha'")).toBe('');
    });

    it('calls no function that another user has created', () => {
      asOwner(`CREATE FUNCTION public.unnest(text[]) RETURNS SETOF text LANGUAGE sql AS $$SELECT 'port=1'$$`);
      expect(run(FIND_OBSTACLES)).not.toContain('port');
    });
  });

  it.each(['pg_dumpall', 'pg_dumpall --clean', 'pg_dump -Fc postgres'])(
    'moves the database postgres of %s',
    async (script) => {
      query(target, 'postgres', 'CREATE TABLE t AS SELECT 7; CREATE DATABASE app');
      const dump = target.run(script);
      reset();
      await target.import(dump);
      expect(query(target, 'postgres', '\\connect app\nTABLE t')).toBe('7');
    },
  );

  it.each([
    ['pg_dump shop | head -n -12', 'incomplete'],
    ['pg_dump -Fc shop | head -c -200', 'pg_restore'],
    ['pg_dump shop | zstd | head -c -3', 'premature end'],
    ['pg_dump -Fd -f part shop; tar -c part/toc.dat', 'could not open'],
    ['touch a b; tar -c a b', 'must contain one dump'],
    [String.raw`printf 'PGDMP\1\77\0\4\10\1'`, 'pg_restore -f - FILE'],
    [String.raw`printf 'PK\3\4'`, 'unzip -p FILE'],
    ['echo "CREATE EXTENSION aws_s3;"', 'needs an extension'],
    ['echo "CREATE TABLE t (); CREATE DATABASE app;"', 'already exists'],
  ])('refuses %s', (script, reason) => expect(target.import(source.run(script))).rejects.toThrow(reason));
});
