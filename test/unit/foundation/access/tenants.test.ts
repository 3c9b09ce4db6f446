import { expect, it } from 'vitest';
import { tenantOf } from '../../../../agent/foundation/access/core/tenants.ts';
import { accessTokenRecords, userRecords } from '../../../../agent/foundation/access/records.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';

it.each([
  ['member', 'ann'],
  ['admin', 'robot:red/ci'],
])('counts the robot of a mesh %s for %s', (role, user) => {
  const records = new Map<unknown, object>([
    [userRecords.key('ann'), { name: 'ann', id: 'a1', role }],
    [accessTokenRecords.key('b2'), { type: 'robot', team: 'red', createdBy: 'ann' }],
  ]);
  const view = {
    get: (key: unknown) => records.get(key),
    list: () => [],
    listReadable: () => [],
  } as unknown as CatalogView;
  expect(tenantOf(view, { id: 'robot:red/ci', role: 'member', revision: 'token:b2' }).user).toBe(user);
});
