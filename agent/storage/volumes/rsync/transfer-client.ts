import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { type ErrorCode, messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Channel, Receiver } from '../volume-files.ts';
import { HEARTBEAT_MS, type Ticket, TLS_OPTIONS } from './ticket.ts';

const CONNECT_MS = 5_000;
const ADDRESSES_MAX = 6;
const SILENCE_MS = 5 * HEARTBEAT_MS;

/** The connections of one pass to the receiving host. Disposing of it closes them. */
export class TransferClient implements Disposable {
  readonly #ticket: Ticket;
  readonly #signal: AbortSignal;
  readonly #sockets: Duplex[] = [];
  readonly #lost = Promise.withResolvers<never>();
  #address = '';
  #dial: Receiver['dial'];

  constructor(ticket: Ticket, signal: AbortSignal) {
    this.#ticket = ticket;
    this.#signal = signal;
    this.lost.catch(() => {});
  }

  /** Rejects with `timeout` when the receiver's heartbeats stop, and with `host-unreachable` when their connection ends. */
  get lost(): Promise<never> {
    return this.#lost.promise;
  }

  /** Connects to the first address that accepts the ticket. @throws ShoalError host-unreachable, timeout */
  async start({ addresses, dial }: Pick<Receiver, 'addresses' | 'dial'>): Promise<void> {
    this.#dial = dial;
    const errors: unknown[] = [];
    for (const address of dial ? [''] : addresses.slice(0, ADDRESSES_MAX)) {
      this.#address = address;
      try {
        const socket = await this.#connect('heartbeat', CONNECT_MS);
        const lose = () => this.#lost.reject(connectionLost());
        const silence = setTimeout(() => this.#lost.reject(connectionLost('timeout')), SILENCE_MS);
        socket.on('data', () => silence.refresh()).on('close', () => clearTimeout(silence));
        socket.on('end', lose).on('close', lose);
        return;
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors.find(isTimeout) ?? errors[0] ?? connectionLost();
  }

  /** Opens a connection to the receiver's helper. */
  open(): Promise<Duplex> {
    return this.#connect('data', SILENCE_MS);
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async #connect(channel: Channel, timeoutMs: number): Promise<Duplex> {
    if (this.#dial !== undefined) {
      const connection = await this.#dial(channel, this.#signal);
      this.#sockets.push(connection);
      return connection;
    }
    const { port, id, key } = this.#ticket;
    const address = this.#address;
    const socket = connect({
      ...TLS_OPTIONS,
      host: address,
      port,
      ALPNProtocols: [channel],
      pskCallback: () => ({ psk: key, identity: id }),
      // This is called only for a server that presents a certificate instead of proving that it has the key.
      checkServerIdentity: () => new Error('the server does not know the ticket'),
    });
    this.#sockets.push(socket);
    socket.on('error', () => socket.destroy());
    // The kernel accepts a connection even if the agent is busy, so a late handshake is not caused by a firewall.
    const timer = setTimeout(
      () => socket.destroy(socket.connecting ? new Error('ETIMEDOUT') : connectionLost('timeout')),
      timeoutMs,
    );
    try {
      await once(socket, 'secureConnect', { signal: this.#signal });
      return socket.setNoDelay();
    } catch (cause) {
      if (isTimeout(cause)) throw cause;
      const reason = messageOfError(cause);
      throw new ShoalError(
        'host-unreachable',
        msg('volume-files.unreachable', { address, port: String(port), reason }),
        { cause },
      );
    } finally {
      clearTimeout(timer);
    }
  }
}

const isTimeout = (error: unknown) => error instanceof ShoalError && error.code === 'timeout';
const connectionLost = (code: ErrorCode = 'host-unreachable') =>
  new ShoalError(code, msg('volume-files.connection-lost'));
