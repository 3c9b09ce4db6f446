import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import type { BlobStore } from '../blob-store/blob-store.ts';
import type { TransferCaps } from '../blobs.ts';

/** The same connect and stall timeouts as in the real client. */
const CONNECT_MS = 5_000;
const STALL_MS = 10_000;

/** One host's endpoint in the fake network. */
export interface PieceEndpoint {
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

export type TransferredPiece =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | { readonly ok: false; readonly reason: 'absent' | 'unreachable' | 'stalled' | 'cancelled' };

export interface PieceNetworkOptions {
  readonly clock: Clock;
  readonly roundTripMs?: number;
  /** The bandwidth of each host's link in each direction. Undefined means unlimited. */
  readonly bytesPerS?: number;
}

/** Simulates piece transfers between hosts in one process, including slow links, cut links, and corrupt or silent peers. */
export class FakePieceNetwork {
  readonly #options: PieceNetworkOptions;
  readonly #ends = new Map<HostId, PieceEndpoint>();
  readonly #cuts = new Set<string>();
  readonly #corrupting = new Set<HostId>();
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
  corrupt(hostId: HostId, isCorrupting = true): void {
    if (isCorrupting) this.#corrupting.add(hostId);
    else this.#corrupting.delete(hostId);
  }

  /** Sets whether a host accepts requests but never responds. */
  stall(hostId: HostId, isSilent = true): void {
    if (isSilent) this.#silent.add(hostId);
    else this.#silent.delete(hostId);
  }

  /** @internal Replaces the host's earlier endpoint, as after a restart. */
  attach(end: PieceEndpoint): void {
    this.#ends.set(end.hostId, end);
  }

  /** @internal */
  detach(end: PieceEndpoint): void {
    if (this.#ends.get(end.hostId) === end) this.#ends.delete(end.hostId);
  }

  /** @internal */
  async transfer(
    digest: Digest,
    piece: number,
    from: HostId,
    to: PieceEndpoint,
    signal: AbortSignal,
  ): Promise<TransferredPiece> {
    const { clock, roundTripMs = 0 } = this.#options;
    const sender = to.members.has(from) ? this.#ends.get(from) : undefined;
    if (this.#isCut(from, to.hostId)) return late(await pause(clock, CONNECT_MS, signal), 'unreachable');
    if (!(await pause(clock, roundTripMs, signal))) return late(false, 'cancelled');
    if (sender === undefined || !sender.members.has(to.hostId)) return { ok: false, reason: 'unreachable' };
    if (this.#silent.has(from)) return late(await pause(clock, STALL_MS, signal), 'stalled');
    sender.uploadsOpen += 1;
    try {
      const bytes = await sender.store.readPiece(digest, piece);
      if (bytes === undefined) return { ok: false, reason: 'absent' };
      if (!(await pause(clock, this.#occupy(sender, to, bytes.length), signal))) return late(false, 'cancelled');
      if (this.#ends.get(from) !== sender) return { ok: false, reason: 'unreachable' };
      if (this.#isCut(from, to.hostId)) return late(await pause(clock, STALL_MS, signal), 'stalled');
      sender.uploadedBytes += bytes.length;
      return { ok: true, bytes: this.#corrupting.has(from) ? flipped(bytes) : bytes };
    } finally {
      sender.uploadsOpen -= 1;
    }
  }

  /** Queues a transfer on both links, behind earlier transfers. Returns the milliseconds until it finishes. */
  #occupy(sender: PieceEndpoint, receiver: PieceEndpoint, bytes: number): number {
    const nowMs = this.#options.clock.monotonicMs();
    sender.upFreeMs = Math.max(nowMs, sender.upFreeMs) + this.#linkMs(bytes, sender.caps.uploadBytesPerS);
    receiver.downFreeMs = Math.max(nowMs, receiver.downFreeMs) + this.#linkMs(bytes, receiver.caps.downloadBytesPerS);
    return Math.max(sender.upFreeMs, receiver.downFreeMs) - nowMs;
  }

  #linkMs(bytes: number, cap = Number.POSITIVE_INFINITY): number {
    return (bytes * 1_000) / Math.min(cap, this.#options.bytesPerS ?? Number.POSITIVE_INFINITY);
  }

  #isCut(a: HostId, b: HostId): boolean {
    return this.#cuts.has(pair(a, b));
  }
}

const pair = (a: HostId, b: HostId): string => [a, b].sort().join(' ');

const late = (isOver: boolean, reason: 'unreachable' | 'stalled' | 'cancelled'): TransferredPiece => ({
  ok: false,
  reason: isOver ? reason : 'cancelled',
});

/** Flips one bit. An empty piece cannot be corrupted. */
const flipped = (bytes: Uint8Array): Uint8Array => bytes.map((byte, at) => (at === 0 ? byte ^ 1 : byte));
