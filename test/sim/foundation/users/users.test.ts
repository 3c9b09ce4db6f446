import { expect, it } from 'vitest';
import { sshKeyActor } from '../../../../agent/foundation/access/core/ssh-key-actor.ts';
import { idOfHash } from '../../../../agent/foundation/access/core/token-actor.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';

const actorOn = (mesh: MemoryMesh, host: number, token: string) =>
  mesh.settle(mesh.host(host).platform.authenticate(token));

/** Creates an invitation, and returns a function that accepts it and returns the session's token. */
async function invite(mesh: MemoryMesh, role: 'admin' | 'member' = 'member') {
  const { newSecret } = mesh.host(1).platform.users;
  const link = newSecret().secretHash;
  await mesh.run(1, { kind: 'invitation.create', role, secretHash: link });
  return async (user: string, host = 1) => {
    const { token, secretHash } = newSecret();
    await mesh.begin(host, {
      kind: 'invitation.accept',
      invitation: idOfHash(link),
      user,
      passwordHash: '',
      secretHash,
    });
    return token;
  };
}

const addUser = async (mesh: MemoryMesh, user: string, role?: 'admin') => mesh.settle((await invite(mesh, role))(user));
const successes = async (mesh: MemoryMesh, attempts: Promise<unknown>[]) =>
  (await mesh.settle(Promise.allSettled(attempts))).filter(({ status }) => status === 'fulfilled').length;

it('a session works at once on every host, and on none after its user is removed', () =>
  onMesh({ hosts: 5 }, async (mesh) => {
    const token = await addUser(mesh, 'ann+ops@example.com');
    const actors = () => mesh.settle(Promise.all(mesh.hosts.map(({ platform }) => platform.authenticate(token))));
    expect(await actors()).not.toContain(undefined);
    await mesh.run(2, { kind: 'user.delete', user: 'ann+ops@example.com' });
    await mesh.advance(3_000);
    expect((await actors()).filter(Boolean)).toEqual([]);
  }));

it('a link creates one user and one admin remains, despite concurrent requests', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const accept = await invite(mesh);
    expect(await successes(mesh, [accept('eve', 2), accept('fay', 3)])).toBe(1);
    await addUser(mesh, 'ann', 'admin');
    await addUser(mesh, 'bob', 'admin');
    const removal = mesh.begin(2, { kind: 'user.delete', user: 'ann' });
    const demotion = mesh.begin(3, { kind: 'user.update', user: 'bob', role: 'member' });
    expect(await successes(mesh, [removal, demotion])).toBe(1);
  }));

it.for(['link', 'promotion'])('links for the first admin end when the mesh gets an admin by %s', (way) =>
  onMesh({ hosts: 3 }, async (mesh) => {
    const { users } = mesh.host(1).platform;
    const listed = () => users.invitationsManagedBy({ id: 'root', role: 'admin' }).map(({ user }) => user);
    await addUser(mesh, 'ann');
    const [used, forgotten] = [await invite(mesh, 'admin'), await invite(mesh, 'admin')];
    const { secretHash } = users.newSecret();
    await mesh.run(1, { kind: 'invitation.create', role: 'admin', user: 'cy', secretHash });
    if (way === 'link') await mesh.settle(used('bob'));
    else await mesh.run(1, { kind: 'user.update', user: 'ann', role: 'admin' });
    await expect(mesh.settle(forgotten('eve', 2))).rejects.toMatchObject({ code: 'forbidden' });
    await mesh.advance(3_000);
    expect(listed()).toEqual(['cy']);
    // Root can still recover a lost admin account.
    await addUser(mesh, 'dan', 'admin');
  }),
);

it('a change of roles across a partition keeps a new user of that name, and a demotion wins', () =>
  onMesh({ hosts: 4 }, async (mesh) => {
    for (const name of ['ann', 'bob', 'eve']) await addUser(mesh, name, 'admin');
    await mesh.advance(3_000);
    mesh.partition([1, 2], [3, 4]);
    await mesh.advance(30_000);
    await mesh.run(1, { kind: 'user.delete', user: 'ann' });
    const token = await addUser(mesh, 'ann');
    await mesh.run(1, { kind: 'user.update', user: 'bob', role: 'member' });
    await mesh.advance(1_000);
    for (const user of ['ann', 'bob']) await mesh.run(3, { kind: 'user.update', user, role: 'admin' });
    mesh.heal();
    await mesh.advance(60_000);
    expect(await actorOn(mesh, 3, token)).toMatchObject({ role: 'member' });
    expect(
      mesh
        .host(3)
        .platform.users.list()
        .map(({ name, role }) => `${name} ${role}`)
        .sort(),
    ).toEqual(['ann member', 'bob member', 'eve admin']);
  }));

it('a removal wins over later edits across a partition, and a new user of that name inherits nothing', () =>
  onMesh({ hosts: 4 }, async (mesh) => {
    await mesh.run(1, { kind: 'team.put', team: 'red' });
    const old = await addUser(mesh, 'ann');
    await mesh.advance(3_000);
    mesh.partition([1, 2], [3, 4]);
    await mesh.advance(30_000);
    await mesh.run(1, { kind: 'user.delete', user: 'ann' });
    await mesh.advance(1_000);
    await mesh.run(3, { kind: 'user.update', user: 'ann', role: 'admin' });
    await mesh.run(3, { kind: 'membership.put', team: 'red', user: 'ann', role: 'admin' });
    const { token: late, secretHash } = mesh.host(3).platform.users.newSecret();
    const userId = mesh.host(3).platform.users.list()[0]?.id ?? '';
    await mesh.run(3, { kind: 'session.create', user: 'ann', userId, passwordHash: '', secretHash });
    const key = { id: 'a'.repeat(32), name: 'laptop', fingerprint: `SHA256:${'a'.repeat(43)}` };
    await mesh.run(3, { kind: 'ssh-key.add', ...key }, { actor: { id: 'ann', role: 'member' } });
    const actorOfKey = () => sshKeyActor(mesh.host(3).platform.resources.view, key.id, mesh.clock.nowMs());
    expect(actorOfKey()).toMatchObject({ id: 'ann' });
    mesh.heal();
    await mesh.advance(60_000);
    expect(mesh.hosts.flatMap(({ platform }) => platform.users.list())).toEqual([]);

    expect(await actorOn(mesh, 3, await addUser(mesh, 'ann'))).toMatchObject({ role: 'member', teams: [] });
    for (const token of [old, late]) expect(await actorOn(mesh, 3, token)).toBeUndefined();
    expect(actorOfKey()).toBeUndefined();
  }));
