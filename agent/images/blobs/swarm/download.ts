import type { Digest } from '../../../../protocol/digest.ts';
import type { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { PieceSet, pieceCountOf, pieceRange } from '../core/pieces.ts';
import { REJOIN_MS } from '../core/swarm/limits.ts';

/** The maximum number of peers listed in the progress of one transfer. */
const PEERS_SHOWN = 64;

/** A request to download a blob to this host. */
export interface DownloadRequest {
  readonly digest: Digest;
  readonly sizeBytes: number;
  /** The repository whose team's share the download uses. Absent for replication and private blobs. */
  readonly repository?: string;
  /** The upstream repository that the mesh may fetch the blob from. */
  readonly origin?: string | undefined;
  /** A member that is known to have the complete blob. */
  readonly holder?: HostId | undefined;
  /** Set when this host downloads the blob only as its tracker, on behalf of other hosts. */
  readonly isForOthers?: boolean;
}

/** A caller's handle on a running download. */
export interface DownloadHandle {
  /** Resolves when the blob can be streamed: it is open in the store, and the tracker did not immediately report it as unavailable. */
  readonly opened: Promise<void>;
  /** Resolves when the blob is complete. Rejects with a ShoalError if it is unavailable. */
  readonly done: Promise<void>;
}

/** The progress of a download, as shown to users. */
export interface TransferProgress {
  readonly digest: Digest;
  readonly sizeBytes: number;
  readonly doneBytes: number;
  readonly bytesPerS: number;
  readonly originBytes: number;
  readonly peers: readonly { readonly hostId: HostId; readonly doneBytes: number }[];
}

/** The state of one blob download, for a local client or on behalf of other hosts. */
export class Download {
  readonly blob: DownloadRequest;
  readonly have: PieceSet;
  readonly opened = Promise.withResolvers<void>();
  readonly done = Promise.withResolvers<void>();
  /** The number of waiting callers. The download is cancelled when it drops to 0. */
  users = 0;
  isOpen = false;
  /** Whether this host needs the blob itself, and not only as its tracker. */
  isOwn = false;
  /** The upstream repository, from the first caller that provided one. */
  origin: string | undefined;
  /** The bytes that this host fetched from the upstream. */
  originBytes = 0;
  /** When a caller last named a host that has the blob, in monotonic time. */
  holderNamedAtMs = Number.NEGATIVE_INFINITY;
  stopJoining: (() => void) | undefined;
  /** The interval between joins that the tracker asked for. */
  rejoinMs = REJOIN_MS;
  cancelNextJoin: (() => void) | undefined;
  /** The number of join calls in flight to each tracker. */
  readonly joins = new Map<HostId, number>();
  /** The tracker that last accepted a join for this download. */
  tracker: HostId | undefined;
  /** Trackers that could not fetch the blob because their disks are full. */
  fullTrackers: readonly HostId[] = [];
  readonly #startedMs: number;
  readonly #bytesFrom = new Map<HostId, number>();
  #doneBytes = 0;
  /** The part of `#doneBytes` that was downloaded, rather than resumed from disk. */
  #movedBytes = 0;

  constructor(blob: DownloadRequest, nowMs: number) {
    this.blob = blob;
    this.have = new PieceSet(pieceCountOf(blob.sizeBytes));
    this.#startedMs = nowMs;
    // Avoid unhandled rejections when no caller is waiting.
    for (const { promise } of [this.opened, this.done]) promise.catch(() => undefined);
  }

  /** Records the pieces that were already on disk. */
  resume(bits: Uint8Array): void {
    for (const piece of new PieceSet(this.have.count, bits)) this.#add(piece);
  }

  /** Records a downloaded piece. Returns whether it is new. */
  gain(piece: number, from: HostId | 'origin'): boolean {
    const bytes = this.#add(piece);
    this.#movedBytes += bytes;
    if (from === 'origin') this.originBytes += bytes;
    else if (bytes > 0) this.#bytesFrom.set(from, (this.#bytesFrom.get(from) ?? 0) + bytes);
    return bytes > 0;
  }

  /** Forgets all pieces, after the blob failed its digest check. */
  loseAll(): void {
    for (const piece of [...this.have]) this.have.delete(piece);
    this.#doneBytes = 0;
    this.originBytes = 0;
  }

  resolve(): void {
    this.stopJoining?.();
    this.opened.resolve();
    this.done.resolve();
  }

  reject(error: ShoalError): void {
    this.stopJoining?.();
    this.opened.reject(error);
    this.done.reject(error);
  }

  progress(nowMs: number): TransferProgress {
    const seconds = Math.max(0.1, (nowMs - this.#startedMs) / 1_000);
    return {
      digest: this.blob.digest,
      sizeBytes: this.blob.sizeBytes,
      doneBytes: this.#doneBytes,
      bytesPerS: Math.round(this.#movedBytes / seconds),
      originBytes: this.originBytes,
      peers: [...this.#bytesFrom].map(([hostId, doneBytes]) => ({ hostId, doneBytes })).slice(0, PEERS_SHOWN),
    };
  }

  /** Returns the size of the piece, or 0 if it was already present. */
  #add(piece: number): number {
    if (!this.have.add(piece)) return 0;
    const { start, end } = pieceRange(this.blob.sizeBytes, piece);
    this.#doneBytes += end - start;
    return end - start;
  }
}
