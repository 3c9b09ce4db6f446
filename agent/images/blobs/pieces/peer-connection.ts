import { once } from 'node:events';
import type { SocketConstructorOpts } from 'node:net';
import { type ConnectionOptions, connect, type SecureContext, type TLSSocket } from 'node:tls';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { hostOfCertificate } from './certificate.ts';
import { parseResponseHead, type ResponseHead } from './response-head.ts';
import { CONNECTION_IDLE_MS } from './timeouts.ts';

/** The timeout for DNS, TCP and the TLS handshake together. On a congested slow link, one lost packet costs 1-3 s. */
const CONNECT_MS = 5_000;
/** The maximum size of a TLS record. */
const READ_BYTES = 16_384;
const HEAD_BYTES = 4_096;
const HEAD_END = '\r\n\r\n';

export interface PeerTarget {
  readonly hostId: HostId;
  readonly address: string;
  readonly port: number;
  readonly context: SecureContext;
  readonly clock: Clock;
  /** Closes the connection when aborted, in any state. */
  readonly ended: AbortSignal;
}

/** Receives the parts of a response. */
export interface ResponseHandler {
  /** The handler closes the connection if it does not want the body. */
  onHead(head: ResponseHead): void;
  /** The buffer is reused, so it is valid only until this call returns. */
  onBytes(bytes: Buffer): void;
  onEnd(): void;
  /** Called if the connection closes before the response is complete. */
  onClose(): void;
}

/**
 * A minimal HTTP/1.1 client connection to a peer's `PieceServer`. It sends one request at a time.
 *
 * `node:https` allocates a new buffer for every 16 KiB received, which nearly doubled the CPU time of a layer download
 * (`scripts/bench/run images-cost`). This class reads all data into one buffer.
 */
export class PeerConnection {
  readonly closed: Promise<void>;
  readonly #socket: TLSSocket;
  #handler: ResponseHandler | undefined;
  #head = '';
  /** The remaining length of the response body, or undefined until the headers are complete. */
  #bytesLeft: number | undefined;

  private constructor({ address, port, context, ended }: PeerTarget) {
    const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
    const callback = (length: number) => {
      this.#read(buffer.subarray(0, length));
      return true;
    };
    const options: ConnectionOptions & Pick<SocketConstructorOpts, 'onread' | 'signal'> = {
      host: address,
      port,
      secureContext: context,
      // There is no certificate authority. `open` checks the host ID in the certificate instead.
      rejectUnauthorized: false,
      servername: '',
      onread: { buffer, callback },
      signal: ended,
    };
    this.#socket = connect(options);
    this.#socket.on('timeout', () => this.end());
    this.#socket.on('error', () => {}); // A 'close' event follows.
    this.closed = new Promise((resolve) => this.#socket.once('close', () => resolve()));
    this.#socket.once('close', () => this.#handler?.onClose());
  }

  /**
   * Connects to a peer and verifies its host ID.
   *
   * @throws Error if the connection fails or a different host responds, or the signal's reason if it is aborted
   */
  static async open(target: PeerTarget, signal: AbortSignal): Promise<PeerConnection> {
    const connection = new PeerConnection(target);
    const socket = connection.#socket;
    const cancel = target.clock.after(CONNECT_MS, () => socket.destroy(new Error('the TLS handshake timed out')));
    try {
      await once(socket, 'secureConnect', { signal });
      const certificate = socket.getPeerX509Certificate();
      const host = certificate && hostOfCertificate(certificate.raw, target.clock.nowMs());
      if (host !== target.hostId) throw new Error('the peer has an unexpected host ID');
      return connection;
    } catch (error) {
      connection.end();
      throw error;
    } finally {
      cancel();
    }
  }

  /** Whether the connection is open and has no request in progress. */
  get isFree(): boolean {
    return this.#handler === undefined && !this.#socket.destroyed;
  }

  request(path: string, handler: ResponseHandler): void {
    if (this.#socket.destroyed) {
      handler.onClose();
      return;
    }
    this.#handler = handler;
    this.#socket.setTimeout(0);
    this.#socket.write(`GET ${path} HTTP/1.1\r\nhost: member\r\n\r\n`);
  }

  /** Pauses reading. The handler may still receive a little buffered data. */
  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  /** Closes the connection if no request is sent within the idle timeout. */
  startIdleTimer(): void {
    this.#socket.setTimeout(CONNECTION_IDLE_MS);
  }

  end(): void {
    this.#socket.destroy();
  }

  #read(bytes: Buffer): void {
    const handler = this.#handler;
    if (handler === undefined) {
      // The peer sent data without a request.
      this.end();
      return;
    }
    const body = this.#bytesLeft === undefined ? this.#takeHead(handler, bytes) : bytes;
    if (this.#bytesLeft === undefined || this.#socket.destroyed) return;
    if (body.length > this.#bytesLeft) {
      this.end();
      return;
    }
    this.#bytesLeft -= body.length;
    if (body.length > 0) handler.onBytes(body);
    if (this.#bytesLeft > 0 || this.#socket.destroyed) return;
    this.#handler = undefined;
    this.#bytesLeft = undefined;
    handler.onEnd();
  }

  /** Consumes header bytes. Once the headers are complete, returns the start of the body. */
  #takeHead(handler: ResponseHandler, bytes: Buffer): Buffer {
    const bytesBefore = this.#head.length;
    this.#head += bytes.toString('latin1', 0, HEAD_BYTES);
    const end = this.#head.indexOf(HEAD_END);
    if (end === -1 && this.#head.length < HEAD_BYTES) return bytes;
    const head = parseResponseHead(this.#head.slice(0, end + 2));
    if (end === -1 || head === undefined) {
      this.end();
      return bytes;
    }
    this.#head = '';
    this.#bytesLeft = head.bodyBytes;
    handler.onHead(head);
    return bytes.subarray(end + HEAD_END.length - bytesBefore);
  }
}
