import { expect, it } from 'vitest';
import { roleAllows, roleNeededFor } from '../../../agent/foundation/access/core/roles.ts';
import { actions } from '../../../console/shell/search/actions.ts';
import { findActions, type Subject } from '../../../console/shell/search/find-actions.ts';
import { findTargets } from '../../../console/shell/search/find-targets.ts';
import { actionTexts } from '../../../console/text/action-text.ts';
import { accessActions } from '../../../protocol/foundation/actions.ts';

const targets = [
  ...['shop/old-web', 'shop/webhooks', 'shop/web'].map((name) => ({ name, kind: 'Apps', href: '' })),
  { name: 'h1', kind: 'Hosts', href: '', keywords: '10.0.0.1' },
];

it.each([
  [' WEB ', ['shop/web', 'shop/webhooks', 'shop/old-web']],
  ['app old', ['shop/old-web']],
  ['10.0', ['h1']],
  ['.*', []],
])('searching for "%s" finds %j', (query, names) => {
  expect(findTargets(targets, query).map(({ name }) => name)).toEqual(names);
});

it('keeps the best match when it limits the results', () => {
  const many = Array.from({ length: 100 }, (_, index) => ({ name: `web-${index}`, kind: '', href: '' }));
  const found = findTargets([...many, ...targets], 'web');
  expect(found).toHaveLength(30);
  expect(found[0]?.name).toBe('shop/web');
});

it('puts an action after an exact name, and before the start of a name only if its word is complete', () => {
  const namesFor = (query: string, isExact: boolean) =>
    findTargets(targets, query, [{ name: 'action', kind: '', href: '', isExact }]).map(({ name }) => name);
  expect(namesFor('web', true)).toEqual(['shop/web', 'action', 'shop/webhooks', 'shop/old-web']);
  expect(namesFor('we', false)).toEqual(['shop/webhooks', 'shop/web', 'action', 'shop/old-web']);
});

const subjects: Subject[] = [
  { name: 'shop', path: ['shop'], kinds: ['stack', 'ownStack', 'gitStack'], team: 'red' },
  { name: 'data', path: ['data'], kinds: ['stack', 'ownStack'], team: 'blue' },
  { name: 'shop/web', path: ['shop', 'web'], kinds: ['app', 'service', 'job', 'cronJob', 'database'], team: 'red' },
  { name: 'h1', path: ['id'], kinds: ['host'], team: undefined },
];
const admin = { role: 'admin' as const, actions: [...accessActions] };
const choicesOf = (query: string, user: Parameters<typeof findActions>[1] = admin) =>
  findActions(query, user, subjects)[0]?.subjects?.map(({ name }) => name);

it.each([
  ['restore', 'restore'],
  ['rest', 'restore'],
  ['restore my database', 'restore'],
  ['backups', 'restore'],
  ['back up', 'backUp'],
  ['ENV', 'variables'],
  ['set environment variables', 'variables'],
  ['.env', 'variables'],
  ['cron', 'addCronJob'],
  ['scheduled tasks', 'addCronJob'],
  ['add a custom domain', 'addRoute'],
  ['rollback', 'rollBack'],
  ['exec', 'shell'],
  ['new server', 'addHost'],
  ['postgres', 'addDatabase'],
  ['恢复', 'restore'],
  ['如何还原数据库', 'restore'],
  ['修改环境变量', 'variables'],
  ['定时任务', 'addCronJob'],
  ['绑定域名', 'addRoute'],
  ['重启shop', 'restart'],
  ['', undefined],
  ['shop', undefined],
  ['restore nothing', undefined],
  ['.*', undefined],
])('the first action for "%s" is %s', (query, id) => {
  expect(findActions(query, admin, subjects)[0]?.id).toBe(id);
});

it('finds every action by its name in each language', () => {
  for (const [id, { en, zh }] of Object.entries(actionTexts))
    for (const [name] of [en, zh]) expect(findActions(name, admin, subjects).map((each) => each.id)).toContain(id);
});

it('narrows the subjects to those that the query names, also if the name is a synonym', () => {
  expect(['restore', 'sho restore', 'restore data'].map((query) => choicesOf(query))).toEqual([
    ['shop', 'data'],
    ['shop'],
    ['data'],
  ]);
});

it("offers an action only where the user's role in the team allows it", () => {
  const teams = [
    { team: 'red', role: 'developer' as const },
    { team: 'blue', role: 'guest' as const },
  ];
  const user = {
    role: 'member' as const,
    teams,
    actions: accessActions.filter((each) => roleAllows('developer', each)),
  };
  expect(choicesOf('restore', user)).toEqual(['shop']);
  expect(choicesOf('logs', user)).toEqual(['shop', 'data']);
  expect(findActions('add host', user, subjects).map(({ id }) => id)).not.toContain('addHost');
  const alsoAdmin = { ...admin, ...user, teams: [...teams, { team: 'green', role: 'admin' as const }] };
  expect(choicesOf('share', { ...alsoAdmin, actions: admin.actions })).toBeUndefined();
});

it('agrees with the agent about the role that an action on a subject needs', () => {
  for (const [id, { permission, subject, isForAdmins }] of Object.entries(actions)) {
    if (subject === undefined || permission === 'read') continue;
    expect(roleNeededFor(permission), id).toBe(isForAdmins ? 'admin' : 'developer');
  }
});
