import { expect, test } from 'vitest';
import { formatOf } from '../../../../agent/data/databases/scripts.ts';
import { connectionStringOf, majorVersionOf } from '../../../../protocol/database-engines.ts';

test.each([
  ['postgres', 'postgres:17.2-alpine', '17'],
  ['postgres', 'postgis/postgis:18-3.6', '18'],
  ['postgres', 'pgvector/pgvector:0.8.0-pg17-bookworm', '17'],
  ['postgres', 'registry.test:5000/postgres', undefined],
  ['postgres', 'postgres:latest', undefined],
  ['mariadb', 'mariadb:10.11.6-jammy', '10.11'],
  ['mariadb', 'mariadb:11', undefined],
  ['redis', 'redis:7.4', '7'],
] as const)('the major version of %s in %s is %s', (engine, image, version) => {
  expect(majorVersionOf(engine, image)).toBe(version);
});

test('a connection string escapes its password', () => {
  const database = { stack: 'shop', name: 'db', engine: 'mongodb', user: 'app', databaseName: 'app' } as const;
  expect(connectionStringOf(database, 'a@b/c')).toBe(
    'mongodb://app:a%40b%2Fc@db.shop.internal:27017/app?authSource=admin',
  );
});

test.each([
  ['postgres', 'toc.dat\0\0', 'loadArchive', undefined],
  ['postgres', 'PGDMP\x01', 'loadArchive', undefined],
  [
    'postgres',
    '--\n-- PostgreSQL database cluster dump\n',
    'loadCluster',
    '-- PostgreSQL database cluster dump complete',
  ],
  ['postgres', 'CREATE TABLE t ();', 'load', undefined],
  ['mariadb', '/*M!999999\\- enable the sandbox mode */\n-- MariaDB dump 10.19', 'load', '-- Dump completed'],
] as const)('a dump for %s that starts with %j', (engine, head, task, ending) => {
  expect(formatOf(engine, head)).toEqual({ task, ending });
});
