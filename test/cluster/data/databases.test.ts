import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Database } from '../../../protocol/schemas/data/database.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';

const hasMicromamba = spawnSync('micromamba', ['--version']).status === 0;
if (!hasMicromamba) it.todo('PostgreSQL 18, Valkey and MongoDB: their images need micromamba');
const long = { tags: 'long' } as const;

describe('shoal db', () => {
  let cluster: RealCluster;
  /** Runs a script on h1. The databases run on h2, so every dump crosses the network. */
  const attempt = (script: string, input?: string) =>
    runInCluster(
      cluster,
      'h1',
      ['bash', '-o', 'pipefail', '-ec', `cd ${cluster.diskOf(cluster.host(1))}; ${script}`],
      input,
    );
  async function run(script: string, input?: string): Promise<string> {
    const { exitCode, out, err } = await attempt(script, input);
    expect(exitCode, `${script}\n${out}${err}`).toBe(0);
    return out.trim();
  }
  async function create(name: string, engine: string, image: string, recipe = ''): Promise<void> {
    await cluster.script('registry', 'push', `${image}${recipe}`);
    await run(`shoal db create shop/${name} --engine ${engine} --image ${image} --constraint data==yes`);
  }
  const show = async (name: string): Promise<Database> => JSON.parse(await run(`shoal db show shop/${name} --json`));
  const psql = (name: string, sql: string) => run(`shoal db shell shop/${name} -- -qAt -v ON_ERROR_STOP=1`, sql);
  /** Checks that the password is not among the arguments of any process. */
  const expectHidden = async (name: string) => {
    const { password } = JSON.parse(await run(`shoal db show shop/${name} --url --json`));
    expect(await cluster.host(2).exec('ps', '-eww', '-o', 'args')).not.toContain(password);
  };

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'q', hosts: 2 });
    await cluster.script('registry');
    await run('shoal image upstream set docker.io --url http://registry.test:5000; shoal host set h2 --label data=yes');
  });

  afterAll(() => cluster?.down());

  it('dumps and imports PostgreSQL, and keeps serving after a bad dump', async () => {
    await create('db', 'postgres', 'postgres:15');
    await psql(
      'db',
      "CREATE TABLE t (v text); INSERT INTO t VALUES ('一'); CREATE ROLE reader; CREATE DATABASE other;",
    );
    await run('shoal db dump shop/db -o db.gz');
    await psql('db', "INSERT INTO t VALUES ('two');");
    const cut = await attempt('gzip -dc db.gz | head -n -8 | shoal db import shop/db - --yes');
    expect([cut.exitCode, cut.err]).toEqual([2, expect.stringContaining('The dump is incomplete')]);
    expect(await psql('db', 'SELECT count(*) FROM t')).toBe('2');

    await run('shoal db import shop/db db.gz --yes');
    expect(await psql('db', "SELECT v FROM t; SELECT 'reader'::regrole;\n\\connect other")).toBe('一\nreader');
    const url = await run('shoal db show shop/db --url');
    expect(await run('shoal exec -i shop/db -- sh', `psql -At ${url} -c 'SELECT v FROM t'`)).toBe('一');
    await expectHidden('db');
  });

  it.runIf(hasMicromamba)('upgrades PostgreSQL 15 to 18 under writes, and loses none', long, async () => {
    await create('up', 'postgres', 'postgres:15');
    await cluster.script('registry', 'push', 'postgres:18=postgres-18');
    await psql('up', 'CREATE TABLE t (n serial)');
    await run('shoal db show shop/up --url | shoal secret set shop/url');
    const insert =
      'while :; do psql -qAt $(cat /run/secrets/url) -c "INSERT INTO t DEFAULT VALUES RETURNING n" >>/tmp/acked; sleep 0.1; done';
    await run(`shoal deploy shop/writer --image postgres:15 --constraint data==yes --secret url -- sh -c '${insert}'`);
    const acked = async () => (await run('shoal exec shop/writer -- cat /tmp/acked')).split('\n');
    await waitFor('a first write', async () => (await acked()).length > 1);

    await run('shoal db upgrade shop/up --version 18 --yes');
    const count = (await acked()).length;
    await waitFor('a write to the new version', async () => (await acked()).length > count, 60_000);
    const rows = await acked();
    expect(new Set(rows).size).toBe(rows.length);
    expect((await psql('up', 'SELECT n FROM t')).split('\n')).toEqual(expect.arrayContaining(rows));
    expect(await psql('up', 'SHOW server_version')).toMatch(/^18\./);
    await run('shoal app rm shop/writer --yes; shoal restart shop/up');
    await run('shoal volume switch shop/up-data-1 --yes');
    expect(await psql('up', 'SHOW server_version')).toMatch(/^15\./);
    await run('shoal db rm shop/up --volumes --yes');
  });

  it('keeps its data and its container if the client or an agent dies during an import', long, async () => {
    await create('hurt', 'postgres', 'postgres:15');
    await psql('hurt', 'CREATE TABLE t AS SELECT 7');
    const { volume, oldCopies, containerId } = await show('hurt');
    const isLoading = async () => (await run('shoal op ls --kind database-import --json')).includes('"bytes":');
    const endless = `exec 2>/dev/null; while sleep 0.1; do echo "SELECT 1; -- $(head -c 60000 /dev/urandom | base64 -w0)"; done |
      shoal db import shop/hurt - --yes >/dev/null & echo $!`;
    for (const kill of [
      (pid: string) => run(`kill -9 ${pid}`),
      () =>
        cluster
          .host(2)
          .stop('agent', 'KILL')
          .then(() => cluster.host(2).start('agent')),
    ]) {
      const pid = await run(endless);
      await waitFor('the import to load', isLoading, 120_000);
      await kill(pid);
      await waitFor('the import to fail', async () => (await show('hurt')).status === 'active', 120_000);
      expect(await show('hurt')).toMatchObject({ volume, oldCopies, containerId });
    }
    expect(await psql('hurt', 'TABLE t')).toBe('7');
  });

  const python = (code: string) =>
    `shoal exec -i shop/mongodb -- python3 - <<END\nimport pymongo\nt = pymongo.MongoClient('$(shoal db show shop/mongodb --url)').app.t\n${code}\nEND`;
  const keyValue = (engine: string) => ({
    engine,
    write: (value: string) => `shoal db shell shop/${engine} -- rpush t ${value}`,
    read: `shoal exec shop/${engine} -- ${engine}-cli --no-auth-warning -u "$(shoal db show shop/${engine} --url)" lrange t 0 -1`,
  });
  const engines = [
    {
      engine: 'mariadb',
      images: ['mariadb:10.11', 'mariadb:11.8'],
      isFromConda: false,
      write: (value: string) =>
        `shoal db shell shop/mariadb -- -e "CREATE TABLE IF NOT EXISTS t (v text); INSERT INTO t VALUES ('${value}');
          CREATE USER IF NOT EXISTS reader IDENTIFIED BY 'r'; GRANT SELECT ON app.* TO reader"`,
      read: `shoal exec shop/mariadb -- sh -c 'MYSQL_PWD=r mariadb -h mariadb -u reader app -e "DO 1" &&
        MYSQL_PWD=$MARIADB_PASSWORD mariadb -h mariadb -u app app -BNe "SELECT v FROM t"'`,
    },
    { ...keyValue('redis'), images: ['redis:7', 'redis:8'], isFromConda: false },
    { ...keyValue('valkey'), images: ['valkey/valkey:8', 'valkey/valkey:9'], isFromConda: true },
    {
      engine: 'mongodb',
      images: ['mongo:7.0', 'mongo:8.0'],
      write: (value: string) => python(`t.insert_one({'v': '${value}'})`),
      read: python("for row in t.find(): print(row['v'])"),
      isFromConda: true,
    },
  ];
  for (const { engine, images, write, read, isFromConda } of engines) {
    it.runIf(hasMicromamba || !isFromConda)(`dumps, imports and upgrades ${engine}`, long, async () => {
      const [old = '', next = ''] = images;
      await create(engine, engine, old);
      await cluster.script('registry', 'push', next);
      await run(`${write('one')}\nshoal db dump shop/${engine} -o ${engine}.gz\n${write('two')}`);
      const cut = await attempt(`gzip -dc ${engine}.gz | head -c -60 | shoal db import shop/${engine} - --yes`);
      expect(cut.err).toContain('The database is serving its old data');
      await run(`shoal db import shop/${engine} ${engine}.gz --yes\n${write('three')}`);
      await run(`shoal db upgrade shop/${engine} --image ${next} --yes`);
      expect(await run(read)).toBe('one\nthree');
      await expectHidden(engine);
      await run(`shoal db rm shop/${engine} --volumes --yes`);
    });
  }

  it("keeps its passwords when a dump has another MariaDB server's account tables", long, async () => {
    await create('from', 'mariadb', 'mariadb:10.11');
    await create('to', 'mariadb', 'mariadb:10.11');
    await run(`shoal db shell shop/from -- -e 'CREATE TABLE t AS SELECT 7'
      shoal exec shop/from -- sh -c 'MYSQL_PWD=$MARIADB_PASSWORD mariadb-dump -u root --all-databases' |
        shoal db import shop/to - --yes`);
    const read = `shoal db shell shop/to -- -BNe 'SELECT * FROM t'
      shoal exec shop/to -- sh -c 'MYSQL_PWD=$MARIADB_PASSWORD mariadb -h to -u app app -BNe "SELECT * FROM t"'`;
    expect(await run(read)).toBe('7\n7');
    await run('shoal db rm shop/from --volumes --yes; shoal db rm shop/to --volumes --yes');
  });

  it('adopts the databases of a Compose file with their data and logins', long, async () => {
    await cluster.script('registry', 'push', 'postgres:latest', 'mariadb:10', 'redis:7');
    const compose = `services:
  pg:
    image: postgres:latest
    environment: { POSTGRES_USER: old_user, POSTGRES_PASSWORD_FILE: /run/secrets/pg, PGDATA: /pg/main }
    secrets: [pg]
    volumes: ["./pg:/pg", "./init.sql:/docker-entrypoint-initdb.d/init.sql:ro"]
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, start_period: 2m }
  maria:
    image: mariadb:10
    environment: { MYSQL_ROOT_PASSWORD: of-root, MYSQL_USER: wp_user, MYSQL_PASSWORD: of-maria, MYSQL_DATABASE: wp }
    volumes: ["./init.sql:/docker-entrypoint-initdb.d/init.sql:ro"]
    healthcheck: { test: healthcheck.sh, interval: 1s, start_period: 2m }
  cache:
    image: redis:7
    command: redis-server --save "" --requirepass of-cache --maxmemory 64mb
    depends_on: [pg, maria]
  open:
    image: redis:7
secrets: { pg: { file: ./password } }`;
    const names = ['pg', 'maria', 'cache', 'open'];
    const up = 'cd old; shoal stack deploy old --yes --prune 2>&1';
    await run(`mkdir -p old/pg; echo of-pg >old/password; echo 'CREATE TABLE t AS SELECT 7' >old/init.sql`);
    await run(`cat >old/compose.yaml; ${up}`, compose);
    await run(`shoal exec old/cache -- env REDISCLI_AUTH=of-cache redis-cli set t 7
      shoal exec old/open -- redis-cli set t 7`);
    const read = `shoal exec old/pg -- psql -At postgresql://old_user:of-pg@pg/old_user -c 'TABLE t'
      shoal exec old/maria -- env MYSQL_PWD=of-maria mariadb -h maria -u wp_user wp -BNe 'SELECT * FROM t'
      shoal exec old/open -- env REDISCLI_AUTH=of-cache redis-cli -h cache get t
      shoal exec old/cache -- env -u REDISCLI_AUTH redis-cli -h open get t`;

    for (const name of names) await run(`shoal db adopt old/${name} --yes`);
    expect(await run(up)).toContain('The service pg is now the database old/pg');
    expect(await run(read)).toBe('7\n7\n7\n7');
    for (const name of ['pg', 'maria'])
      await run(`shoal db dump old/${name} -o old.gz; shoal db import old/${name} old.gz --yes`);
    expect(await run(read)).toBe('7\n7\n7\n7');
    expect(await run('shoal db shell old/cache -- --raw config get maxmemory')).toBe('maxmemory\n67108864');
    for (const name of names) await run(`shoal db rm old/${name} --volumes --yes`);
  });

  it('starts Redis with a password that has quotes and backslashes', long, async () => {
    await run('shoal secret set shop/odd.database-password', 'a"b\\n$c #d');
    await create('odd', 'redis', 'redis:7');
    expect(await run('shoal db shell shop/odd -- --raw config get requirepass')).toBe('requirepass\na"b\\n$c #d');
    await run('shoal db rm shop/odd --volumes --yes');
  });

  it('streams a dump of 1 GB, and leaves no file if a dump breaks off', long, async () => {
    await create('big', 'postgres', 'postgres:15');
    // The text repeats every 48 kB, which PostgreSQL's compression notices and gzip does not.
    await psql(
      'big',
      `CREATE TABLE t (v text COMPRESSION lz4);
       INSERT INTO t SELECT repeat(v, 16) FROM (SELECT string_agg(md5(n::text), '') v FROM generate_series(1, 1500) n) a, generate_series(1, 1400)`,
    );
    const peakBytes = async (host: number) => {
      const status = await cluster
        .host(host)
        .exec('sh', '-c', 'grep -h VmHWM /proc/[0-9]*/status | sort -nk2 | tail -1');
      return 1_024 * Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]);
    };
    expect(Number(await run('shoal db dump shop/big | wc -c'))).toBeGreaterThan(500e6);
    for (const host of [1, 2]) expect(await peakBytes(host)).toBeLessThan(500e6);

    const dumping = attempt('shoal db dump shop/big -o big.gz');
    await waitFor('the dump to start', async () => (await attempt('test -s big.gz.*.partial')).exitCode === 0);
    await psql('big', "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'pg_dump'");
    expect(await dumping).toMatchObject({ exitCode: 1, err: expect.stringContaining('broke off') });
    expect((await attempt('ls big.gz*')).out).toBe('');

    await run('shoal db rm shop/big --volumes --yes');
  });
});
