import { expect, test } from 'vitest';
import {
  adoptedRecordOf,
  adoptedSpecOf,
  argumentLineOf,
  parseProbe,
} from '../../../../agent/data/databases/adopt/core/plan-adoption.ts';
import { specOfEngine } from '../../../../agent/data/databases/create-database.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import type { DatabaseEngine } from '../../../../protocol/schemas/data/database.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';

const view: CatalogView = { get: () => undefined, list: () => [], listReadable: () => [] };
const candidateOf = (engine: DatabaseEngine, spec: VersionSpec) => ({
  stack: 'shop',
  name: 'db',
  cluster: 'default',
  engine,
  spec,
});

function recordOf(
  engine: DatabaseEngine,
  image: string,
  version: string,
  target: string,
  directory = target,
  user = 'a_b',
) {
  const probe = parseProbe(`${[version, directory, user, 'orders', 'secret', ''].join('\0')}\0`);
  return adoptedRecordOf(view, candidateOf(engine, { image, volumes: [{ name: 'data', target }] }), probe, '');
}

test.each([
  ['postgres', 'postgres', '17.2 (Debian 17.2-1)', '/pg', 'postgres:17'],
  ['postgres', 'docker.io/library/postgres:alpine', '16.4', '/pg', 'docker.io/library/postgres:16-alpine'],
  ['postgres', 'postgis/postgis:16-3.4', '16.4', '/pg', 'postgis/postgis:16-3.4'],
  ['mariadb', 'mariadb:11-noble', '11.8.2-MariaDB-ubu2404', '/var/lib/mysql', 'mariadb:11.8-noble'],
  ['mariadb', 'mariadb:lts', '11.4.1-MariaDB', '/var/lib/mysql', 'mariadb:11.4'],
  ['valkey', 'valkey/valkey:latest', '9.0.1 sha=0', '/data', 'valkey/valkey:9'],
  ['mongodb', 'mongo:7', '7.0.14', '/data/db', 'mongo:7.0'],
] as const)('%s in %s with version %s on %s gets the image %s', (engine, image, version, path, expected) => {
  expect(recordOf(engine, image, version, path).image).toBe(expected);
});

test.each([
  ['postgres:11', 'Use version 12 or later'],
  ['postgis/postgis:latest', 'does not name a major version'],
])('refuses %s', (image, reason) => expect(() => recordOf('postgres', image, '11.1', '/pg')).toThrow(reason));

test.each([
  ['17', '/var/lib/postgresql/data', '', undefined],
  ['17', '/var/lib/postgresql/data', '/pgdata', '/var/lib/postgresql/data/pgdata'],
  ['17', '/data/postgres', '', undefined],
  ['18', '/var/lib/postgresql', '/18/docker', undefined],
  ['18', '/var/lib/postgresql/data', '', '/var/lib/postgresql'],
])(
  'PostgreSQL %s with a volume at %s and data in its folder %j gets the PGDATA %s',
  (version, target, folder, pgdata) => {
    expect(recordOf('postgres', `postgres:${version}`, version, target, target + folder).pgdata).toBe(pgdata);
  },
);

test.each([
  [[], ''],
  [['redis-server', '--save', '', '--requirepass', "a'$b"], ` --save '' --requirepass 'a'\\''$b'`],
  [['--appendonly', 'yes'], '--appendonly yes'],
  [['/etc/redis.conf'], '/etc/redis.conf'],
  [['/bin/sh', '-c', 'exec valkey-server \\\n--requirepass "$(cat /run/a;b)"\n'], '  --requirepass "$(cat /run/a;b)"'],
  [['sh', '-c', 'redis-server && sleep 1'], undefined],
  [['redis-sentinel', '/etc/sentinel.conf'], undefined],
])('the Redis command %j has the arguments %j', (command, line) => {
  const read = () => argumentLineOf(candidateOf('redis', { image: 'redis', command }));
  if (line === undefined) expect(read).toThrow('does more than start the server');
  else expect(read()).toBe(line);
});

test('a spec loses its own login and its init scripts, and keeps its other settings', async () => {
  const old: VersionSpec = {
    image: 'mariadb:11',
    command: ['--max-connections=500'],
    env: { MYSQL_ROOT_PASSWORD_FILE: '/run/secrets/root', MYSQL_DATABASE: 'orders', TZ: 'UTC' },
    secrets: [{ name: 'root' }, { name: 'tls' }],
    files: [{ path: '/docker-entrypoint-initdb.d/a.sql' }, { path: '/etc/mysql/conf.d/a.cnf' }],
    volumes: [{ name: 'data', target: '/var/lib/mysql/', sharing: 'per-replica' }],
  };
  const record = recordOf('mariadb', old.image, '11.8.2', '/var/lib/mysql', '/var/lib/mysql/', 'root');
  const { command, env, secrets, files, volumes } = adoptedSpecOf(
    old,
    await specOfEngine('mariadb', 'own'),
    record,
    [],
  );
  expect({ command, env, secrets: secrets?.map(({ name }) => name), files, volumes }).toEqual({
    command: old.command,
    env: { TZ: 'UTC', MARIADB_DATABASE: 'orders', MARIADB_ROOT_HOST: '%' },
    secrets: ['tls', 'own', 'own'],
    files: [{ path: '/etc/mysql/conf.d/a.cnf' }],
    volumes: [{ name: 'data', target: '/var/lib/mysql' }],
  });
});

test("Redis reads its configuration file before Shoal's settings", async () => {
  const [record, base] = [recordOf('redis', 'redis:8', '8', '/data'), await specOfEngine('redis', 'own')];
  const { command = [] } = adoptedSpecOf({ image: 'redis:8' }, base, record, ['--include', '/a.conf', '--save', '']);
  expect(command.slice(2)).toEqual([expect.stringContaining('\ninclude /a.conf\nrequirepass'), 'sh', '--save', '']);
});
