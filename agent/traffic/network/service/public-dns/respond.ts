import dnsPacket, { type Answer, type Packet } from 'dns-packet';
import type { PublicAnswer, PublicRecord } from '../../core/public-names.ts';
import { EDNS_BYTES, HEADER_BYTES, OPCODE_MASK, RESPONSE_FLAG, rcodes, shuffled, UDP_BYTES } from '../dns-message.ts';

/** Visitors need only a few addresses, and more would help amplification. */
const ADDRESSES_MAX = 8;
const TCP_RECORDS_MAX = 512;
const LABEL_LENGTH_MAX = 63;
const NAME_LENGTH_MAX = 255;
const POINTER = 0xc000;
/** The upper bits of BADVERS (RFC 6891, section 6.1.3). */
const BAD_VERSION = 1;

/** `truncate` is UDP beyond the rate limit. */
export type Channel = 'udp' | 'tcp' | 'truncate';

/** Reads the name of the only question. `dns-packet` would lose the difference between a dot in a label and one between labels. */
function readName(bytes: Buffer): { readonly name: string; readonly endOffset: number } | undefined {
  const labels: string[] = [];
  for (let offset = HEADER_BYTES; offset < HEADER_BYTES + NAME_LENGTH_MAX;) {
    const length = bytes[offset++];
    if (length === undefined || length > LABEL_LENGTH_MAX) return undefined;
    if (length === 0) return { name: labels.join('.').toLowerCase(), endOffset: offset };
    labels.push(bytes.toString('latin1', offset, offset + length).replace(/[^\w*-]/g, '?'));
    offset += length;
  }
  return undefined;
}

function decode(bytes: Buffer): Packet | undefined {
  // The counts are checked first, so that a hostile packet cannot make the parser read thousands of records.
  if (bytes.readUInt16BE(6) !== 0 || bytes.readUInt16BE(8) > 1 || bytes.readUInt16BE(10) > 2) return undefined;
  try {
    return dnsPacket.decode(bytes);
  } catch {
    return undefined;
  }
}

const encodeRecord = (record: Answer): Buffer => dnsPacket.encode({ answers: [record] }).subarray(HEADER_BYTES);

/** Encodes a record whose name is a pointer into the question. `dns-packet` would repeat the name, which a client can make long. */
function encodeAt(nameOffset: number, record: PublicRecord): Buffer {
  const encoded = Buffer.concat([Buffer.alloc(1), encodeRecord({ ...record, name: '.' })]);
  encoded.writeUInt16BE(POINTER | nameOffset);
  return encoded;
}

/**
 * Returns the response to a message from the internet, or undefined if it gets none. That holds for responses and for anything
 * without one readable question, so that a forged source cannot make two servers respond to each other for ever.
 * The question is copied byte for byte, because resolvers randomize its case and expect it back.
 */
export function respond(
  bytes: Buffer,
  channel: Channel,
  answerOf: (name: string, type: string) => PublicAnswer,
): Buffer | undefined {
  if (bytes.length < HEADER_BYTES || bytes.length > EDNS_BYTES) return undefined;
  const queryFlags = bytes.readUInt16BE(2);
  const question = readName(bytes);
  if ((queryFlags & RESPONSE_FLAG) !== 0 || bytes.readUInt16BE(4) !== 1) return undefined;
  if (question === undefined || question.endOffset + 4 > bytes.length) return undefined;
  const packet = decode(bytes);
  const [edns, secondEdns] = packet?.additionals?.filter((record) => record.type === 'OPT') ?? [];

  const encode = (flags: number, answers: Buffer[] = [], authorities: Buffer[] = [], extendedRcode = 0): Buffer => {
    const head = Buffer.from(bytes.subarray(0, question.endOffset + 4));
    const options = { udpPayloadSize: EDNS_BYTES, extendedRcode, ednsVersion: 0, flag_do: false, options: [] };
    const additionals = edns
      ? [encodeRecord({ type: 'OPT', name: '.', flags: edns.flags & dnsPacket.DNSSEC_OK, ...options })]
      : [];
    head.writeUInt16BE(RESPONSE_FLAG | (queryFlags & (OPCODE_MASK | dnsPacket.RECURSION_DESIRED)) | flags, 2);
    for (const [index, section] of [answers, authorities, additionals].entries())
      head.writeUInt16BE(section.length, 6 + 2 * index);
    return Buffer.concat([head, ...answers, ...authorities, ...additionals]);
  };

  const asked = packet?.questions?.[0];
  if ((queryFlags & OPCODE_MASK) !== 0) return encode(rcodes.notImplemented);
  if (asked === undefined || secondEdns !== undefined) return encode(rcodes.formatError);
  if (edns !== undefined && edns.ednsVersion !== 0) return encode(rcodes.noError, [], [], BAD_VERSION);
  const answer = answerOf(question.name, asked.type);
  if (answer.kind === 'refused' || asked.class !== 'IN') return encode(rcodes.refused);
  const flags = dnsPacket.AUTHORITATIVE_ANSWER | (answer.kind === 'no-name' ? rcodes.nameError : rcodes.noError);
  if (channel === 'truncate') return encode(flags | dnsPacket.TRUNCATED_RESPONSE);
  const full =
    answer.kind === 'records'
      ? encode(
          flags,
          chosen(answer.records).map((record) => encodeAt(HEADER_BYTES, record)),
        )
      : encode(flags, [], [encodeAt(question.endOffset - answer.dnsZone.length - 2, answer.soa)]);
  const limitBytes = Math.min(Math.max(edns?.udpPayloadSize ?? 0, UDP_BYTES), EDNS_BYTES);
  return channel === 'udp' && full.length > limitBytes ? encode(flags | dnsPacket.TRUNCATED_RESPONSE) : full;
}

const chosen = (records: readonly PublicRecord[]): PublicRecord[] =>
  shuffled(records).slice(0, records[0]?.type === 'TXT' ? TCP_RECORDS_MAX : ADDRESSES_MAX);
