import { expect, it } from 'vitest';
import { memberRecords } from '../../../agent/hosts/records.ts';
import { joinReplyCodec, joinRequestCodec } from '../../../agent/mesh/codec/join.ts';
import { FakeIdentity } from '../../../agent/mesh/identity-fake.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { CreatedToken } from '../../../protocol/schemas/join-token.ts';
import { parseJoinToken } from '../../../protocol/token.ts';
import { PROTOCOL_VERSION } from '../../../protocol/version.ts';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import { onMesh } from '../framework/agent-scenario.ts';

/** So long that the records of a hundred hosts are more than one answer holds. */
const addresses = Array.from({ length: 16 }, (_, index) => `/memory/${'x'.repeat(200)}${index}`);
const newcomers = Array.from({ length: 100 }, (_, index) => new FakeIdentity(`newcomer ${index}`).hostId);

/** Shows the token to h1 and gives back the keys of the records that the host may start with. */
async function join(mesh: MemoryMesh, hostId: HostId, tokenText: string): Promise<readonly string[]> {
  const { tokenId, secret } = parseJoinToken(tokenText);
  const name = `n${newcomers.indexOf(hostId)}`;
  const request = { tokenId, secret, name, addresses, protocolVersion: PROTOCOL_VERSION, agentVersion: 'test' };
  const answer = mesh.network.dialJoin(hostId, `/memory/${mesh.host(1).id}`, joinRequestCodec.encode(request));
  return joinReplyCodec.decode(await mesh.settle(answer)).records.map(({ key }) => key);
}

it('a host that joins gets its own record and others who can be reached, however many there are and were', async () => {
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
