import assert from 'node:assert/strict';
import type { Application } from '../application.ts';
import { type Container, eventually, type Project } from '../project.ts';

/**
 * Inserts numbers until /tmp/stop exists, and prints those that were acknowledged. It resolves the name only once and sets no
 * timeout on its queries, as many clients do.
 */
const WRITER = `
import os, socket, time, psycopg2
address, number, cursor = socket.gethostbyname('primary.db'), 0, None
while not os.path.exists('/tmp/stop'):
    number += 1
    try:
        if cursor is None:
            connection = psycopg2.connect(host=address, user='postgres', connect_timeout=2)
            connection.autocommit = True
            cursor = connection.cursor()
        cursor.execute('INSERT INTO writes SELECT %s FROM pg_sleep(0.5)', [number])
        print(number)
    except psycopg2.Error:
        cursor = None
        time.sleep(0.2)
`;

const sql = (project: Project, host: string, statement: string, client: Container | string = 'client') =>
  project.exec(client, 'psql', '-h', host, '-U', 'postgres', '-Atc', statement);

/** Finds the member that `primary.db` leads to. */
export async function primaryOf(project: Project): Promise<Container> {
  const address = await sql(project, 'primary.db', 'SELECT inet_server_addr()');
  for (const member of await project.containers('db')) {
    const { Config } = await member.host.docker.getContainer(member.id).inspect();
    if (Config.Labels['shoal.address'] === address) return member;
  }
  assert.fail(`no member has the address ${address}`);
}

/** Gives each host one member of each service again. After the drains, one power cut could take two. */
async function spreadOut(project: Project): Promise<void> {
  for (const [service, volume] of Object.entries({ etcd: 'etcd', db: 'data' })) {
    const members = await project.containers(service);
    const free = project.site.hosts.filter((host) => members.every((member) => member.host !== host));
    const surplus = members.filter(({ host }, index) => members.findIndex((other) => other.host === host) < index);
    for (const [index, { host, id }] of surplus.entries()) {
      const replica = (await host.docker.getContainer(id).inspect()).Config.Labels['shoal.replica'];
      const name = `patroni/${volume}${replica === '0' ? '' : `@${replica}`}`;
      await shoal(project, 'volume', 'move', name, '--to', free[index]?.name ?? '');
      await eventually('three members', () => patroni.probe(project));
    }
  }
}

async function shoal(project: Project, ...args: string[]): Promise<void> {
  const { exitCode, out, err } = await project.run('shoal', ...args);
  assert.equal(exitCode, 0, out + err);
}

export const patroni: Application = {
  name: 'patroni',
  dataServices: ['db', 'etcd'],
  needsSwarm: true,
  async prepare(project) {
    await project.write('.env', 'DB_PASSWORD=example\n');
  },
  async probe(project) {
    // Patroni promotes only the synchronous standby that etcd names, and writes it there some seconds after PostgreSQL has one.
    const members = await project.exec(
      await primaryOf(project),
      'patronictl',
      '--config-file',
      '/etc/patroni.yml',
      'list',
    );
    assert.match(members, /Sync Standby/);
    const state = "SELECT count(*), bool_or(sync_state = 'sync') FROM pg_stat_replication WHERE state = 'streaming'";
    assert.equal(await sql(project, 'primary.db', state), '2|t');
    assert.equal(await sql(project, 'replica.db', 'SELECT pg_is_in_recovery()'), 't');
    const throughRoute = `host=${project.address} port=5440`;
    assert.equal(await project.exec('client', 'psql', '-U', 'postgres', '-Atc', state, throughRoute), '2|t');
    await project.curl('--header', 'Host: patroni.example.test', `http://${project.address}/primary`);
  },
  async setUp(project) {
    await sql(project, 'primary.db', 'CREATE TABLE words (word text); CREATE TABLE writes (number int)');
  },
  async store(project, word) {
    await sql(project, 'primary.db', `INSERT INTO words VALUES ('${word}')`);
    return async () => {
      for (const host of ['primary.db', 'replica.db'])
        assert.equal(await sql(project, host, `SELECT word FROM words WHERE word = '${word}'`), word);
    };
  },
  cases: {
    async 'replaces the primary last, and so fails over once'(project) {
      const timeline = async () =>
        Number.parseInt(await sql(project, 'primary.db', 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)'), 16);
      const [before, primary] = [await timeline(), await primaryOf(project)];
      const stopped: string[] = [];
      const exits = (await project.containers('db')).map(async ({ host, id }) => {
        await host.docker.getContainer(id).wait();
        stopped.push(id);
      });
      await shoal(project, 'restart', 'patroni/db');
      await Promise.all(exits);
      assert.equal(stopped.at(-1), primary.id);
      await eventually('one failover', async () => assert.equal(await timeline(), before + 1));
    },

    async 'keeps every acknowledged row when the primary loses power under writes'(project) {
      await spreadOut(project);
      const { cluster } = project.site;
      const { host } = await primaryOf(project);
      const client = (await project.containers('client')).find((each) => each.host !== host);
      assert(client);
      const query = (statement: string) => sql(project, 'primary.db', statement, client);
      const moreRows = async () => {
        let first: number | undefined;
        await eventually('more rows', async () => {
          const count = Number(await query('SELECT count(*) FROM writes'));
          first ??= count;
          assert(count >= first + 5);
        });
      };
      const writer = project.exec(client, 'python3', '-c', WRITER);
      writer.catch(() => {});
      await moreRows();
      await cluster.script('off', host.name);
      try {
        await moreRows();
        await project.exec(client, 'touch', '/tmp/stop');
        const acknowledged = (await writer).split('\n');
        const stored = new Set((await query('SELECT number FROM writes')).split('\n'));
        assert(acknowledged.length >= 8);
        assert.deepEqual(
          acknowledged.filter((number) => !stored.has(number)),
          [],
        );
      } finally {
        await cluster.script('on', host.name);
      }
    },
  },
  cutsPower: true,
};
