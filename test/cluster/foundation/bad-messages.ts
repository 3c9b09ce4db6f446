import type { GossipMessage } from '../../../agent/foundation/mesh/core/messages.ts';
import { formatHlc } from '../../../agent/foundation/mesh/core/records/hlc.ts';
import type { CatalogRecord } from '../../../agent/foundation/mesh/core/records/record.ts';
import type { Identity } from '../../../agent/foundation/mesh/identity.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { HostRecord } from '../../../protocol/schemas/foundation/host.ts';
import { PROTOCOL_VERSION } from '../../../protocol/version.ts';

/** The kinds of invalid input that a malicious member can send. */
export type BadMessage =
  | 'another-hosts-record'
  | 'forged-signature'
  | 'record-from-the-future'
  | 'undecodable-record'
  | 'misshapen-record'
  | NoMessage;
/** Bytes that do not decode as a message. */
type NoMessage = 'random-frame' | 'oversized-frame';

/** Builds the invalid message that `attacker` sends. */
export async function messageOf(
  badMessage: Exclude<BadMessage, NoMessage>,
  attacker: Identity,
  victim: HostId,
): Promise<GossipMessage> {
  switch (badMessage) {
    case 'another-hosts-record':
      return signed(attacker, attacker.hostId, victim);
    case 'forged-signature':
      return signed(attacker, victim, victim);
    case 'record-from-the-future':
      return catalogRecord(attacker, '{"name":"future"}', Date.now() + 2 * limits.clockAheadMs);
    case 'undecodable-record':
      return catalogRecord(attacker, 'this is not JSON', Date.now());
    case 'misshapen-record':
      return catalogRecord(attacker, '{"name":7,"deployments":"many"}', Date.now());
  }
}

/**
 * Builds a host record signed with the attacker's key.
 *
 * @param of the host id on the envelope
 * @param named the host id inside the payload
 */
async function signed(attacker: Identity, of: HostId, named: HostId): Promise<GossipMessage> {
  const payload = new TextEncoder().encode(JSON.stringify(emptyRecord(named)));
  const [incarnation, sequence] = [Date.now(), 1];
  const head = new TextEncoder().encode(`shoal-host-record\n${incarnation}\n${sequence}\n`);
  const signature = await attacker.sign(Buffer.concat([head, payload]));
  return { type: 'host-records', records: [{ hostId: of, incarnation, sequence, payload, signature }] };
}

function catalogRecord(attacker: Identity, value: string, ms: number): GossipMessage {
  const author = attacker.hostId;
  const record: CatalogRecord = {
    key: 'apps/team/forged',
    hlc: formatHlc({ ms, counter: 0, author }),
    author,
    deleted: false,
    value,
    ancestors: [],
  };
  return { type: 'catalog-records', records: [record] };
}

/** Builds the record of a host without capacity or containers. */
const emptyRecord = (hostId: HostId): HostRecord => ({
  hostId,
  name: 'forged',
  addresses: [],
  agentVersion: 'forged',
  protocolVersion: PROTOCOL_VERSION,
  zone: '',
  labels: {},
  engine: { state: 'ready', version: '' },
  capacity: {
    memoryBytes: 0,
    reserveBytes: 0,
    unmanagedBytes: 0,
    allocatableBytes: 0,
    promisedBytes: 0,
    heldBytes: 0,
    cpuMilli: 0,
    promisedCpuMilli: 0,
  },
  containers: [],
  unmanaged: [],
  images: [],
});
