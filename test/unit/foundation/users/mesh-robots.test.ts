import { expect, it } from 'vitest';
import { may } from '../../../../agent/foundation/access/core/access.ts';
import { replaceRootToken, revokeRootTokens } from '../../../../agent/foundation/access/core/root-tokens.ts';
import { findMeshRobot, tokenActor } from '../../../../agent/foundation/access/core/token-actor.ts';
import { meshRobot } from '../../../framework/mesh-robot.ts';
import { newWorld, validateRecord, type World } from '../../../framework/model-world.ts';

const YEAR_MS = 365 * 86_400_000;
const create = (name: string, role: 'admin' | 'guest' = 'guest') => meshRobot(name, role).command;
const find = (world: World, name: string) => findMeshRobot(world, name) ?? expect.unreachable();
const revoke = (world: World, name: string) =>
  world.try({ kind: 'access-token.revoke', accessToken: find(world, name).id });

it('stores the hash of its token, never returns it, and does not expire', () => {
  const world = newWorld();
  const { body } = world.do({ ...create('grafana'), description: 'for dashboards' });
  expect(body).toMatchObject({ name: 'grafana', meshRole: 'guest', description: 'for dashboards' });
  expect(body).not.toHaveProperty('secretHash');
  const actor = tokenActor(world, find(world, 'grafana'), world.context().nowMs + 100 * YEAR_MS);
  expect(actor).toMatchObject({ id: 'grafana', role: 'guest' });
});

it('has a unique name, which is free again after it is revoked or has expired', () => {
  const world = newWorld();
  world.do(create('grafana'));
  for (const name of ['grafana', 'root-h1', 'shoal'])
    expect(world.ask(create(name, 'admin'))).toMatchObject({ code: 'already-exists' });
  revoke(world, 'grafana');
  world.do({ ...create('grafana'), expiresInMs: 1_000 });
  world.do(create('grafana', 'admin'));
  expect(world.list('accesstokens/')).toMatchObject([{ value: { meshRole: 'admin' } }]);
});

it.each([{ team: 'red' }, { role: 'admin' }] as const)('cannot also have %j', (extra) => {
  expect(newWorld().ask({ ...create('ci'), ...extra })).toMatchObject({ code: 'invalid-request' });
});

it('cannot be revoked if it is the last admin that never expires', () => {
  const world = newWorld();
  for (const name of ['ann', 'bob']) world.do(create(name, 'admin'));
  world.do(create('grafana'));
  world.do({ ...create('brief', 'admin'), expiresInMs: YEAR_MS });
  world.do({ ...create('pusher', 'admin'), scope: 'registry' });
  expect(revoke(world, 'ann').ok).toBe(true);
  expect(revoke(world, 'bob')).toMatchObject({ code: 'conflict' });
  expect(revoke(world, 'brief').ok).toBe(true);
});

it.each([
  'robot.create',
  'invitation.create',
  'oidc.put',
  'oidc.delete',
  'sign-in-policy.put',
  'sign-in-policy.delete',
] as const)('may perform %s only if it never expires', (action) => {
  const world = newWorld();
  world.do(create('boss', 'admin'));
  world.do({ ...create('brief', 'admin'), expiresInMs: YEAR_MS });
  const actors = ['boss', 'brief'].map((name) => tokenActor(world, find(world, name), 0) ?? expect.unreachable());
  expect(actors.map((actor) => may(actor, action, { type: 'mesh' }, world).ok)).toEqual([true, false]);
});

it("replaces root's token on a host, and revokes it with the host", () => {
  const world = newWorld();
  const createdAt = '2030-01-01T00:00:00.000Z';
  for (const digit of ['1', '2'])
    world.apply(replaceRootToken(world, 'h'.repeat(63), { hostId: 'host', createdAt, secretHash: digit.repeat(64) }));
  const tokens = world.list('accesstokens/');
  expect(tokens).toMatchObject([{ value: { secretHash: '2'.repeat(64), meshRole: 'admin' } }]);
  for (const { key, value } of tokens) expect(validateRecord(key, value)).toBeUndefined();
  world.apply(revokeRootTokens(world, 'host'));
  expect(world.list('accesstokens/')).toEqual([]);
});
