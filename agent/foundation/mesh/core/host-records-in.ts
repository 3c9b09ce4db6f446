import type { GossipMessage } from './messages.ts';
import type { SignedHostRecord } from './records/host-record.ts';

/** Returns the host records in a message. Verify their signatures before passing the message to the mesh core. */
export function hostRecordsIn(message: GossipMessage): readonly SignedHostRecord[] {
  if (message.type === 'host-records') return message.records;
  return message.type === 'delta' && message.delta.kind === 'host' ? [message.delta.record] : [];
}

/** Removes the host records that fail `isValid`. Returns undefined for a delta whose only record is invalid. */
export function withoutInvalid(
  message: GossipMessage,
  isValid: (record: SignedHostRecord) => boolean,
): GossipMessage | undefined {
  if (hostRecordsIn(message).every(isValid)) return message;
  return message.type === 'host-records' ? { ...message, records: message.records.filter(isValid) } : undefined;
}
