import type { Digest } from '../../../protocol/digest.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import { pause } from '../../lib/pause.ts';
import type { BlobStore } from '../blob-store/blob-store.ts';
import type { TransferCaps } from '../blobs.ts';

/** The same connect and stall timeouts as in the real client. */
const CONNECT_MS = 5_000;
const STALL_MS = 10_000;

/** One host's endpoint in the fake network. */
export interface PieceEnd {
  readonly hostId: HostId;
  readonly store: Pick<BlobStore, 'readPiece'>;
  members: ReadonlySet<HostId>;
  caps: TransferCaps;
  uploadedBytes: number;
  uploadsOpen: number;
  /** When the transfers queued so far finish in each direction, on the monotonic clock. */
  upFreeMs: number;
  downFreeMs: number;
}

export type CarriedPiece =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly reason: 'absent' | 'unreachable' | 'stalled' | 'cancelled' };

export interface PieceNetworkOptions {
  readonly clock: Clock;
  readonly roundTripMs?: number;
  /** The bandwidth of each host's link in each direction. Undefined means unlimited. */
  readonly bytesPerS?: number;
}

/** Simulates piece transfers between hosts in one process, including slow links, cut links, and corrupt or silent peers. */
export class MemoryPieceNetwork {
  readonly #options: PieceNetworkOptions;
  readonly #ends = new Map<HostId, PieceEnd>();
  readonly #cuts = new Set<string>();
  readonly #liars = new Set<HostId>();
  readonly #silent = new Set<HostId>();

  constructor(options: PieceNetworkOptions) {
    this.#options = options;
  }

  /** Cuts the link between two hosts. Transfers in progress stall. */
  cut(a: HostId, b: HostId): void {
    this.#cuts.add(pair(a, b));
  }

  heal(a: HostId, b: HostId): void {
    this.#cuts.delete(pair(a, b));
  }

  /** Sets whether a host sends corrupt data. */
  corrupt(hostId: HostId, isLiar = true): void {
    if (isLiar) this.#liars.add(hostId);
    else this.#liars.delete(hostId);
  }

  /** Sets whether a host accepts requests but never responds. */
  stall(hostId: HostId, isSilent = true): void {
    if (isSilent) this.#silent.add(hostId);
    else this.#silent.delete(hostId);
  }

  /** @internal Replaces the host's earlier endpoint, as after a restart. */
  attach(end: PieceEnd): void {
    this.#ends.set(end.hostId, end);
  }

  /** @internal */
  detach(end: PieceEnd): void {
    if (this.#ends.get(end.hostId) === end) this.#ends.delete(end.hostId);
  }

  /** @internal */
  async carry(digest: Digest, piece: number, from: HostId, to: PieceEnd, signal: AbortSignal): Promise<CarriedPiece> {
    const { clock, roundTripMs = 0 } = this.#options;
    const giver = to.members.has(from) ? this.#ends.get(from) : undefined;
    if (this.#isCut(from, to.hostId)) return late(await pause(clock, CONNECT_MS, signal), 'unreachable');
    if (!(await pause(clock, roundTripMs, signal))) return late(false, 'cancelled');
    if (giver === undefined || !giver.members.has(to.hostId)) return { ok: false, reason: 'unreachable' };
    if (this.#silent.has(from)) return late(await pause(clock, STALL_MS, signal), 'stalled');
    giver.uploadsOpen += 1;
    try {
      const bytes = await giver.store.readPiece(digest, piece);
      if (bytes === undefined) return { ok: false, reason: 'absent' };
      if (!(await pause(clock, this.#occupy(giver, to, bytes.length), signal))) return late(false, 'cancelled');
      if (this.#ends.get(from) !== giver) return { ok: false, reason: 'unreachable' };
      if (this.#isCut(from, to.hostId)) return late(await pause(clock, STALL_MS, signal), 'stalled');
      giver.uploadedBytes += bytes.length;
      return { ok: true, bytes: this.#liars.has(from) ? flipped(bytes) : bytes };
    } finally {
      giver.uploadsOpen -= 1;
    }
  }

  /** Queues a transfer on both links, behind earlier transfers. Returns the milliseconds until it finishes. */
  #occupy(giver: PieceEnd, taker: PieceEnd, bytes: number): number {
    const nowMs = this.#options.clock.monotonicMs();
    giver.upFreeMs = Math.max(nowMs, giver.upFreeMs) + this.#lineMs(bytes, giver.caps.uploadBytesPerS);
    taker.downFreeMs = Math.max(nowMs, taker.downFreeMs) + this.#lineMs(bytes, taker.caps.downloadBytesPerS);
    return Math.max(giver.upFreeMs, taker.downFreeMs) - nowMs;
  }

  #lineMs(bytes: number, cap = Number.POSITIVE_INFINITY): number {
    return (bytes * 1_000) / Math.min(cap, this.#options.bytesPerS ?? Number.POSITIVE_INFINITY);
  }

  #isCut(a: HostId, b: HostId): boolean {
    return this.#cuts.has(pair(a, b));
  }
}

const pair = (a: HostId, b: HostId): string => [a, b].sort().join(' ');

const late = (isOver: boolean, reason: 'unreachable' | 'stalled' | 'cancelled'): CarriedPiece => ({
  ok: false,
  reason: isOver ? reason : 'cancelled',
});

/** Flips one bit. An empty piece cannot be corrupted. */
const flipped = (bytes: Uint8Array): Uint8Array => bytes.map((byte, at) => (at === 0 ? byte ^ 1 : byte));
