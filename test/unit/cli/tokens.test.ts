import { afterEach, beforeEach, expect, test } from 'vitest';
import { FakeApi } from './api-fake.ts';
import { shoal } from './io-fake.ts';

const expiresAt = '2999-01-01T00:00:00Z';
const join = { id: 'j1', expiresAt, usedBy: [], maxUses: 1, revoked: false };
const robot = { id: 'r1', type: 'robot', name: 'ci', team: 'shop', role: 'developer', expiresAt };
const session = { id: 's1', type: 'session', user: 'ann', expiresAt };
const mesh = { id: 'prometheus', role: 'guest' };

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
  api
    .list('GET /v1/tokens', [join])
    .list('GET /v1/access-tokens', [robot, session])
    .list('GET /v1/credentials', [mesh]);
  for (const path of ['tokens', 'access-tokens', 'credentials', 'teams/shop/robots'])
    api.json(`POST /v1/${path}`, { token: 'secret' });
  for (const path of ['tokens/j1', 'access-tokens/r1', 'credentials/prometheus']) api.json(`DELETE /v1/${path}`, {});
});
afterEach(() => api.stop());

const run = (line: string, input?: string) =>
  shoal(api.url, line.split(' '), input === undefined ? {} : { input, isTty: true });
const changes = () => api.seen.filter(({ method }) => method !== 'GET');

test('ls shows every type that the caller may see', async () => {
  const { stdout } = await run('token ls');
  expect(stdout).toMatch(
    /r1 +active +robot +team shop.*s1 +active +session +ann.*prometheus +active +mesh.*j1 +ready +join/s,
  );
  api.problem('GET /v1/credentials', 403, 'forbidden', 'No');
  expect(await run('token ls --type all -q')).toMatchObject({ exitCode: 0, stdout: 'r1\ns1\nj1\n' });
  api.problem('GET /v1/credentials', 500, 'internal', 'No');
  expect((await run('token ls')).exitCode).toBe(1);
});

test.each([
  ['token ls --type robot', [robot]],
  ['token ls', [robot, session, { ...mesh, type: 'mesh' }, { ...join, type: 'join' }]],
  ['token ls --type personal,robot,session', [robot, session]],
  ['token ls --type mesh', [mesh]],
])('%s --json', async (line, items) => {
  expect(JSON.parse((await run(`${line} --json`)).stdout)).toEqual(items);
});

test.each([
  ['token create', 'tokens', { expiresInMs: 86_400_000, maxUses: 1 }],
  ['token create edge --type join --worker --uses 1', 'tokens', { name: 'edge', worker: true }],
  ['token create laptop --team shop', 'access-tokens', { name: 'laptop', team: 'shop' }],
  ['token create ci --type robot --team shop', 'teams/shop/robots', { name: 'ci', role: 'developer' }],
  ['token create prometheus --type mesh', 'credentials', { id: 'prometheus', role: 'guest' }],
])('%s posts to %s', async (line, path, body) => {
  expect(await run(line)).toMatchObject({ exitCode: 0, stdout: 'secret\n' });
  expect(changes()).toMatchObject([{ path: `/v1/${path}`, body }]);
});

test.each([
  ['token create --role guest', '--role does not apply to a join token'],
  ['token create ci --uses 2', '--uses does not apply to a personal token'],
  ['token create ci --type mesh --expires 1d', '--expires does not apply to a mesh token'],
  ['token create ci --type mesh --role developer', 'guest or admin'],
  ['token create ci --type join', 'of a worker'],
  ['token create ', 'a personal token needs a name'],
  ['token ls --type robots', "'robots' is not a token type"],
  ['token revoke r1 --type session --yes', 'not found'],
])('%s changes nothing', async (line, message) => {
  expect((await run(line)).stderr).toContain(message);
  expect(changes()).toEqual([]);
});

test.each([
  ['token revoke j1 --yes', undefined, 'tokens/j1'],
  ['token revoke r1', 'r1\n', 'access-tokens/r1'],
  ['token revoke r1 --type robot --yes', undefined, 'access-tokens/r1'],
  ['token revoke r1 --yes', undefined, 'access-tokens/r1'],
  ['token revoke prometheus --type mesh --yes', undefined, 'credentials/prometheus'],
])('%s revokes the token', async (line, input, path) => {
  expect((await run(line, input)).exitCode).toBe(0);
  expect(changes()).toMatchObject([{ method: 'DELETE', path: `/v1/${path}` }]);
});
