import { expect, test } from 'vitest';
import { composeFiles } from '../../../../agent/data/databases/compose-files.ts';
import {
  connectionStringOf,
  engineOfImage,
  findEngine,
  majorVersionOf,
} from '../../../../protocol/data/database-engines.ts';
import { checkTemplate } from '../../../../protocol/templates/check-template.ts';
import { fakeTemplates } from '../../../framework/templates-fake.ts';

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

test.each([
  [`postgres:15@sha256:${'a'.repeat(64)}`, 'postgres'],
  ['ghcr.io/acme/postgis:18', 'postgres'],
  ['postgres/web:1', undefined],
  ['mysql:8', undefined],
])('an app of %s can become a database of the engine %s', (image, engine) => {
  expect(engineOfImage(image)).toBe(engine);
});

test('a connection string escapes its password', () => {
  const database = { stack: 'shop', name: 'db', engine: 'mongodb', user: 'app', databaseName: 'app' } as const;
  expect(connectionStringOf(database, 'a@b/c')).toBe(
    'mongodb://app:a%40b%2Fc@db.shop.internal:27017/app?authSource=admin',
  );
});

test.each(Object.entries(composeFiles))('loads the Compose file of %s without a warning', (_engine, text) => {
  const { document, notices } = checkTemplate(text, 'shop');
  expect(notices.filter(({ level }) => level !== 'note')).toEqual([]);
  expect(document).toBeDefined();
});

test.each(Object.keys(composeFiles))('the API points to shoal db instead of a template for %s', async (engine) => {
  await expect(fakeTemplates().get('shoal', engine)).rejects.toMatchObject({
    code: 'not-found',
    message: expect.stringContaining(`shoal db create STACK/NAME --engine ${engine}`),
  });
});

test.each([
  ['PostgreSQL ', 'postgres'],
  ['mysql', 'mariadb'],
  ['redis', 'redis'],
  ['valkey', 'valkey'],
  ['mongo', 'mongodb'],
  ['wordpress', undefined],
  ['', undefined],
])('the name %j means the engine %s', (name, engine) => expect(findEngine(name)).toBe(engine));
