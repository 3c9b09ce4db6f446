import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { Log } from '../../../../foundation/lib/log.ts';
import { networkOfClient, ResponseLimiter } from '../../core/response-limiter.ts';
import { frame, readFrames } from '../dns-message.ts';
import type { Channel } from './respond.ts';

export const tcpLimits = { connections: 256, perNetwork: 32, queries: 100, lifetimeMs: 10_000 } as const;
/** Responses that wait for a full socket buffer. */
const UNSENT_MAX = 1_024;

type Responder = (query: Buffer, channel: Channel) => Buffer | undefined;

/**
 * The UDP and TCP sockets of the name server. Each address has its own, for two reasons: a response must leave from the address that
 * was asked, and other DNS servers, such as systemd-resolved and the one for containers, have port 53 of other addresses.
 */
export class Listeners {
  readonly #ports: readonly number[];
  readonly #respond: Responder;
  readonly #logFailure: (error: unknown) => void;
  readonly #limiter = new ResponseLimiter(randomInt(2 ** 32));
  readonly #bound = new Map<string, DisposableStack>();
  /** With the client's network, oldest first. */
  readonly #connections = new Map<Socket, string>();

  constructor(ports: readonly number[], respond: Responder, log: Log) {
    this.#ports = ports;
    this.#respond = respond;
    this.#logFailure = (error) => log.debug({ error }, 'public DNS request failed');
  }

  /** The addresses on which it listens. */
  get addresses(): string[] {
    return [...this.#bound.keys()].sort();
  }

  /** Listens on exactly these addresses, and returns those that it could not bind. Calls must not overlap. */
  async sync(addresses: readonly string[]): Promise<Map<string, unknown>> {
    for (const [address, sockets] of this.#bound) {
      if (!addresses.includes(address) && this.#bound.delete(address)) sockets.dispose();
    }
    const failures = new Map<string, unknown>();
    for (const address of addresses) {
      if (this.#bound.has(address)) continue;
      using sockets = new DisposableStack();
      try {
        for (const port of this.#ports) await this.#listen(address, port, sockets);
        this.#bound.set(address, sockets.move());
      } catch (error) {
        // An IPv6 address cannot be bound until the kernel has checked it for duplicates.
        if (!String(error).includes('EADDRNOTAVAIL')) failures.set(address, error);
      }
    }
    return failures;
  }

  async #listen(address: string, port: number, sockets: DisposableStack): Promise<void> {
    const udp = createSocket(address.includes(':') ? 'udp6' : 'udp4', (query, client) => {
      const verdict = this.#limiter.admit(client.address, performance.now());
      if (verdict === 'drop' || udp.getSendQueueCount() >= UNSENT_MAX) return;
      try {
        const response = this.#respond(query, verdict === 'truncate' ? verdict : 'udp');
        if (response !== undefined) udp.send(response, client.port, client.address);
      } catch (error) {
        // For example, the source port was 0.
        this.#logFailure(error);
      }
    });
    sockets.defer(() => udp.close());
    await once(udp.on('error', this.#logFailure).bind(port, address), 'listening');
    // A client may close its side as soon as it has sent its query.
    const tcp = createServer({ allowHalfOpen: true }, (socket) => this.#serve(socket).catch(this.#logFailure));
    sockets.defer(() => tcp.close());
    await once(tcp.on('error', this.#logFailure).listen(port, address), 'listening');
  }

  /** At a limit, the oldest connection makes room for a new one, so that idle ones cannot lock resolvers out. */
  #connectionToClose(network: string): Socket | undefined {
    const own = [...this.#connections].flatMap(([other, from]) => (from === network ? other : []));
    if (own.length >= tcpLimits.perNetwork) return own[0];
    const [oldest] = this.#connections.keys();
    return this.#connections.size >= tcpLimits.connections ? oldest : undefined;
  }

  async #serve(socket: Socket): Promise<void> {
    const network = networkOfClient(socket.on('error', this.#logFailure).remoteAddress ?? '');
    const oldest = this.#connectionToClose(network);
    if (oldest !== undefined) this.#connections.delete(oldest.destroy());
    this.#connections.set(socket, network);
    const timer = setTimeout(() => socket.destroy(), tcpLimits.lifetimeMs);
    try {
      await pipeline(this.#responses(socket), socket);
    } finally {
      clearTimeout(timer);
      this.#connections.delete(socket.destroy());
    }
  }

  async *#responses(socket: Socket): AsyncGenerator<Buffer> {
    let count = 0;
    for await (const query of readFrames(socket.iterator({ destroyOnReturn: false }))) {
      const response = this.#respond(query, 'tcp');
      if (response === undefined) return;
      yield frame(response);
      if (++count >= tcpLimits.queries) return;
    }
  }
}
