import { expect, it } from 'vitest';
import { blankRestore, partsOf, restoreRequestOf } from '../../../console/screens/data/backups/restore-draft.ts';

const facts = { hostName: 'h1', isEmpty: false, sizeBytes: 1 };
const database = {
  name: 'db',
  engine: 'postgres',
  version: '17',
  image: 'postgres:17',
  user: 'app',
  databaseName: 'app',
} as const;
const volumes = [
  { ...facts, stack: 'shop', name: 'uploads' },
  { ...facts, stack: 'data', name: 'db-data-1', database },
];

it.each([
  [{}, ['uploads', 'data/db']],
  [{ stack: 'shop', part: 'uploads' }, ['uploads']],
  [{ stack: 'shop', part: 'db' }, []],
  [{ stack: 'data' }, ['data/db']],
  [{ stack: 'data', part: 'db-data-1' }, ['data/db']],
])('names the parts of a backup in the scope %j', (scope, parts) => {
  expect(partsOf({ stack: 'shop', volumes }, scope)).toEqual(parts);
});

const replacing = { allowMissing: false, allowShared: false, skipBackup: false };

it.each([
  [
    { as: 'hidden', secrets: 'HIDDEN' },
    { ...replacing, skip: ['b'] },
  ],
  [{ isDataOnly: true }, { ...replacing, isDataOnly: true, only: ['a'] }],
  [
    { to: 'volume', into: 'blog/old' },
    { ...replacing, only: ['a'], into: { stack: 'blog', name: 'old' } },
  ],
  [
    { to: 'fork', as: 'copy', skipBackup: true },
    { allowMissing: false, as: 'copy', skip: ['b'], secrets: [], lift: [], ttlMs: 0 },
  ],
  [{ to: 'fork' }, undefined],
  [{ to: 'volume', into: 'blog/old', parts: ['a', 'b'] }, undefined],
  [{ parts: [] }, undefined],
  [{ deadline: 'soon' }, undefined],
])('builds the restore request of %j', (change, request) => {
  expect(restoreRequestOf({ ...blankRestore, parts: ['a'], ...change }, ['a', 'b'])).toEqual(request);
});
