import { expect, it } from 'vitest';
import { missingConnectionIn } from '../../../protocol/data/add-postgres.ts';

it.each([
  ["KeyError: 'DATABASE_URL'\n[1] [ERROR] Worker failed to boot.", 'DATABASE_URL'],
  ['key not found: "DATABASE_URL" (KeyError)', 'DATABASE_URL'],
  ['ImproperlyConfigured: Set the DATABASE_URL environment variable', 'DATABASE_URL'],
  ['error: Environment variable not found: POSTGRES_URL.', 'POSTGRES_URL'],
  ['sh: DB_DSN: parameter not set', 'DB_DSN'],
  ['Connecting to DATABASE_URL\nconfig.json is missing', undefined],
  ["KeyError: 'SECRET_KEY'", undefined],
  ["KeyError: 'OTHER_DATABASE_URL'", undefined],
])('finds the missing connection variable in %j', (output, name) => {
  expect(missingConnectionIn(output)).toBe(name);
});
