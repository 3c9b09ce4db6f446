import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { type ErrorCode, messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { type Channel, HEARTBEAT_MS, type Ticket, TLS_OPTIONS } from './ticket.ts';

const CONNECT_MS = 5_000;
const ADDRESSES_MAX = 6;
const SILENCE_MS = 5 * HEARTBEAT_MS;

/** The connections of one pass to the receiving host. Disposing of it closes them. */
export class TransferClient implements Disposable {
  readonly #ticket: Ticket;
  readonly #signal: AbortSignal;
  readonly #sockets: Socket[] = [];
  readonly #lost = Promise.withResolvers<never>();
  #address = '';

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
  async start(addresses: readonly string[]): Promise<void> {
    const errors: unknown[] = [];
    for (const address of addresses.slice(0, ADDRESSES_MAX)) {
      this.#address = address;
      try {
        const socket = await this.#connect('heartbeat', CONNECT_MS);
        const lose = () => this.#lost.reject(connectionLost());
        socket.setTimeout(SILENCE_MS, () => this.#lost.reject(connectionLost('timeout')));
        socket.on('end', lose).on('close', lose).resume();
        return;
      } catch (error) {
        errors.push(error);
      }
    }
    throw errors.find(isTimeout) ?? errors[0] ?? connectionLost();
  }

  /** Opens a connection to the receiver's helper. */
  open(): Promise<Socket> {
    return this.#connect('data', SILENCE_MS);
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async #connect(channel: Channel, timeoutMs: number): Promise<Socket> {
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
