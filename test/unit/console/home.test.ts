import { describe, expect, it } from 'vitest';
import { roleAllows } from '../../../agent/foundation/access/core/roles.ts';
import { matches, workloadsOf } from '../../../console/screens/health/overview/workloads.ts';
import { linkToPage, placeOf, sectionsFor } from '../../../console/shell/sections.ts';
import { parseRoute } from '../../../console/store/link.ts';
import { accessActions } from '../../../protocol/foundation/actions.ts';
import type { Database } from '../../../protocol/schemas/data/database.ts';
import type { Me } from '../../../protocol/schemas/foundation/credential.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import type { TeamRole } from '../../../protocol/schemas/tenancy/team.ts';
import type { AppItem } from '../../../protocol/schemas/workloads/app.ts';

describe('navigation', () => {
  const actionsOf = (role: TeamRole) => accessActions.filter((action) => roleAllows(role, action));
  const inTeam = (role: TeamRole): Me => ({
    id: 'ann',
    role: 'member',
    teams: [{ team: 'lab', role }],
    actions: actionsOf(role),
  });
  const users = {
    admin: { id: 'root', role: 'admin', actions: [...accessActions] },
    guest: { id: 'wall', role: 'guest', actions: actionsOf('guest') },
    teamAdmin: inTeam('admin'),
    developer: inTeam('developer'),
    teamGuest: inTeam('guest'),
    noTeam: { id: 'bob', role: 'member', actions: ['read'] },
  } satisfies Record<string, Me>;
  const links = (user: Me) => sectionsFor(user).flatMap(({ pages }) => pages.map(linkToPage));
  const all = 'home apps topology data network images hosts activity people settings';

  it.each<[keyof typeof users, string, string[]]>([
    ['admin', all, []],
    ['guest', all, ['#/audit', '#/settings?tab=notifications']],
    ['teamAdmin', all, ['#/access', '#/hosts?tab=releases', '#/network?tab=certificates']],
    ['developer', all, ['#/users', '#/audit', '#/settings?tab=registries', '#/settings?tab=forwarding']],
    ['teamGuest', 'home apps topology data network images activity people', ['#/apps?tab=secrets']],
    ['noTeam', 'home people', ['#/users', '#/quotas']],
  ])('gives %s the entries %s', (role, entries, hidden) => {
    expect(sectionsFor(users[role]).map(({ id }) => id)).toEqual(entries.split(' '));
    expect(links(users.admin)).toEqual(expect.arrayContaining(hidden));
    expect(links(users[role]).filter((link) => hidden.includes(link))).toEqual([]);
  });

  it.each([
    ['', 'home'],
    ['#/settings?tab=backups', 'data'],
    ['#/apps?tab=databases', 'data'],
    ['#/apps/shop/web?tab=databases', 'apps'],
    ['#/apps?tab=unknown', 'apps'],
    ['#/containers/abc/logs', 'apps'],
    ['#/builds/shop/web', 'images'],
    ['#/account', undefined],
  ])('puts %s under the entry %s', (hash, entry) => expect(placeOf(parseRoute(hash)).section?.id).toBe(entry));
});

const partial = <T>(fields: object) => fields as T;
const stack = (name: string, fields: object = {}) =>
  partial<Stack>({
    name,
    status: 'deployed',
    health: 'healthy',
    operationId: 'op_1',
    apps: [{ name: 'web', isFromSource: true, urls: [`https://${name}.test`] }],
    ...fields,
  });
const app = (stack: string, name: string, replicas = 0) =>
  partial<AppItem>({ stack, name, health: replicas > 0 ? 'down' : 'stopped', deployments: [{ replicas }] });
const database = (stack: string) => ({ stack, name: 'db', status: 'active', health: 'healthy' }) as Database;

it('shows each thing on Home once, failing ones first, with previews under their parent', () => {
  const stacks = [
    stack('blog'),
    stack('orphan-pr-1', { preview: { parent: 'orphan', number: 1 } }),
    stack('pay', { operationId: undefined, apps: [{ name: 'api', isFromSource: false, urls: [] }] }),
    stack('removed', { operationId: undefined, status: 'empty', apps: [] }),
    stack('shop', {
      health: 'degraded',
      apps: [...stack('shop').apps, { name: 'tool', isFromSource: false, urls: ['https://tool.test'] }],
    }),
    stack('shop-pr-7', { preview: { parent: 'shop', number: 7 } }),
  ];
  const apps = [app('shop', 'web'), app('shop', 'db'), app('shop', 'tool'), app('pay', 'api', 1)];
  const databases = [{ ...database('shop'), health: 'down' as const }, database('shop-pr-7'), database('shared')];
  const workloads = workloadsOf({ stacks, apps, databases, routes: [] }, () => undefined);
  expect(workloads.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
    'app pay/api',
    'stack shop',
    'stack blog',
    'stack orphan-pr-1',
    'app shop/tool',
    'database shared/db',
  ]);
  expect(workloads[1]).toMatchObject({
    urls: ['https://shop.test'],
    servingApps: ['shop/web'],
    previews: [{ name: 'shop-pr-7' }],
  });
  for (const text of ['PR-7', 'shop.test'])
    expect(workloads.filter((one) => matches(one, text)).map(({ name }) => name)).toEqual(['shop']);
});
