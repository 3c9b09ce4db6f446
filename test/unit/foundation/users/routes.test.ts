import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { Api } from '../../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { limits } from '../../../../protocol/limits.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';

const password = 'correct horse';
let mesh: MemoryMesh;
let api: Api;
/** The tokens of a robot with the mesh role admin, and of the sessions of an admin and a developer of the team `red`. */
let boss: string;
let ann: string;
let bob: string;

async function ask(token: string, route: string, payload?: object) {
  const [method, path] = route.split(' ') as ['GET', string];
  const headers = { authorization: `Bearer ${token}` };
  const response = await api.inject({ method, url: `/v1/${path}`, headers, ...(payload && { payload }) });
  return { ...JSON.parse(response.body || '{}'), status: response.statusCode };
}
const status = async (...request: Parameters<typeof ask>) => (await ask(...request)).status;
const accept = ({ secret }: { secret: string }, user: string) =>
  ask('', 'POST sessions/invitation', { secret, user, password });
const setRole = (role: 'guest' | 'developer' | 'admin') =>
  mesh.run(1, { kind: 'membership.put', team: 'red', user: 'bob', role });

async function expectStreamToEnd(token: string, cause: () => Promise<unknown>): Promise<void> {
  const response = await api.inject({
    url: '/v1/changes',
    headers: { authorization: `Bearer ${token}` },
    payloadAsStream: true,
  });
  expect(response.statusCode).toBe(200);
  await cause();
  await mesh.advance(100);
  await text(response.stream());
}

beforeAll(async () => {
  mesh = await MemoryMesh.start({ hosts: 1 });
  api = await createApi({ platform: mesh.host(1).platform, log: silentLog });
  boss = await createMeshRobot(mesh, 'boss', 'admin');
  for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
  ann = (await accept(await ask(boss, 'POST invitations', { team: 'red', teamRole: 'admin' }), 'ann')).token;
  bob = (await accept(await ask(ann, 'POST invitations', { team: 'red' }), 'bob')).token;
});

afterAll(() => api.close().finally(() => mesh.stop()));

it('an existing user joins by their own consent, or because a mesh admin adds them', async () => {
  const { token: kim } = await accept(await ask(boss, 'POST invitations', {}), 'kim');
  const add = (token: string) => status(token, 'PUT teams/red/members/kim', { role: 'guest' });
  const join = (token: string) => status(token, 'POST me/team-invitations/red', { isAccepted: true });
  const remove = () => status(ann, 'DELETE teams/red/members/kim');
  expect([await add(ann), await add(ann), await join(ann), await status(kim, 'GET teams/red')]).toEqual([
    202, 202, 404, 404,
  ]);
  expect(await status(ann, 'PUT teams/red', { owner: 'kim' })).toBe(409);
  expect((await ask(kim, 'GET me/team-invitations')).items).toMatchObject([{ team: 'red', invitedBy: 'ann' }]);
  expect((await ask(bob, 'GET me/team-invitations')).items).toEqual([]);
  const declined = await status(kim, 'POST me/team-invitations/red', { isAccepted: false });
  expect([declined, await join(kim)]).toEqual([204, 404]);
  expect([await add(ann), await remove(), await join(kim)]).toEqual([202, 204, 404]);
  await setRole('admin');
  expect(await add(bob)).toBe(202);
  await setRole('developer');
  expect(await join(kim)).toBe(404);
  expect([await add(ann), await join(kim), await status(kim, 'GET teams/red')]).toEqual([202, 200, 200]);
  expect([await remove(), await join(kim), await add(boss)]).toEqual([204, 404, 201]);
  await ask(boss, 'DELETE users/kim');
});

it('a team admin invites only new members, to their own team', async () => {
  expect(await status(ann, 'POST invitations', {})).toBe(403);
  expect(await status(ann, 'POST invitations', { team: 'red', role: 'admin' })).toBe(403);
  expect(await status(ann, 'POST invitations?team=red', { team: 'blue' })).toBe(404);
  expect(await status(bob, 'POST invitations', { team: 'red' })).toBe(403);
  expect(await status(ann, 'POST users/bob/password-reset')).toBe(403);
  expect((await accept(await ask(ann, 'POST invitations', { team: 'red' }), 'bob')).status).toBe(409);
});

it('users and robots of the mesh cannot share a name', async () => {
  expect(await status(boss, 'POST invitations', { user: 'boss' })).toBe(409);
  expect(await status(boss, 'POST access-tokens', { name: 'ann', meshRole: 'guest' })).toBe(409);
});

