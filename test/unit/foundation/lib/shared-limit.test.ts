import { expect, it } from 'vitest';
import { fairEvictions } from '../../../../agent/foundation/lib/core/fair-evictions.ts';
import { SharedLimit } from '../../../../agent/foundation/lib/shared-limit.ts';
import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';

const member = (user: string, ...teams: string[]): Tenant => ({ user, teams, isAdmin: false, teamCount: 2 });
const admin = { ...member('root'), isAdmin: true };

function fill(limit: SharedLimit, tenant: Tenant) {
  const slots = [];
  while (limit.hasRoomFor(tenant)) slots.push(limit.take(tenant));
  return slots;
}

it('leaves room for teammates and other teams, and names only the users of the own team', () => {
  const limit = new SharedLimit('shells', 100);
  expect(fill(limit, member('ann', 'red'))).toHaveLength(30);
  expect(() => limit.take(member('ann', 'red'))).toThrow('ann already uses 30 of the 100 shells');
  expect(fill(limit, member('bob', 'red'))).toHaveLength(15);
  expect(fill(limit, member('eve', 'blue'))).toHaveLength(15);
  expect(() => limit.take(member('cy', 'red'))).toThrow(/team red .* ann \(30\), bob \(15\)\. Others use 15/);
  expect(limit.hasRoomFor(member('cy', 'red', 'green'))).toBe(true);
});

it('keeps the reserve for mesh admins, however many teams there are', () => {
  const limit = new SharedLimit('shells', 100);
  for (let n = 0; n < 100; n++) fill(limit, member(`user${n}`, `team${n}`));
  expect(fill(limit, admin)).toHaveLength(10);
  expect(() => limit.take(admin)).toThrow('user0 (30)');
  expect(() => limit.take(member('late', 'late'))).toThrow('mostly by other users');
});

it('counts users without a team together', () => {
  const limit = new SharedLimit('shells', 100);
  expect(['a', 'b', 'c'].flatMap((user) => fill(limit, member(user)))).toHaveLength(45);
});

it.each([0, 1])('keeps shares and the reserve in a mesh with %i teams', (teamCount) => {
  const limit = new SharedLimit('shells', 100);
  const teams = ['red'].slice(0, teamCount);
  const tenants = [member('ann', ...teams), member('bob', ...teams), member('cy', ...teams), admin];
  expect(tenants.map((tenant) => fill(limit, { ...tenant, teamCount }).length)).toEqual([30, 15, 0, 55]);
});

it("gives a single team's own work everything, and frees a slot only once", () => {
  const [limit, tenant] = [new SharedLimit('shells', 100), { teams: ['red'], isAdmin: false, teamCount: 1 }];
  const slots = fill(limit, tenant);
  expect(slots).toHaveLength(100);
  slots[0]?.release();
  slots[0]?.release();
  expect(fill(limit, tenant)).toHaveLength(1);
});

it('evicts the oldest items of the owner who has the most', () => {
  expect(
    fairEvictions(
      ['b1', 'r1', 'r2', 'r3', 'r4'],
      2,
      (item) => item[0],
      () => 1,
    ),
  ).toEqual(['r1', 'r2']);
});

it('adds a slot for mesh admins to a limit that is too small for a reserve', () => {
  const limit = new SharedLimit('commits', 2, { adminSlots: 1 });
  const tenants = [member('ann', 'red'), member('eve', 'blue'), member('cy', 'green'), admin];
  expect(tenants.map((tenant) => fill(limit, tenant).length)).toEqual([1, 1, 0, 1]);
});
