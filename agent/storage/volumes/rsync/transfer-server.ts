import { timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { ConnectionLimit } from '../../../foundation/lib/connection-limit.ts';
import type { Channel } from '../volume-files.ts';
import { formatTicket, HEARTBEAT_MS, newTicket, type Ticket, TLS_OPTIONS } from './ticket.ts';

const CONNECTIONS_MAX = 256;
const HANDSHAKE_MS = 10_000;

export interface TransferAddress {
  readonly address: string;
  readonly port: number;
}

interface Admission {
  readonly ticket: Ticket;
  readonly sockets: Set<Duplex>;
  readonly onData: (socket: Duplex) => void;
}

/** Accepts TLS connections from hosts that have a ticket. The port is open only while a ticket is valid. */
export class TransferServer {
  readonly #address: TransferAddress;
  readonly #admissions = new Map<string, Admission>();
  #listening: Promise<Server> | undefined;
  #users = 0;

  constructor(address: TransferAddress) {
    this.#address = address;
  }

  /** Issues a ticket. Disposing of it closes its connections. */
  async admit(onData: Admission['onData']): Promise<Ticket & Disposable> {
    using stack = new DisposableStack();
    let server: Server | undefined;
    this.#users += 1;
    stack.defer(() => {
      this.#users -= 1;
      if (this.#users > 0) return;
      server?.close();
      this.#listening = undefined;
    });
    this.#listening ??= this.#listen();
    server = await this.#listening;
    const ticket = newTicket((server.address() as AddressInfo).port);
    const sockets = new Set<Duplex>();
    this.#admissions.set(ticket.id, { ticket, sockets, onData });
    stack.defer(() => {
      this.#admissions.delete(ticket.id);
      for (const socket of sockets) socket.destroy();
    });
    const resources = stack.move();
    return { ...ticket, [Symbol.dispose]: () => resources.dispose() };
  }

  /** Implements `VolumeFiles.acceptorOf`. */
  acceptorOf(ticket: string) {
    const admission = this.#admissions.get(ticket.split('.')[1] ?? '');
    if (admission === undefined) return undefined;
    const given = Buffer.from(ticket);
    const issued = Buffer.from(formatTicket(admission.ticket));
    if (given.length !== issued.length || !timingSafeEqual(given, issued)) return undefined;
    return (channel: Channel, connection: Duplex) => {
      const isAdmitted = this.#admissions.has(admission.ticket.id) && admission.sockets.size < CONNECTIONS_MAX;
      if (isAdmitted) serve(connection, channel, admission);
      else connection.destroy();
    };
  }

  async #listen(): Promise<Server> {
    const ids = new WeakMap<TLSSocket, string>();
    const server = createServer({
      ...TLS_OPTIONS,
      ALPNProtocols: ['heartbeat', 'data'] satisfies Channel[],
      handshakeTimeout: HANDSHAKE_MS,
      noDelay: true,
      pskCallback: (socket, id) => {
        ids.set(socket, id);
        return this.#admissions.get(id)?.ticket.key ?? null;
      },
    });
    const connections = new ConnectionLimit(server, CONNECTIONS_MAX);
    server.on('secureConnection', (socket) => {
      const admission = this.#admissions.get(ids.get(socket) ?? '');
      socket.on('error', () => socket.destroy());
      connections.hold(socket);
      if (admission === undefined) socket.destroy();
      else serve(socket, socket.alpnProtocol === 'heartbeat' ? 'heartbeat' : 'data', admission);
    });
    server.on('tlsClientError', (_, socket) => socket.destroy());
    try {
      await once(server.listen(this.#address.port, this.#address.address), 'listening');
    } catch (cause) {
      throw new ShoalError('not-ready', msg('volume-files.listen-failed', { reason: messageOfError(cause) }), {
        cause,
      });
    }
    // A failed accept affects only that connection.
    return server.on('error', () => {});
  }
}

function serve(socket: Duplex, channel: Channel, { sockets, onData }: Admission): void {
  if (channel === 'heartbeat') {
    // A new pass starts. A connection that is left from a broken one would block the helper.
    for (const old of sockets) old.destroy();
    const timer = setInterval(() => socket.write('.'), HEARTBEAT_MS);
    socket.on('close', () => clearInterval(timer));
    socket.on('end', () => socket.destroy()).resume();
  } else onData(socket);
  sockets.add(socket);
  socket.on('close', () => sockets.delete(socket));
}
