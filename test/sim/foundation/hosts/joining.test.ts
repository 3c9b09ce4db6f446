import { expect, it } from 'vitest';
import {
  activeFeatureRecords,
  memberRecords,
  networkSettingsRecord,
} from '../../../../agent/foundation/hosts/records.ts';
import { joinReplyCodec, joinRequestCodec } from '../../../../agent/foundation/mesh/codec/join.ts';
import { FakeIdentity } from '../../../../agent/foundation/mesh/identity-fake.ts';
import { parseJoinToken } from '../../../../protocol/foundation/token.ts';
import type { HostId, MeshId } from '../../../../protocol/ids.ts';
import type { CreatedToken } from '../../../../protocol/schemas/foundation/join-token.ts';
import { PROTOCOL_VERSION, protocolString } from '../../../../protocol/version.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';

/** These addresses are long enough that the records of 100 hosts do not fit in one join response. */
const addresses = Array.from({ length: 16 }, (_, index) => `/memory/${'x'.repeat(200)}${index}`);
const newcomers = Array.from({ length: 100 }, (_, index) => new FakeIdentity(`newcomer ${index}`).hostId);

/** Joins through h1 and returns the keys of the records in the response. */
async function join(
  mesh: MemoryMesh,
  hostId: HostId,
  tokenText: string,
  protocolVersion = PROTOCOL_VERSION,
): Promise<readonly string[]> {
  const { tokenId, secret } = parseJoinToken(tokenText);
  const name = `n${newcomers.indexOf(hostId)}`;
  const request = {
    tokenId,
    secret,
    name,
    addresses,
    protocolVersion,
    agentVersion: 'test',
    features: [],
  };
  const response = mesh.network.dialJoin(hostId, `/memory/${mesh.host(1).id}`, joinRequestCodec.encode(request));
  return joinReplyCodec.decode(await mesh.settle(response)).records.map(({ key }) => key);
}

it('a joining host receives its own record and those of current members, however many hosts have joined or been evicted', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 3_600_000, maxUses: newcomers.length });
    const { token } = body as CreatedToken;
    for (const hostId of newcomers) expect(await join(mesh, hostId, token)).toContain(memberRecords.key(hostId));
    for (const hostId of newcomers.slice(1)) {
      await mesh.run(1, { kind: 'member.evict', hostId, reason: 'x'.repeat(1_000) });
    }
    const [first] = newcomers as [HostId];
    expect(await join(mesh, first, token)).toEqual(
      expect.arrayContaining([memberRecords.key(first), memberRecords.key(mesh.host(1).id)]),
    );
  });
});

it("a joining host learns the network's range from the token, and receives its record", async () => {
  await onMesh({ hosts: 1, networkRange: '10.9.0.0/16' }, async (mesh) => {
    const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 3_600_000, maxUses: 1 });
    const { token } = body as CreatedToken;
    const [first] = newcomers as [HostId];
    expect(parseJoinToken(token).networkRange).toBe('10.9.0.0/16');
    expect(await join(mesh, first, token)).toContain(networkSettingsRecord.key());
  });
});

it('a host with an unsupported protocol version is told why it cannot join, and does not use up the token', async () => {
  expect(protocolString('mesh' as MeshId, 'join')).toBe('/shoal/mesh/join/1');
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 3_600_000, maxUses: 1 });
    const { token } = body as CreatedToken;
    const [first, second] = newcomers as [HostId, HostId];
    await expect(join(mesh, first, token, 1)).rejects.toThrow('Install the same Shoal release');
    expect(mesh.host(1).platform.members()).toHaveLength(1);
    await join(mesh, second, token);
  });
});

it('a host cannot join without a feature that the mesh uses', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    const { catalog } = mesh.host(1).services;
    await mesh.settle(
      catalog.commit(catalog.draft([{ key: activeFeatureRecords.key('colours'), value: { feature: 'colours' } }])),
    );
    const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 3_600_000, maxUses: 1 });
    const [first] = newcomers as [HostId];
    await expect(join(mesh, first, (body as CreatedToken).token)).rejects.toThrow(/n0 is too old.*colours/);
    expect(mesh.host(1).platform.members()).toHaveLength(1);
  });
});

it("a host has the token's labels, zone and private cluster from its admission, and a repeated join keeps later changes", async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    await mesh.run(1, { kind: 'team.put', team: 'shop' });
    await mesh.run(1, { kind: 'cluster.put', cluster: 'own', selector: [] });
    await mesh.run(1, { kind: 'owner.set', type: 'cluster', name: 'own', team: 'shop', from: null });
    const settings = { labels: { disk: 'ssd' }, zone: 'b', cluster: 'own' };
    const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 3_600_000, maxUses: 1, ...settings });
    const { token } = body as CreatedToken;
    const [hostId] = newcomers as [HostId];
    await join(mesh, hostId, token);
    const { platform } = mesh.host(1);
    expect(platform.host(hostId)?.labels).toEqual({ disk: 'ssd', zone: 'b', 'private-cluster': 'own' });
    await mesh.run(1, { kind: 'host.set', hostId, labels: { zone: 'c' } });
    await join(mesh, hostId, token);
    expect(platform.host(hostId)?.zone).toBe('c');
  });
});

it('refuses a token with reserved labels, or whose hosts would not be in its cluster', async () => {
  await onMesh({ hosts: 1 }, async (mesh) => {
    await mesh.run(1, {
      kind: 'cluster.put',
      cluster: 'near',
      selector: [{ label: 'zone', op: 'in', values: ['a', 'b'] }],
    });
    const create = (settings: object) =>
      mesh.run(1, { kind: 'token.create', expiresInMs: 60_000, maxUses: 1, ...settings });
    for (const settings of [
      { labels: { arch: 'x' } },
      { labels: { 'private-cluster': 'x' } },
      { cluster: 'near' },
      { cluster: 'near', zone: 'c' },
    ])
      await expect(create(settings)).rejects.toMatchObject({ code: 'invalid-request' });
    await expect(create({ cluster: 'missing' })).rejects.toMatchObject({ code: 'not-found' });
    await create({ cluster: 'near', zone: 'b' });
  });
});

it('of the hosts that join with one name at the same time, only one is admitted, whichever tokens they use', async () => {
  await onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    const joins: Promise<unknown>[] = [];
    const tokens: string[] = [];
    for (let count = 0; count < 8; count++) {
      const { body } = await mesh.run(1, { kind: 'token.create', expiresInMs: 3_600_000, maxUses: 1 });
      tokens.push((body as CreatedToken).token);
    }
    await mesh.advance(2_000);
    for (const [index, token] of tokens.entries()) {
      const { tokenId, secret } = parseJoinToken(token);
      const agent = { protocolVersion: PROTOCOL_VERSION, agentVersion: 'test', features: [] };
      const request = joinRequestCodec.encode({ tokenId, secret, name: 'ubuntu', addresses, ...agent });
      joins.push(mesh.network.dialJoin(newcomers[index] as HostId, `/memory/${mesh.host(1).id}`, request));
    }
    await mesh.settle(Promise.allSettled(joins));
    await mesh.advance(5_000);
    const members = mesh.host(1).services.catalog.list(memberRecords.prefix());
    expect(members.filter(({ value }) => value.name === 'ubuntu')).toHaveLength(1);
  });
});
