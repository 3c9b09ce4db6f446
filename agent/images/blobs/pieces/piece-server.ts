import { constants } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { Socket } from 'node:net';
import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { takeConnections } from '../../../foundation/lib/take-connections.ts';
import type { TokenBucket } from '../../../foundation/lib/token-bucket.ts';
import { writeOut } from '../../../foundation/lib/write-out.ts';
import type { BlobStore } from '../blob-store/blob-store.ts';
import { pieceCountOf, pieceRange } from '../core/pieces.ts';
import type { BufferPool } from './buffer-pool.ts';
import { ByteSlots } from './byte-slots.ts';
import type { HostCertificate } from './certificate.ts';
import { PeerSockets } from './peer-sockets.ts';
import { CONNECTION_IDLE_MS, pieceTimeoutMs } from './timeouts.ts';

const MiB = 1_048_576;
/** The swarm may offer a peer four pieces at once (`core/swarm/limits.ts`), each of up to 4 MiB. */
const UPLOAD_LIMITS = { bytes: 48 * MiB, bytesPerPeer: 16 * MiB, waiting: 64 };
/** How long a request may wait for capacity. It must be shorter than the client's stall timeout. */
const QUEUE_MS = 3_000;
/** The size of one write. It must drain within `DRAIN_MS` when 12 transfers share a 1 Mbit/s link. */
const WRITE_BYTES = 128 * 1_024;
/** How long a client may stop reading before it is disconnected. */
const DRAIN_MS = 30_000;
const HANDSHAKE_MS = 5_000;
const REQUEST_MS = 5_000;
const HEADER_BYTES = 2_048;
const PATH = new RegExp(
  `^/blobs/([a-z0-9]+:[0-9a-f]{64,128})/pieces/(0|[1-9][0-9]{0,${String(limits.pieces).length - 1}})$`,
);

export interface PieceServerOptions {
  readonly store: Pick<BlobStore, 'stat' | 'readPiece'>;
  readonly certificate: HostCertificate;
  /** The bandwidth limit shared by all uploads. */
  readonly upload: TokenBucket;
  readonly buffers: BufferPool;
  readonly clock: Clock;
  readonly log: Log;
}

/**
 * Serves this host's pieces at `GET /blobs/DIGEST/pieces/N` over mutual TLS 1.3. Non-members are disconnected without a
 * response. It returns 404 for a missing piece and 503 when too many uploads are in progress.
 */
export class PieceServer {
  readonly #options: PieceServerOptions;
  readonly #server: Server;
  readonly #peers = new PeerSockets();
  readonly #slots = new ByteSlots(UPLOAD_LIMITS);
  #uploadedBytes = 0;
  #uploadsOpen = 0;

  /** Serves a connection that a listener has accepted. */
  readonly accept: (socket: Socket) => void;

