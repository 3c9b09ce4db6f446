import { expect, it } from 'vitest';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { accountOf, holderOf } from '../../../../agent/tenancy/quotas/shares/core/accounts.ts';
import { demandsOf } from '../../../../agent/tenancy/quotas/shares/core/demands.ts';
import { ShareLedger } from '../../../../agent/tenancy/quotas/shares/core/share-ledger.ts';

const HOUR_MS = 3_600_000;
const records = {
  'owners/stack/shop': { team: 'red' },
  'owners/namespace/shop': { team: 'red' },
  'users/ann': { id: 'a', role: 'member' },
  'memberships/ann/red': { team: 'red' },
  'memberships/ann/blue': { team: 'blue' },
  'users/bob': { id: 'b', role: 'member' },
  'invitedusers/b': { team: 'red' },
  'users/root': { id: 'c', role: 'admin' },
};
const view = overlay(
  { get: () => undefined, list: () => [], listReadable: () => [] },
  Object.entries(records).map(([key, value]) => ({ key, value })),
);

it.each([
  ['deleted/files/shop/web/abc/0001', {}, 'team/red'],
  ['history/stacks/shop/0001', {}, 'team/red'],
  ['tags/shop/web/1', {}, 'team/red'],
  ['tags/shop/1', {}, undefined],
  ['manifests/blue.team.shoal/docker.io/library/nginx/sha256:1', {}, 'team/blue'],
  ['tags/anonymous.shoal/docker.io/library/nginx/1', {}, 'user/anonymous'],
  ['operations/1', { namespace: 'shop', actor: 'ann' }, 'team/red'],
  ['operations/2', { stack: 7, namespace: null }, undefined],
  ['idempotency/1', { keys: ['operations/1', 'apps/shop/web', 'senders/ann'] }, 'team/red'],
  ['idempotency/2', { keys: [null, 'senders/robot:blue/ci'] }, 'team/blue'],
  ['accesstokens/1', { user: 'ann', team: 'red' }, 'user/ann'],
  ['users/bob', {}, 'team/red'],
  ['sshkeys/1', { owner: 'root' }, undefined],
])('counts %s with %j for %s', (key, fields, holder) => {
  const account = accountOf(key, () => fields);
  expect(account && holderOf(view, account)).toBe(holder);
});

it('counts a deletion until the catalog could drop its tombstone', () => {
  const ledger = new ShareLedger();
  ledger.apply({ key: 'apps/shop/web', deletedAtMs: 0 }, 2 * HOUR_MS - 1);
  expect([...ledger.useOf('deletions').byAccount]).toEqual([['stack/shop', 1]]);
  ledger.expire(2 * HOUR_MS);
  expect(ledger.useOf('deletions').total).toBe(0);
});

it("needs room in the new team's shares for a transferred stack", () => {
  const [ledger, key] = [new ShareLedger(), 'routes/shop/web/1'];
  ledger.apply({ key, after: { key, sizeBytes: 500, isOnDisk: false, value: '{}' } }, 0);
  const transfer = { key: 'owners/stack/shop', value: { kind: 'stack', name: 'shop', team: 'blue' } };
  expect(demandsOf({ view, ledger, teamCount: 2 }, [transfer], [])).toMatchObject([
    { limit: 'catalog-memory', holder: 'team/blue', amount: 500 },
    { limit: 'catalog-records', amount: 1 },
    { limit: 'routes', amount: 1 },
  ]);
});
