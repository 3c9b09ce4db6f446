import { describe, expect, it } from 'vitest';
import {
  decodeFrame,
  encodeFrame,
  encodeMessage,
  joinFrame,
} from '../../../../../agent/foundation/mesh/codec/gossip.ts';
import type { GossipMessage } from '../../../../../agent/foundation/mesh/core/messages.ts';
import type { CatalogRecord, Hlc } from '../../../../../agent/foundation/mesh/core/records/record.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';

const host = '12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5' as HostId;
const ping: GossipMessage = { type: 'ping', seq: 1, incarnation: 2 };
const record: CatalogRecord = {
  key: 'k',
  hlc: `${'0'.repeat(12)}-0000-${host}` as Hlc,
  author: host,
  deleted: false,
  value: '{}',
  ancestors: [],
};
const records = (change: Record<string, unknown>): GossipMessage => ({
  type: 'catalog-records',
  records: [{ ...record, ...change }],
});
const signed = { hostId: host, incarnation: 1, sequence: 1, payload: new Uint8Array(), signature: new Uint8Array() };

describe('a hostile gossip message', () => {
  it.each<readonly [string, GossipMessage]>([
    ['an invalid peer id', { type: 'ping-req', seq: 1, target: '../../etc' as HostId }],
    ['an empty delta id', { type: 'delta', id: '', hops: 0, delta: { kind: 'catalog', records: [] } }],
    ['an unknown delta kind', { type: 'delta', id: 'a', hops: 0, delta: { kind: 'other', records: [] } as never }],
    ['a delta without its content', { type: 'delta', id: 'a', hops: 0, delta: { kind: 'liveness' } as never }],
    [
      'more hops than members',
      { type: 'delta', id: 'a', hops: limits.members + 1, delta: { kind: 'catalog', records: [] } },
    ],
    [
      'an unknown status',
      {
        type: 'liveness-list',
        updates: [{ hostId: host, status: 'zombie' as never, incarnation: 1, by: host }],
        isReply: false,
      },
    ],
    ['a counter that is not a safe integer', { type: 'ping', seq: 2 ** 60, incarnation: 0 }],
    ['a record without a timestamp', records({ hlc: '' })],
    ['a catalog value larger than a frame', records({ value: 'x'.repeat(limits.gossipFrameBytes + 1) })],
    ['too many ancestors', records({ ancestors: Array(257).fill(record.hlc) })],
    ['a key that is too long', { type: 'catalog-want', keys: ['k'.repeat(1_025)] }],
    [
      'a host record that is too large',
      { type: 'host-records', records: [{ ...signed, payload: new Uint8Array(limits.gossipFrameBytes + 1) }] },
    ],
    ['a list that is too long', { type: 'graft', ids: Array(65_537).fill('a') }],
  ])('with %s is dropped without affecting other messages', (_, message) => {
    expect(decodeFrame(encodeFrame([ping, message, ping]))).toEqual({
      isValid: true,
      messages: [ping, ping],
      rejected: 1,
      unknown: 0,
    });
  });

  it('from a newer version is skipped and counted', () => {
    const later = Uint8Array.of(0xba, 0x3e, 0x02, 0x08, 0x01);
    expect(decodeFrame(joinFrame([later, encodeMessage(ping)]))).toMatchObject({
      messages: [ping],
      rejected: 0,
      unknown: 1,
    });
  });

  it('with fields from a newer version is decoded without them', () => {
    // Field 15 of Ping, a varint.
    const extended = Uint8Array.of(0x0a, 0x06, 0x08, 0x01, 0x10, 0x02, 0x78, 0x07);
    expect(decodeFrame(joinFrame([extended])).messages).toEqual([ping]);
  });
});

describe('a record that the catalog will reject', () => {
  it.each([
    ['an invalid timestamp', { hlc: 'now' }],
    ['an author that differs from its timestamp', { author: 'other' }],
    ['a value that is too large', { value: 'x'.repeat(limits.recordBytes + 1) }],
  ])('for %s does not cause its message to be dropped', (_, change) => {
    const message = records(change);
    expect(decodeFrame(encodeFrame([message])).messages).toEqual([message]);
  });
});

describe('a decoded host record', () => {
  it('does not share memory with its frame', () => {
    const frame = encodeFrame([{ type: 'host-records', records: [{ ...signed, payload: Uint8Array.of(1, 2, 3) }] }]);
    const [message] = decodeFrame(frame).messages;
    const payload = message?.type === 'host-records' ? message.records[0]?.payload : undefined;
    expect(payload).toEqual(Uint8Array.of(1, 2, 3));
    expect(payload?.buffer.byteLength).toBe(3);
  });
});