  constructor(options: PieceServerOptions) {
    this.#options = options;
    this.#server = createServer(
      {
        cert: options.certificate.cert,
        key: options.certificate.key,
        minVersion: 'TLSv1.3',
        requestCert: true,
        // There is no certificate authority. The host ID in the certificate is checked after the handshake instead.
        rejectUnauthorized: false,
        secureOptions: constants.SSL_OP_NO_TICKET,
        handshakeTimeout: HANDSHAKE_MS,
        headersTimeout: REQUEST_MS,
        requestTimeout: REQUEST_MS,
        keepAliveTimeout: CONNECTION_IDLE_MS,
        connectionsCheckingInterval: REQUEST_MS,
        maxHeaderSize: HEADER_BYTES,
        noDelay: true,
      },
      (request, response) => void this.#handle(request, response),
    );
    this.#server.maxHeadersCount = 32;
    this.#server.on('connection', (socket) => {
      if (socket instanceof Socket) this.#peers.track(socket);
    });
    // Prepended so that the check runs before the HTTP server reads from the connection.
    this.#server.prependListener('secureConnection', (socket) => {
      if (!this.#peers.admit(socket, options.clock.nowMs()))
        options.log.debug({ address: socket.remoteAddress }, 'Refused a connection to the piece server');
    });
    this.#server.on('tlsClientError', (_error, socket) => socket.destroy());
    this.#server.on('clientError', (_error, socket) => socket.destroy());
    this.accept = takeConnections(this.#server);
  }

  get stats(): { readonly uploadedBytes: number; readonly uploadsOpen: number } {
    return { uploadedBytes: this.#uploadedBytes, uploadsOpen: this.#uploadsOpen };
  }

  /** Sets the hosts that may download pieces, and immediately closes the connections of all other hosts. */
  setMembers(members: Iterable<HostId>): void {
    this.#peers.setMembers(members);
  }

  close(): void {
    this.#server.close();
    this.#peers.closeAll();
    this.#server.closeAllConnections();
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const gone = new AbortController();
    response.once('close', () => {
      // Aborting creates an error with a stack trace, which is too expensive to do for every piece.
      if (!response.writableEnded) gone.abort();
    });
    response.on('error', () => gone.abort());
    try {
      const status = await this.#serve(request, response, gone.signal);
      if (status !== 200) response.writeHead(status, { 'content-length': 0 }).end();
    } catch (error) {
      if (!gone.signal.aborted) this.#options.log.warn({ error }, 'Could not send a piece');
      request.socket.destroy();
    }
  }

  /** Returns the response status. For 200, the piece has already been sent. */
  async #serve(request: IncomingMessage, response: ServerResponse, gone: AbortSignal): Promise<number> {
    const peer = this.#peers.memberAt(request.socket);
    if (peer === undefined) throw new Error('the client is not a member');
    const hasBody =
      request.headers['transfer-encoding'] !== undefined || (request.headers['content-length'] ?? '0') !== '0';
    if (request.method !== 'GET' || hasBody) {
      // Close the connection so that the body is not parsed as the next request.
      response.setHeader('connection', 'close');
      return request.method === 'GET' ? 400 : 405;
    }
    const wanted = this.#parsePath(request.url ?? '');
    if (wanted === undefined) return 404;
    const release = await this.#reserve(peer, wanted.bytes, gone);
    if (release === undefined) return 503;
    this.#uploadsOpen += 1;
    try {
      // Release the buffer only after the kernel has all the data. Until then the socket may still reference it.
      const buffer = this.#options.buffers.take(wanted.bytes);
      const bytes = await this.#options.store.readPiece(wanted.digest, wanted.piece, buffer.bytes);
      if (bytes !== undefined) await this.#send(bytes, response, gone);
      buffer.release();
      return bytes === undefined ? 404 : 200;
    } finally {
      this.#uploadsOpen -= 1;
      release();
    }
  }

  #parsePath(path: string): { readonly digest: Digest; readonly piece: number; readonly bytes: number } | undefined {
    const [, digest = '', pieceText = ''] = PATH.exec(path) ?? [];
    const stored = isDigest(digest) ? this.#options.store.stat(digest) : undefined;
    const piece = Number(pieceText);
    if (stored === undefined || piece >= pieceCountOf(stored.sizeBytes)) return undefined;
    const { start, end } = pieceRange(stored.sizeBytes, piece);
    return { digest: stored.digest, piece, bytes: end - start };
  }

  async #reserve(peer: HostId, bytes: number, gone: AbortSignal): Promise<(() => void) | undefined> {
    // Fast path: a combined signal and a timer are too expensive to create for every piece.
    if (this.#slots.hasCapacity(peer, bytes)) return this.#slots.take(peer, bytes, gone);
    const late = new AbortController();
    const cancel = this.#options.clock.after(QUEUE_MS, () => late.abort());
    try {
      return await this.#slots.take(peer, bytes, AbortSignal.any([gone, late.signal]));
    } catch (error) {
      if (gone.aborted) throw error;
      return undefined;
    } finally {
      cancel();
    }
  }

  /** Sends a piece, and disconnects a client that stops reading. */
  async #send(bytes: Uint8Array, response: ServerResponse, gone: AbortSignal): Promise<void> {
    const { clock, upload } = this.#options;
    response.writeHead(200, { 'content-type': 'application/octet-stream', 'content-length': bytes.length });
    let remainingMs = pieceTimeoutMs(bytes.length);
    for (let at = 0; at < bytes.length;) {
      const chunk = bytes.subarray(at, at + Math.min(WRITE_BYTES, upload.turnBytes));
      const turn = upload.take(chunk.length, gone);
      if (turn !== undefined) await turn;
      const startMs = clock.monotonicMs();
      const cancel = clock.after(Math.min(DRAIN_MS, remainingMs), () => response.destroy());
      try {
        await writeOut(response, chunk, gone);
      } finally {
        cancel();
      }
      remainingMs -= clock.monotonicMs() - startMs;
      at += chunk.length;
      this.#uploadedBytes += chunk.length;
    }
    response.end();
  }
}
