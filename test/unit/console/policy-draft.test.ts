import { expect, it } from 'vitest';
import {
  controlOf,
  draftOf,
  type PolicyDraft,
  policyOf,
  replacePolicy,
  rules,
} from '../../../console/screens/traffic/network/policy-draft.ts';
import { RoutePolicy } from '../../../protocol/schemas/traffic/route-policy.ts';

const full: Required<RoutePolicy> = {
  path: '/admin',
  allow: ['10.0.0.0/8', '2001:db8::/32'],
  deny: ['10.0.0.7'],
  basicAuth: [{ name: 'ann' }, { name: 'bob' }],
  teamOnly: true,
  forwardAuth: { stack: 'tools', app: 'auth', port: 9091, path: '/verify?rd=1', copyHeaders: ['Remote-User', 'X_Id'] },
  rateLimit: { requests: 10, periodMs: 90_000, burst: 20 },
  requestHeaders: { 'X-Env': 'test', Cookie: '' },
  responseHeaders: { 'Cache-Control': 'no-store, private' },
  redirect: { to: 'example.com', status: 302 },
  compress: true,
  maintenance: { body: ' Back soon\n', contentType: 'text/plain', allow: ['192.0.2.7'] },
};
const edit = (change: Partial<PolicyDraft>, before: RoutePolicy = full, others: RoutePolicy[] = []) =>
  policyOf({ ...draftOf(before, 'shop'), ...change }, { stack: 'shop', before, others });
const row = (name: string, value = '', mode = 'set') => ({ name, mode, value });

it('has a control for every field of a policy', () => {
  expect(['path', ...rules].sort()).toEqual(Object.keys(RoutePolicy.properties).sort());
});

it.each<RoutePolicy>([
  full,
  { maintenance: {}, redirect: { to: '/new' }, compress: false },
  { forwardAuth: { app: 'auth', port: 80 }, rateLimit: { requests: 1, periodMs: 1_000 } },
])('saves an untouched policy as it was: %#', (policy) => {
  expect(edit({}, policy)).toEqual({ value: policy, faults: new Map() });
});

it('sends only the rules that are on, and a password only if one was typed', () => {
  const basicAuth = [row('ann', '', 'password'), row('bob', ' new ', 'password'), row('cy', '{SHA}x ', 'hash')];
  expect(edit({ enabled: ['basicAuth'], path: '/', allow: 'nonsense', basicAuth })).toEqual({
    value: { basicAuth: [{ name: 'ann' }, { name: 'bob', password: ' new ' }, { name: 'cy', passwordHash: '{SHA}x' }] },
    faults: new Map(),
  });
});

it.each<[Partial<PolicyDraft>, string[]]>([
  [{ enabled: [] }, ['enabled']],
  [{ allow: ' ', deny: '10.0.0.0/33' }, ['allow', 'deny']],
  [{ path: '/Other/', enabled: ['compress'] }, ['path']],
  [{ basicAuth: [row('ann'), row('ann'), row('new')] }, ['basicAuth/1/name', 'basicAuth/2/value']],
  // The API could give the moved policy the password that ann has on /other.
  [{ path: '/moved' }, ['basicAuth/0/value']],
  [{ requestHeaders: [row('A', '1'), row('a', '2'), row('B')] }, ['requestHeaders/1/name', 'requestHeaders/2/value']],
  [{ authApp: '', authPort: '0', requests: '1.5' }, ['authApp', 'authPort', 'requests']],
])('refuses %j', (change, controls) => {
  const { faults } = edit(change, full, [{ path: '/other', basicAuth: [{ name: 'ann' }] }]);
  expect([...faults.keys()]).toEqual(controls);
});

const [mine, edited] = [
  { path: '/a', compress: true },
  { path: '/a', teamOnly: true },
];
const [theirs, changed] = [
  { path: '/b', teamOnly: true },
  { path: '/a', deny: ['10.0.0.7'] },
];
it.each([
  { what: 'an addition next to a new policy', current: [theirs], after: mine, saved: [mine, theirs] },
  {
    what: 'an edit next to a new policy',
    current: [theirs, mine],
    before: mine,
    after: edited,
    saved: [edited, theirs],
  },
  { what: 'a removal next to a new policy', current: [mine, theirs], before: mine, saved: [theirs] },
  { what: 'an addition whose path was taken', current: [changed], after: mine },
  { what: 'an edit of a changed policy', current: [changed], before: mine, after: edited },
  { what: 'an edit of a removed policy', current: [], before: mine, after: edited },
  { what: 'a removal of a changed policy', current: [changed], before: mine },
])("loses no other user's change in $what", ({ current, before, after, saved }) => {
  expect(replacePolicy(current, before, after)).toEqual(saved);
});

it.each([
  ['/0/allow/3', undefined, 'allow'],
  ['/0/basicAuth/1', 'bob', 'basicAuth/1/value'],
  ['/0/forwardAuth', undefined, 'authApp'],
  ['/0/forwardAuth/copyHeaders', 'TE', 'authHeaders'],
  ['/0/requestHeaders', 'Cookie', 'requestHeaders/1/name'],
  ['/0/requestHeaders/X-Env', undefined, 'requestHeaders/0/value'],
  ['/1/allow', undefined, undefined],
  ['', undefined, undefined],
])('shows an error about /options/policies%s at its control', (pointer, header, control) => {
  expect(controlOf(`/options/policies${pointer}`, header, draftOf(full, 'shop'))).toBe(control);
});
