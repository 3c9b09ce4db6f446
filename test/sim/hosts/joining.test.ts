import { expect, it } from 'vitest';
import { activeFeatureRecords, memberRecords, networkSettingsRecord } from '../../../agent/hosts/records.ts';
import { joinReplyCodec, joinRequestCodec } from '../../../agent/mesh/codec/join.ts';
import { FakeIdentity } from '../../../agent/mesh/identity-fake.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { CreatedToken } from '../../../protocol/schemas/join-token.ts';
import { parseJoinToken } from '../../../protocol/token.ts';
import { PROTOCOL_VERSION } from '../../../protocol/version.ts';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import { onMesh } from '../framework/agent-scenario.ts';

/** These addresses are long enough that the records of 100 hosts do not fit in one join response. */
const addresses = Array.from({ length: 16 }, (_, index) => `/memory/${'x'.repeat(200)}${index}`);
const newcomers = Array.from({ length: 100 }, (_, index) => new FakeIdentity(`newcomer ${index}`).hostId);

/** Joins through h1 and returns the keys of the records in the response. */
async function join(mesh: MemoryMesh, hostId: HostId, tokenText: string): Promise<readonly string[]> {
  const { tokenId, secret } = parseJoinToken(tokenText);
  const name = `n${newcomers.indexOf(hostId)}`;
  const request = {
    tokenId,
    secret,
    name,
    addresses,
    protocolVersion: PROTOCOL_VERSION,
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
