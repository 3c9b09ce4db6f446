import { constants } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import type { BlobStore } from '../blob-store/blob-store.ts';
import type { FetchedPiece, FetchPiece } from '../blobs.ts';
import { pieceRange } from '../core/pieces.ts';
import type { BufferPool } from './buffer-pool.ts';
import { ByteSlots } from './byte-slots.ts';
import type { HostCertificate } from './certificate.ts';
import type { PeerConnection } from './peer-connection.ts';
import { PeerConnections } from './peer-connections.ts';
import { type DownloadResult, PieceDownload } from './piece-download.ts';

const MiB = 1_048_576;
const DOWNLOAD_LIMITS = { bytes: 64 * MiB, bytesPerPeer: 16 * MiB, waiting: 1_024 };

export interface PieceClientOptions {
  readonly store: Pick<BlobStore, 'putPiece'>;
  readonly certificate: HostCertificate;
  /** The bandwidth limit shared by all downloads from members. */
  readonly download: TokenBucket;
  readonly buffers: BufferPool;
  readonly clock: Clock;
}

/** Downloads pieces from other members. Each response has a size limit and a timeout, and is verified before it is stored. */
export class PieceClient {
  readonly #options: PieceClientOptions;
  readonly #context: SecureContext;
  readonly #slots = new ByteSlots(DOWNLOAD_LIMITS);
  readonly #peers = new Map<HostId, PeerConnections>();
  #members: ReadonlySet<HostId> = new Set();
  #downloadedBytes = 0;
  #wastedBytes = 0;

  constructor(options: PieceClientOptions) {
    this.#options = options;
    const { cert, key } = options.certificate;
    this.#context = createSecureContext({
      cert,
      key,
      minVersion: 'TLSv1.3',
      secureOptions: constants.SSL_OP_NO_TICKET,
    });
  }

  get stats(): { readonly downloadedBytes: number; readonly wastedBytes: number } {
    return { downloadedBytes: this.#downloadedBytes, wastedBytes: this.#wastedBytes };
  }

  /** Sets the hosts to download from, and immediately closes the connections to all other hosts. */
  setMembers(members: Iterable<HostId>): void {
    this.#members = new Set(members);
    for (const [host, connections] of this.#peers) {
      if (this.#members.has(host)) continue;
      connections.end();
      this.#peers.delete(host);
    }
  }

  /** Implements `Blobs.fetchPiece`. */
  async fetchPiece(request: FetchPiece, signal: AbortSignal): Promise<FetchedPiece> {
    const { start, end } = pieceRange(request.sizeBytes, request.piece);
    let release: (() => void) | undefined;
    try {
      release = await this.#slots.take(request.from.hostId, end - start, signal);
    } catch {
      return { ok: false, reason: 'cancelled' };
    }
    if (release === undefined) return { ok: false, reason: 'stalled' };
    try {
      return await this.#fetch(request, end - start, signal);
    } finally {
      release();
    }
  }

  close(): void {
    this.setMembers([]);
  }

  async #fetch(request: FetchPiece, bytes: number, signal: AbortSignal): Promise<FetchedPiece> {
    const buffer = this.#options.buffers.take(bytes);
    const got = await this.#download(request, buffer.bytes, signal);
    this.#downloadedBytes += got.ok ? bytes : got.wastedBytes;
    if (!got.ok) {
      buffer.release();
      this.#wastedBytes += got.wastedBytes;
      return { ok: false, reason: got.reason === 'no-response' ? 'unreachable' : got.reason };
    }
    const stored = await this.#store(request, buffer.bytes);
    buffer.release();
    if (!stored.ok) this.#wastedBytes += bytes;
    return stored;
  }

  async #download(request: FetchPiece, bytes: Buffer, signal: AbortSignal): Promise<DownloadResult> {
    const peer = this.#connectionsTo(request.from.hostId);
    const idle = peer?.takeIdle();
    if (peer !== undefined && idle !== undefined) {
      const end = await this.#request(peer, idle, request, bytes, signal);
      // No response means that the peer closed the idle connection just as we reused it. Retry on a new one.
      if (end.ok || end.reason !== 'no-response') return end;
    }
    const connection = await peer?.open(request.from, signal);
    if (peer !== undefined && connection !== undefined) return this.#request(peer, connection, request, bytes, signal);
    return { ok: false, reason: signal.aborted ? 'cancelled' : 'unreachable', wastedBytes: 0 };
  }

  async #request(
    peer: PeerConnections,
    connection: PeerConnection,
    { digest, piece }: FetchPiece,
    bytes: Buffer,
    signal: AbortSignal,
  ): Promise<DownloadResult> {
    const { download, clock } = this.#options;
    const path = `/blobs/${digest}/pieces/${piece}`;
    const end = await PieceDownload.run({ connection, path, bytes, download, clock, signal });
    peer.release(connection);
    return end;
  }

  async #store({ digest, piece, sha256 }: FetchPiece, bytes: Buffer): Promise<FetchedPiece> {
    try {
      const put = await this.#options.store.putPiece(digest, piece, bytes, sha256);
      return put.ok ? { ok: true, bytes: bytes.length } : { ok: false, reason: 'corrupt' };
    } catch (error) {
      // The disk or the quota is full, or the blob was removed meanwhile.
      if (error instanceof ShoalError) return { ok: false, reason: 'not-stored' };
      throw error;
    }
  }

  #connectionsTo(host: HostId): PeerConnections | undefined {
    const known = this.#peers.get(host);
    if (known !== undefined || !this.#members.has(host)) return known;
    const peer = new PeerConnections(host, this.#context, this.#options.clock);
    this.#peers.set(host, peer);
    return peer;
  }
}
