import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { hashOf } from '../../../../agent/foundation/access/api-token.ts';
import { sshKeyActor } from '../../../../agent/foundation/access/core/ssh-key-actor.ts';
import { sshKeyRecords, tokenUseRecords } from '../../../../agent/foundation/access/records.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';
import { faultsOfList } from '../../../mixed/checks/problem-rules.ts';
import { inject } from '../../foundation/access/api-scenario.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { admin, listFor } from '../problems/list-problems.ts';
import { messagesOn, problemsOn, runFor, SETTLE_MS, turnOffFor } from './expiry-scenario.ts';

async function createRobot(mesh: MemoryMesh, name: string, days: number, team?: string): Promise<string> {
  const token = `shoal_${name}${mesh.clock.nowMs()}`;
  const role = team === undefined ? ({ meshRole: 'guest' } as const) : ({ team, role: 'developer' } as const);
  const secretHash = hashOf(token).toString('hex');
  await mesh.run(1, { kind: 'robot.create', name, secretHash, expiresInMs: days * DAY_MS, ...role });
  return token;
}

async function use(mesh: MemoryMesh, token: string, host = 1) {
  const actor = await mesh.host(host).platform.authenticate(token);
  await mesh.advance(1_500);
  return actor;
}

const tokensOn = (mesh: MemoryMesh) => mesh.host(1).platform.users.tokensVisibleTo(admin);
const revoke = (mesh: MemoryMesh, name: string) =>
  mesh.run(1, {
    kind: 'access-token.revoke',
    accessToken: tokensOn(mesh).find((each) => each.name === name)?.id ?? '',
  });

it('sends one message for a token in use, from two weeks before it expires until it is replaced', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    const messages = await messagesOn(mesh);
    const [ci, idle] = [await createRobot(mesh, 'ci', 90), await createRobot(mesh, 'idle', 90)];
    await use(mesh, idle);
    await passDays(mesh, 50, 50);
    await use(mesh, ci);
    await runFor(mesh, 25);
    expect(problemsOn(mesh)).toEqual([]);
    await runFor(mesh, 2);
    expect(problemsOn(mesh)).toEqual([expect.stringContaining('Token ci of the mesh expires at')]);
    await runFor(mesh, 100);
    // This deletes the expired tokens.
    await createMeshRobot(mesh, 'other', 'guest');
    expect(tokensOn(mesh).flatMap(({ name, isExpired }) => (isExpired ? name : []))).toEqual(['ci']);
    const listed = await listFor(mesh);
    expect(listed).toMatchObject([{ detail: expect.stringContaining('expired at') }]);
    expect([...messages, ...faultsOfList(listed)]).toEqual(['firing token.expiring']);

    await using api = await createApi({ platform: mesh.host(1).platform, log: silentLog });
    const refusal = await inject(mesh, api, { url: '/v1/me', headers: { authorization: `Bearer ${ci}` } });
    expect(refusal).toEqual({ status: 401, text: expect.stringContaining('This token expired at') });

    await createRobot(mesh, 'ci', 90);
    await mesh.advance(SETTLE_MS);
    expect(messages).toEqual(['firing token.expiring', 'resolved token.expiring']);
    expect(mesh.host(1).services.catalog.keys(tokenUseRecords.prefix())).toEqual([]);
  }));

it('reports the tokens that have expired while the mesh was off, to those who may see them', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await mesh.run(1, { kind: 'team.put', team: 'red' });
    const [busy, late] = [await createRobot(mesh, 'busy', 30, 'red'), await createRobot(mesh, 'late', 90, 'red')];
    await use(mesh, busy);
    await use(mesh, await createRobot(mesh, 'temporary', 1));
    expect(await listFor(mesh)).toMatchObject([{ subject: 'temporary', severity: 'info' }]);
    await turnOffFor(mesh, 100, 10_000);
    expect(await use(mesh, late)).toBeUndefined();
    const seenBy = async (actor: Actor) => (await listFor(mesh, actor)).map(({ subject }) => subject);
    const member = (team: string, role: 'admin' | 'developer'): Actor => ({
      id: 'ann',
      role: 'member',
      teams: [{ team, role }],
    });
    expect(await seenBy(member('red', 'admin'))).toEqual(['busy', 'late']);
    for (const actor of [member('red', 'developer'), member('blue', 'admin'), { id: 'bob', role: 'guest' } as const])
      expect(await seenBy(actor)).toEqual([]);
    await revoke(mesh, 'busy');
    expect(await seenBy(admin)).toEqual(['late']);
  }));

it('does not revive a token that is used on one side of a partition and revoked on the other', () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    const token = await createRobot(mesh, 'ci', 10);
    await mesh.advance(2_000);
    mesh.partition([1, 2], [3]);
    await mesh.advance(20_000);
    await revoke(mesh, 'ci');
    expect(await use(mesh, token, 3)).toBeDefined();
    mesh.heal();
    await mesh.until(
      'the use is known',
      () => mesh.host(1).services.catalog.keys(tokenUseRecords.prefix()).length > 0,
      60_000,
    );
    await mesh.advance(10_000);
    expect([await use(mesh, token, 3), ...problemsOn(mesh)]).toEqual([undefined]);
  }));

it('refuses the SSH key of a robot that has expired', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await createRobot(mesh, 'ci', 10);
    const { catalog } = mesh.host(1).services;
    const id = 'a'.repeat(32);
    const owner = { owner: 'ci', ownerUid: tokensOn(mesh).find(({ name }) => name === 'ci')?.id };
    const value = {
      id,
      name: 'key',
      fingerprint: `SHA256:${'a'.repeat(43)}`,
      ...owner,
      createdAt: new Date(0).toISOString(),
    };
    await mesh.settle(catalog.commit(catalog.draft([{ key: sshKeyRecords.key(id), value }])));
    const actorAfter = (days: number) => sshKeyActor(catalogViewOf(catalog), id, mesh.clock.nowMs() + days * DAY_MS);
    expect([actorAfter(9)?.id, actorAfter(11)?.id]).toEqual(['ci', undefined]);
  }));
