import { hash } from 'node:crypto';
import type { GossipMessage } from '../../agent/foundation/mesh/core/messages.ts';
import {
  compareVersions,
  type DecodeHostRecord,
  type HostRecordStore,
} from '../../agent/foundation/mesh/core/records/host-records.ts';
import { decodeHostRecord } from '../../agent/foundation/mesh/mesh-disk.ts';

/** Returns a decoder that decodes each of the last `capacity` records once. Otherwise 300 hosts would decode and store it 300 times. */
export function sharedDecoder(capacity: number): DecodeHostRecord {
  const byHash = new Map<string, ReturnType<DecodeHostRecord>>();
  const hashes = new WeakMap<Uint8Array, string>();
  return (payload) => {
    const key = hashes.get(payload) ?? hash('sha1', payload);
    hashes.set(payload, key);
    const decoded = byHash.get(key) ?? decodeHostRecord(payload);
    byHash.set(key, decoded);
    if (byHash.size > capacity) byHash.delete(byHash.keys().next().value ?? '');
    return decoded;
  };
}

/** Replaces the patch in a message by the sender's whole record, so that all receivers hold the same bytes instead of a copy each. */
export function withWholeRecord(message: GossipMessage, sender: HostRecordStore): GossipMessage {
  if (message.type !== 'delta' || message.delta.kind !== 'host' || message.delta.patch === undefined) return message;
  const record = sender.get(message.delta.record.hostId)?.signed;
  if (record === undefined || compareVersions(record, message.delta.record) !== 0) return message;
  return { ...message, delta: { kind: 'host', record } };
}
