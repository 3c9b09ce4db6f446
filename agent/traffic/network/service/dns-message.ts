import { randomInt } from 'node:crypto';
import dnsPacket, { type Answer, type Packet, type Question } from 'dns-packet';

export const DNS_PORT = 53;

export const HEADER_BYTES = 12;
/** The largest UDP response for a client without EDNS (RFC 1035), and for one with it (small enough never to be fragmented). */
export const UDP_BYTES = 512;
export const EDNS_BYTES = 1_232;
const TCP_BYTES = 65_535;
export const OPCODE_MASK = 0x7800;
export const RESPONSE_FLAG = 0x8000;

export type Transport = 'udp' | 'tcp';

/** Response codes (RFC 1035, section 4.1.1). */
export const rcodes = {
  noError: 0,
  formatError: 1,
  serverFailure: 2,
  nameError: 3,
  notImplemented: 4,
  refused: 5,
} as const;

export interface Query {
  readonly id: number;
  readonly question: Question;
  readonly wantsRecursion: boolean;
  /** The largest UDP response that the client accepts. Absent if it does not use EDNS. */
  readonly ednsBytes?: number;
}

/** Parses a standard query with one question. Returns undefined for anything else, such as a response or a zone update. */
export function parseQuery(bytes: Buffer): Query | undefined {
  if (bytes.length < HEADER_BYTES || (bytes.readUInt16BE(2) & (RESPONSE_FLAG | OPCODE_MASK)) !== 0) return undefined;
  // The counts are checked first, so that a hostile packet cannot make the parser read thousands of records.
  if (bytes.readUInt16BE(4) !== 1 || bytes.readUInt32BE(6) !== 0 || bytes.readUInt16BE(10) > 2) return undefined;
  try {
    const { id = 0, flag_rd, questions: [question] = [], additionals = [] } = dnsPacket.decode(bytes);
    const edns = additionals.find((record) => record.type === 'OPT');
    return question && { id, question, wantsRecursion: flag_rd, ...(edns && { ednsBytes: edns.udpPayloadSize }) };
  } catch {
    return undefined;
  }
}

/** Returns the response code if `response` belongs to `query`. */
export function rcodeOf(response: Buffer, query: Buffer): number | undefined {
  if (response.length < HEADER_BYTES || response.readUInt16BE(0) !== query.readUInt16BE(0)) return undefined;
  const flags = response.readUInt16BE(2);
  return (flags & RESPONSE_FLAG) === 0 ? undefined : flags & 0xf;
}

function responseTo({ id, question, wantsRecursion, ednsBytes }: Query, flags: number): Packet {
  const edns = { udpPayloadSize: EDNS_BYTES, extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false, options: [] };
  return {
    type: 'response',
    id,
    flags: flags | dnsPacket.RECURSION_AVAILABLE | (wantsRecursion ? dnsPacket.RECURSION_DESIRED : 0),
    questions: [question],
    additionals: ednsBytes === undefined ? [] : [{ type: 'OPT', name: '.', ...edns }],
  };
}

/** Encodes a response without records. */
export const encodeError = (query: Query, rcode: number): Buffer => dnsPacket.encode(responseTo(query, rcode));

/**
 * Encodes the response for a name that exists, with the client's own address first and the others in random order.
 *
 * - A query for another type than A gets an empty response. NXDOMAIN for AAAA would make musl fail the whole lookup.
 * - A truncated response holds as many addresses as fit, because musl before 1.2.4 does not retry over TCP.
 */
export function encodeAddresses(
  query: Query,
  addresses: readonly string[],
  ttlS: number,
  transport: Transport,
  client: string,
): Buffer {
  const { name, type } = query.question;
  const recordOf = (data: string): Answer => ({ type: 'A', name, ttl: ttlS, data });
  const all = type === 'A' ? shuffled(addresses, client) : [];
  const empty = responseTo(query, dnsPacket.AUTHORITATIVE_ANSWER);
  const emptyBytes = dnsPacket.encodingLength(empty);
  const recordBytes = dnsPacket.encodingLength({ ...empty, answers: [recordOf('0.0.0.0')] }) - emptyBytes;
  const limitBytes = transport === 'tcp' ? TCP_BYTES : Math.min(Math.max(query.ednsBytes ?? 0, UDP_BYTES), EDNS_BYTES);
  const answers = all.slice(0, Math.floor((limitBytes - emptyBytes) / recordBytes)).map(recordOf);
  const truncated = transport === 'udp' && answers.length < all.length ? dnsPacket.TRUNCATED_RESPONSE : 0;
  return dnsPacket.encode({ ...responseTo(query, dnsPacket.AUTHORITATIVE_ANSWER | truncated), answers });
}

/** Encodes the response to a reverse lookup. */
export function encodePointer(query: Query, data: string, ttlS: number): Buffer {
  const { name, type } = query.question;
  const answers: Answer[] = type === 'PTR' ? [{ type, name, ttl: ttlS, data }] : [];
  return dnsPacket.encode({ ...responseTo(query, dnsPacket.AUTHORITATIVE_ANSWER), answers });
}

export const shuffled = <T>(values: readonly T[], first?: T): T[] =>
  values
    .map((value) => ({ value, order: value === first ? -1 : Math.random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ value }) => value);

/** Encodes a query for the addresses of a name. */
export const encodeQuery = (name: string): Buffer =>
  dnsPacket.encode({ type: 'query', id: randomInt(0x10000), questions: [{ type: 'A', name }] });

/** Adds the length prefix that a message has over TCP. */
export const frame = (message: Buffer): Buffer =>
  Buffer.concat([Buffer.of(message.length >> 8, message.length & 0xff), message]);

/** Splits a TCP stream into messages. The length prefix limits each to 64 KiB. */
export async function* readFrames(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let pending: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= 2 && pending.length >= 2 + pending.readUInt16BE(0)) {
      const end = 2 + pending.readUInt16BE(0);
      yield pending.subarray(2, end);
      pending = pending.subarray(end);
    }
  }
}
