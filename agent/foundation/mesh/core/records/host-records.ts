import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import type { HostRecord } from '../../../../../protocol/schemas/foundation/host.ts';
import { emptyHash, hash64, toHex, xor64 } from '../../../lib/core/hash.ts';
import { INCARNATION_MAX } from '../membership/liveness.ts';
import type { SignedHostRecord } from './host-record.ts';

/** Decodes a payload and never throws. It is injected because the core must not import the schema library. */
export type DecodeHostRecord = (
  payload: Uint8Array,
) => { readonly ok: true; readonly value: HostRecord } | { readonly ok: false; readonly reason: string };

export interface HostVersion {
  readonly hostId: HostId;
  readonly incarnation: number;
  readonly sequence: number;
}

/** The newest record of one host. */
export interface HeldHostRecord {
  readonly signed: SignedHostRecord;
  /** The content of the newest record that could be decoded, or undefined if there was none. */
  readonly value: HostRecord | undefined;
  /** Why the newest record cannot be decoded. The record is still stored and forwarded. */
  readonly decodeError: string | undefined;
  readonly receivedAtMs: number;
}

export type PutOutcome =
  | { readonly ok: true; readonly held: HeldHostRecord }
  | { readonly ok: false; readonly reason: 'not-newer' | 'too-large' | 'bad-version' | 'full' };

/** Compares host record versions. The result is negative if `a` is older. */
export const compareVersions = (a: Omit<HostVersion, 'hostId'>, b: Omit<HostVersion, 'hostId'>): number =>
  a.incarnation - b.incarnation || a.sequence - b.sequence;

/**
 * Stores the newest signed record of each host. Callers verify the signatures. A record that cannot be decoded still
 * counts as the newest, so that summaries converge and anti-entropy does not fetch it forever.
 */
export class HostRecordStore {
  readonly #held = new Map<HostId, HeldHostRecord>();
  readonly #decode: DecodeHostRecord;
  #summary = emptyHash;

  constructor(decode: DecodeHostRecord) {
    this.#decode = decode;
  }

  put(signed: SignedHostRecord, nowMs: number): PutOutcome {
    if (signed.payload.length > limits.hostRecordBytes) return { ok: false, reason: 'too-large' };
    const isVersion = isCount(signed.incarnation) && isCount(signed.sequence) && signed.incarnation <= INCARNATION_MAX;
    if (!isVersion) return { ok: false, reason: 'bad-version' };
    const before = this.#held.get(signed.hostId);
    if (before === undefined && this.#held.size >= limits.members) return { ok: false, reason: 'full' };
    if (before !== undefined && compareVersions(signed, before.signed) <= 0) return { ok: false, reason: 'not-newer' };
    const read = this.#read(signed);
    const held: HeldHostRecord = {
      signed,
      value: read.ok ? read.value : before?.value,
      decodeError: read.ok ? undefined : read.reason,
      receivedAtMs: nowMs,
    };
    if (before !== undefined) this.#toggle(before.signed);
    this.#toggle(signed);
    this.#held.set(signed.hostId, held);
    return { ok: true, held };
  }

  get(hostId: HostId): HeldHostRecord | undefined {
    return this.#held.get(hostId);
  }

  /** Removes the record of an evicted host. */
  remove(hostId: HostId): void {
    const held = this.#held.get(hostId);
    if (held === undefined) return;
    this.#toggle(held.signed);
    this.#held.delete(hostId);
  }

  /** Returns all records, in no particular order. */
  all(): Iterable<HeldHostRecord> {
    return this.#held.values();
  }

  versions(): readonly HostVersion[] {
    return [...this.#held.values()].map(({ signed: { hostId, incarnation, sequence } }) => ({
      hostId,
      incarnation,
      sequence,
    }));
  }

  /** Returns a hash in O(1) that is equal on two members if they hold the same versions. */
  summary(): string {
    return toHex(this.#summary);
  }

  #read(signed: SignedHostRecord): ReturnType<DecodeHostRecord> {
    const read = this.#decode(signed.payload);
    if (read.ok && read.value.hostId !== signed.hostId) return { ok: false, reason: 'names another host' };
    return read;
  }

  #toggle({ hostId, incarnation, sequence }: HostVersion): void {
    this.#summary = xor64(this.#summary, hash64(`${hostId}\n${incarnation}\n${sequence}`));
  }
}

const isCount = (value: number): boolean => Number.isSafeInteger(value) && value >= 0;
