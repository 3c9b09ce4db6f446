import { limits } from '../../../../../protocol/limits.ts';
import type { SignedHostRecord } from '../records/host-record.ts';
import {
  compareVersions,
  type HeldHostRecord,
  type HostRecordStore,
  type HostVersion,
} from '../records/host-records.ts';
import { syncLimits } from './sync-limits.ts';

/** Returns the local records that are newer than the peer's versions. Hosts not in the peer's list are skipped. */
export function newerThan(
  hosts: HostRecordStore,
  theirs: readonly HostVersion[],
  nowMs: number,
): readonly SignedHostRecord[] {
  const newer: SignedHostRecord[] = [];
  for (const their of theirs.slice(0, limits.members)) {
    const held = hosts.get(their.hostId);
    if (held !== undefined && isWorthPushing(held, their, nowMs)) newer.push(held.signed);
  }
  return newer;
}

/** Returns the local records of hosts that are missing from the peer's complete list. */
export function unknownTo(hosts: HostRecordStore, theirs: readonly HostVersion[]): readonly SignedHostRecord[] {
  const known = new Set(theirs.map(({ hostId }) => hostId));
  return [...hosts.all()].map(({ signed }) => signed).filter(({ hostId }) => !known.has(hostId));
}

/** Returns the local versions that are older than the peer's. A missing record has incarnation 0 and sequence 0. */
export function olderThan(hosts: HostRecordStore, theirs: readonly HostVersion[]): readonly HostVersion[] {
  const older: HostVersion[] = [];
  for (const their of theirs.slice(0, limits.members)) {
    const { incarnation, sequence } = hosts.get(their.hostId)?.signed ?? { incarnation: 0, sequence: 0 };
    if (compareVersions({ incarnation, sequence }, their) < 0)
      older.push({ hostId: their.hostId, incarnation, sequence });
  }
  return older;
}

/** Skips records that the broadcast is probably still delivering, since most differences are deltas in flight. */
function isWorthPushing({ signed, receivedAtMs }: HeldHostRecord, their: HostVersion, nowMs: number): boolean {
  if (compareVersions(signed, their) <= 0) return false;
  const isSettled = Math.abs(nowMs - receivedAtMs) >= syncLimits.settleMs;
  return (
    isSettled ||
    signed.incarnation !== their.incarnation ||
    signed.sequence - their.sequence > syncLimits.settleSequences
  );
}

/** Estimates the encoded size of a host record. */
export const hostRecordBytes = ({ payload, signature, hostId }: SignedHostRecord): number =>
  payload.length + signature.length + hostId.length + 32;