it('a robot is created only by an admin of its team or of the mesh', async () => {
  const create = (token: string, fields: object) =>
    status(token, 'POST access-tokens', { type: 'robot', name: 'r', ...fields });
  expect(await create(bob, { team: 'red', role: 'guest' })).toBe(403);
  expect(await create(ann, { team: 'blue', role: 'guest' })).toBe(404);
  expect(await create(ann, { meshRole: 'guest' })).toBe(403);
  expect(await create(ann, { team: 'red', role: 'guest', meshRole: 'admin' })).toBe(403);
  expect(await create(ann, { role: 'admin' })).toBe(400);
});

it('a developer claims a free name, but transfers none', async () => {
  const give = (name: string, body: object, token = bob) => status(token, `PUT owners/stack/${name}`, body);
  expect([await give('free', { team: 'red' }), await give('free', { team: 'red' })]).toEqual([200, 200]);
  expect([await give('free', { team: 'blue' }), await give('other', { team: 'blue' })]).toEqual([403, 404]);
  expect([await give('blue', { team: 'red' }, ann), await give('blue', { team: 'red', from: 'blue' }, ann)]).toEqual([
    409, 404,
  ]);
  expect(await status(ann, 'PUT owners/domain/example.com', { team: 'red' })).toBe(404);
});

it('a link stops working when its inviter is demoted', async () => {
  await setRole('admin');
  const link = await ask(bob, 'POST invitations', { team: 'red' });
  await setRole('developer');
  expect((await accept(link, 'eve')).status).toBe(403);
});

it("a personal token has the lower of its own role and its user's current one", async () => {
  const { token } = await ask(bob, 'POST access-tokens', { name: 'laptop', role: 'developer' });
  await setRole('admin');
  expect((await ask(token, 'GET me')).teams).toEqual([{ team: 'red', role: 'developer' }]);
  await expectStreamToEnd(token, () => setRole('guest'));
  expect((await ask(token, 'GET me')).actions).not.toContain('app.deploy');
  expect(await status(bob, 'POST access-tokens', { name: 'other', team: 'blue' })).toBe(404);
});

it('a token cannot create another, and only its managers see it', async () => {
  for (const kind of [{}, { type: 'robot', team: 'red' }]) {
    const { token, id } = await ask(ann, 'POST access-tokens', { ...kind, name: 'ci', role: 'admin' });
    expect(await status(token, 'POST access-tokens', { ...kind, name: 'again', role: 'guest' })).toBe(403);
    expect(await status(token, 'POST invitations', { team: 'red' })).toBe(403);
    expect((await ask(token, 'GET access-tokens')).items).toEqual([]);
    expect(await status(bob, `DELETE access-tokens/${id}`)).toBe(404);
    await expectStreamToEnd(token, () => ask(ann, `DELETE access-tokens/${id}`));
  }
  expect(JSON.stringify(await ask(boss, 'GET access-tokens'))).not.toMatch(/secret|shoal_/);
});

it('expired and forged tokens, cookies, and the robots of a recreated team are refused', async () => {
  const brief = await ask(ann, 'POST access-tokens', { name: 'brief', expiresInMs: 5_000 });
  await expectStreamToEnd(brief.token, () => mesh.advance(61_000));
  const robot = await ask(boss, 'POST access-tokens', { type: 'robot', team: 'blue', name: 'ci', role: 'admin' });
  await mesh.run(1, { kind: 'team.delete', team: 'blue' });
  await mesh.run(1, { kind: 'team.put', team: 'blue' });
  for (const token of [brief.token, robot.token, ann.replace('_', '_x')])
    expect(await status(token, 'GET me')).toBe(401);
  expect((await api.inject({ url: '/v1/me', cookies: { 'shoal-token': ann } })).statusCode).toBe(401);
});

it('a reset link works once and ends the earlier sessions; signing out ends the new one', async () => {
  const link = await ask(boss, 'POST users/bob/password-reset');
  const { token } = await accept(link, 'bob');
  expect((await accept(link, 'bob')).status).toBe(403);
  await expectStreamToEnd(token, () => ask(token, 'DELETE sessions/current'));
  for (const each of [bob, token]) expect(await status(each, 'GET me')).toBe(401);
});

it("a team's owner cannot be removed", async () => {
  await mesh.run(1, { kind: 'team.put', team: 'red', owner: 'ann' });
  expect((await ask(boss, 'DELETE users/ann')).detail).toContain('Transfer the team');
});

it('a flood from one address is limited, and does not lock the user out', async () => {
  const guess = {
    method: 'POST',
    url: '/v1/sessions',
    remoteAddress: '10.0.0.9',
    payload: { user: 'ann', password: 'x' },
  } as const;
  const responses = await Promise.all(Array.from({ length: 50 }, () => api.inject(guess)));
  expect(responses.filter(({ statusCode }) => statusCode !== 429)).toHaveLength(limits.signInFailuresPerAddress);
  expect(await status('', 'POST sessions', { user: 'Ann', password })).toBe(201);
  expect((await ask('', 'POST sessions', { user: 'nobody', password })).detail).toBe(responses[0]?.json().detail);
});
