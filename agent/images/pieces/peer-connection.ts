import { once } from 'node:events';
import type { SocketConstructorOpts } from 'node:net';
import { type ConnectionOptions, connect, type SecureContext, type TLSSocket } from 'node:tls';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import { type AnswerHead, parseAnswerHead } from './answer-head.ts';
import { hostOfCertificate } from './certificate.ts';
import { CONNECTION_IDLE_MS } from './patience.ts';

/** Name resolution, TCP and TLS handshake together. Over a full slow cable a packet that is lost costs a second or three. */
const CONNECT_MS = 5_000;
/** A record of TLS. */
const READ_BYTES = 16_384;
const HEAD_BYTES = 4_096;
const HEAD_END = '\r\n\r\n';

export interface PeerPlace {
  readonly hostId: HostId;
  readonly address: string;
  readonly port: number;
  readonly context: SecureContext;
  readonly clock: Clock;
  /** Ends the connection, at any time. */
  readonly ended: AbortSignal;
}

/** Is told what comes of an answer. */
export interface Asker {
  /** Ends the connection if it does not want what follows. */
  onHead(head: AnswerHead): void;
  /** Valid until this returns: the next bytes come into the same memory. */
  onBytes(bytes: Buffer): void;
  onEnd(): void;
  /** The connection ended before the answer did. */
  onClose(): void;
}

/**
 * A connection to a peer, which is asked for one thing after the other by HTTP/1.1, as `PieceServer` speaks it.
 *
 * `node:https` makes an object with memory of its own of every 16 KiB that arrive. That and collecting them was a large part of
 * what a host computed for a layer (`scripts/bench/run images-cost`); here all bytes come into one buffer.
 */
export class PeerConnection {
  readonly closed: Promise<void>;
  readonly #socket: TLSSocket;
  #asker: Asker | undefined;
  #head = '';
  /** Of the answer's body; undefined until its head is complete. */
  #bytesLeft: number | undefined;

  private constructor({ address, port, context, ended }: PeerPlace) {
    const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
    const callback = (length: number) => {
      this.#read(buffer.subarray(0, length));
      return true;
    };
    const options: ConnectionOptions & Pick<SocketConstructorOpts, 'onread' | 'signal'> = {
      host: address,
      port,
      secureContext: context,
      // There is no authority: the identity is in the certificate.
      rejectUnauthorized: false,
      servername: '',
      onread: { buffer, callback },
      signal: ended,
    };
    this.#socket = connect(options);
    this.#socket.on('timeout', () => this.end());
    this.#socket.on('error', () => {}); // it closes
    this.closed = new Promise((resolve) => this.#socket.once('close', () => resolve()));
    this.#socket.once('close', () => this.#asker?.onClose());
  }

  /**
   * The other end has proved to be that peer.
   *
   * @throws Error nobody is there, or somebody else; or the signal's reason
   */
  static async open(place: PeerPlace, signal: AbortSignal): Promise<PeerConnection> {
    const connection = new PeerConnection(place);
    const socket = connection.#socket;
    const cancel = place.clock.after(CONNECT_MS, () => socket.destroy(new Error('no handshake in time')));
    try {
      await once(socket, 'secureConnect', { signal });
      const certificate = socket.getPeerX509Certificate();
      const host = certificate && hostOfCertificate(certificate.raw, place.clock.nowMs());
      if (host !== place.hostId) throw new Error('somebody else is there');
      return connection;
    } catch (error) {
      connection.end();
      throw error;
    } finally {
      cancel();
    }
  }

  /** Whether it can be asked. */
  get isFree(): boolean {
    return this.#asker === undefined && !this.#socket.destroyed;
  }

  ask(path: string, asker: Asker): void {
    if (this.#socket.destroyed) {
      asker.onClose();
      return;
    }
    this.#asker = asker;
    this.#socket.setTimeout(0);
    this.#socket.write(`GET ${path} HTTP/1.1\r\nhost: member\r\n\r\n`);
  }

  /** A little more than what has come already may still be told. */
  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  /** Ends by itself when it is not asked for long. */
  rest(): void {
    this.#socket.setTimeout(CONNECTION_IDLE_MS);
  }

  end(): void {
    this.#socket.destroy();
  }

  #read(bytes: Buffer): void {
    const asker = this.#asker;
    if (asker === undefined) {
      // Nobody asked for it.
      this.end();
      return;
    }
    const body = this.#bytesLeft === undefined ? this.#takeHead(asker, bytes) : bytes;
    if (this.#bytesLeft === undefined || this.#socket.destroyed) return;
    if (body.length > this.#bytesLeft) {
      this.end();
      return;
    }
    this.#bytesLeft -= body.length;
    if (body.length > 0) asker.onBytes(body);
    if (this.#bytesLeft > 0 || this.#socket.destroyed) return;
    this.#asker = undefined;
    this.#bytesLeft = undefined;
    asker.onEnd();
  }

  /** Returns what follows the head, once that is complete. */
  #takeHead(asker: Asker, bytes: Buffer): Buffer {
    const bytesBefore = this.#head.length;
    this.#head += bytes.toString('latin1', 0, HEAD_BYTES);
    const end = this.#head.indexOf(HEAD_END);
    if (end === -1 && this.#head.length < HEAD_BYTES) return bytes;
    const head = parseAnswerHead(this.#head.slice(0, end + 2));
    if (end === -1 || head === undefined) {
      this.end();
      return bytes;
    }
    this.#head = '';
    this.#bytesLeft = head.bodyBytes;
    asker.onHead(head);
    return bytes.subarray(end + HEAD_END.length - bytesBefore);
  }
}
