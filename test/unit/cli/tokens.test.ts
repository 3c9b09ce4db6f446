import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const expiresAt = '2999-01-01T00:00:00Z';
const join = { id: 'j1', expiresAt, usedBy: [], maxUses: 1, revoked: false };
const robot = { id: 'r1', type: 'robot', name: 'ci', team: 'shop', role: 'developer', expiresAt };
const session = { id: 's1', type: 'session', user: 'ann', expiresAt };
const mesh = { id: 'm1', type: 'robot', name: 'prometheus', meshRole: 'guest' };
const link = { id: 'i1', user: 'bob', role: 'admin', expiresAt };

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
  api
    .list('GET /v1/tokens', [join])
    .list('GET /v1/access-tokens', [robot, session, mesh])
    .list('GET /v1/invitations', [link]);
  for (const path of ['tokens', 'access-tokens']) api.json(`POST /v1/${path}`, { token: 'secret' });
  for (const path of ['tokens/j1', 'access-tokens/r1', 'access-tokens/m1', 'invitations/i1'])
    api.json(`DELETE /v1/${path}`, {});
});
afterEach(() => api.stop());

const run = (line: string, input?: string) =>
  shoal(api.url, line.split(' '), input === undefined ? {} : { input, isTty: true });
const changes = () => api.seen.filter(({ method }) => method !== 'GET');

test('ls shows every type that the caller may see', async () => {
  const { stdout } = await run('token ls');
  expect(stdout).toMatch(
    /r1 +active +robot +team shop.*s1 +active +session +ann.*m1 +active +robot.*mesh guest.*i1 +ready +invitation +bob.*j1 +ready +join/s,
  );
  api.problem('GET /v1/tokens', 403, 'forbidden', 'No');
  expect(await run('token ls --type all -q')).toMatchObject({ exitCode: 0, stdout: 'r1\ns1\nm1\ni1\n' });
  api.problem('GET /v1/tokens', 500, 'internal', 'No');
  expect((await run('token ls')).exitCode).toBe(1);
});

test.each([
  ['token ls --type robot', [robot, mesh]],
  ['token ls', [robot, session, mesh, { ...link, type: 'invitation' }, { ...join, type: 'join' }]],
  ['token ls --type personal,robot,session', [robot, session, mesh]],
  ['token ls --type invitation', [link]],
  ['token ls --user Ann', [session]],
])('%s --json', async (line, items) => {
  expect(JSON.parse((await run(`${line} --json`)).stdout)).toEqual(items);
});

test.each([
  ['token create', 'tokens', { expiresInMs: 86_400_000, maxUses: 1 }],
  ['token create edge --type join --worker --uses 1', 'tokens', { name: 'edge', worker: true }],
  ['token create laptop --team shop', 'access-tokens', { name: 'laptop', team: 'shop' }],
  [
    'token create ci --type robot --team shop',
    'access-tokens',
    { type: 'robot', team: 'shop', name: 'ci', role: 'developer' },
  ],
  [
    'token create prometheus --mesh-role guest',
    'access-tokens',
    { type: 'robot', name: 'prometheus', meshRole: 'guest' },
  ],
])('%s posts to %s', async (line, path, body) => {
  expect(await run(line)).toMatchObject({ exitCode: 0, stdout: 'secret\n' });
  expect(changes()).toMatchObject([{ path: `/v1/${path}`, body }]);
});

test.each([
  ['token create --role guest', '--role does not apply to a join token'],
  ['token create ci --uses 2', '--uses does not apply to a personal token'],
  ['token create ci --type robot --role admin', 'needs a team or a mesh role'],
  ['token create ci --mesh-role guest --team shop', 'cannot be used with'],
  ['token create ci --type personal --mesh-role guest', 'does not apply to a personal token'],
  ['token rm j1', '--confirm=j1'],
  ['token rm ci --yes', 'not found'],
  ['token rm s1 --other-sessions', 'either'],
  ['token create ci --type join', 'of a worker'],
  ['token create ', 'a personal token needs a name'],
  ['token ls --type robots', "'robots' is not a token type"],
  ['token rm r1 --type session --yes', 'not found'],
])('%s changes nothing', async (line, message) => {
  expect((await run(line)).stderr).toContain(message);
  expect(changes()).toEqual([]);
});

test.each([
  ['token rm j1 --yes', undefined, 'tokens/j1'],
  ['token rm r1', 'r1\n', 'access-tokens/r1'],
  ['token rm r1 --type robot --yes', undefined, 'access-tokens/r1'],
  ['token rm r1 --yes', undefined, 'access-tokens/r1'],
  ['token rm prometheus --yes', undefined, 'access-tokens/m1'],
  ['token rm i1 --yes', undefined, 'invitations/i1'],
])('%s revokes the token', async (line, input, path) => {
  expect((await run(line, input)).exitCode).toBe(0);
  expect(changes()).toMatchObject([{ method: 'DELETE', path: `/v1/${path}` }]);
});

test.each([
  [{ status: 'dead' }, true],
  [{ status: 'alive' }, false],
  [{ status: 'dead', worker: {} }, false],
])('with the host %j, user rm warns against using the name again: %s', async (host, isWarned) => {
  api.json('DELETE /v1/users/ann', {}).list('GET /v1/hosts', [host]);
  const { exitCode, stderr } = await run('user rm ann --yes');
  expect(exitCode).toBe(0);
  expect(stderr.includes('Do not create another user ann')).toBe(isWarned);
});
