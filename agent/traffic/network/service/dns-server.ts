import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { gatewayOf } from '../../../../protocol/foundation/ipv4.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { NameResolver } from '../core/name-resolver.ts';
import type { NetworkState, NetworkUpdate } from '../core/network-state.ts';
import { serversOf } from '../core/resolv-conf.ts';
import { DnsForwarder, sendQuery } from './dns-forwarder.ts';
import {
  DNS_PORT,
  encodeAddresses,
  encodeError,
  encodePointer,
  encodeQuery,
  frame,
  parseQuery,
  rcodes,
  readFrames,
  type Transport,
} from './dns-message.ts';

export const dnsLimits = {
  /** Queries that are held, or forwarded and waiting for a response. */
  forwards: { perClient: 128, total: 1_024 },
  connections: { perClient: 32, total: 256 },
} as const;
/** How long a hold lasts if it is never released. */
const HOLD_MS = 30_000;
const TCP_IDLE_MS = 10_000;
const WARN_EVERY_MS = 60_000;
const PROBE_TIMEOUT_MS = 1_000;
const PROBE_ATTEMPTS = 2;

export interface DnsServerDeps {
  readonly log: Log;
  /** Lists the servers that external names are forwarded to. Default: `/etc/resolv.conf`. */
  readonly resolvConfPath?: string;
}

/** Serves DNS to this host's containers, on port 53 of the gateway. */
export class DnsServer {
  readonly #log: Log;
  readonly #forwarder: DnsForwarder;
  readonly #forwards = new SharedLimit('dns-forwards', dnsLimits.forwards.total, {
    perUser: dnsLimits.forwards.perClient,
  });
  readonly #connections = new SharedLimit('dns-connections', dnsLimits.connections.total, {
    perUser: dnsLimits.connections.perClient,
  });
  #warnAtMs = 0;
  readonly #sockets = new Set<Socket>();
  readonly #holds = new Map<string, { readonly released: Promise<void>; readonly release: () => void }>();
  #state: NetworkState | undefined;
  #resolver: NameResolver | undefined;
  #listener: { readonly gateway: string; readonly udp: UdpSocket; readonly tcp: Server } | undefined;

  constructor({ log, resolvConfPath = '/etc/resolv.conf' }: DnsServerDeps) {
    this.#log = log;
    this.#forwarder = new DnsForwarder(resolvConfPath);
  }

  /**
   * Serves the names of this state from now on. The gateway address must exist on an interface. Calls must not overlap.
   *
   * @throws the system's error if the port cannot be bound. The next call tries again.
   */
  async update(state: NetworkState): Promise<void> {
    this.#state = state;
    this.#resolver = new NameResolver(state);
    const gateway = gatewayOf(state.subnet);
    if (gateway === this.#listener?.gateway) return;
    await this.stop();
    try {
      await this.#listen(gateway);
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Follows an update. `local` has the settings and this host's containers after it. */
  change(update: NetworkUpdate, local: NetworkState): void {
    this.#state = local;
    this.#resolver?.update(update);
  }

  /** Delays the responses to a client until `release`, because it cannot reach the addresses in them yet. */
  hold(client: string): void {
    this.release(client);
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(() => this.release(client), HOLD_MS).unref();
    this.#holds.set(client, { released: promise.then(() => clearTimeout(timer)), release: resolve });
  }

  release(client: string): void {
    this.#holds.get(client)?.release();
    this.#holds.delete(client);
  }

  async stop(): Promise<void> {
    if (this.#listener === undefined) return;
    const { udp, tcp } = this.#listener;
    this.#listener = undefined;
    for (const socket of this.#sockets) socket.destroy();
    await Promise.all([new Promise<void>((done) => udp.close(done)), new Promise((done) => tcp.close(done))]);
  }

  /** Runs a task, or resolves to undefined at once if the container or its team has used its share. */
  async #within<T>(limit: SharedLimit, client: string, task: () => Promise<T>): Promise<T | undefined> {
    const team = this.#state?.dnsTeams?.[client];
    // Shares are the same for any number of teams from two on.
    const tenant = { user: client, teams: team === undefined ? [] : [team], isAdmin: team === undefined, teamCount: 2 };
    if (limit.hasRoomFor(tenant)) {
      using _slot = limit.take(tenant);
      return await task();
    }
    if (performance.now() >= this.#warnAtMs) {
      this.#warnAtMs = performance.now() + WARN_EVERY_MS;
      this.#log.warn({ reason: formatMessage(limit.refusalOf(tenant)) }, 'refused a DNS request');
    }
    return undefined;
  }

  async #listen(gateway: string): Promise<void> {
    const logFailure = (error: unknown): void => this.#log.debug({ error }, 'DNS request failed');
    const udp = createSocket('udp4', (bytes, { address, port }) => {
      this.#respond(bytes, address, 'udp', gateway)
        .then((response) => response && udp.send(response, port, address))
        .catch(logFailure);
    });
    // A client may close its side as soon as it has sent its query.
    const tcp = createServer({ allowHalfOpen: true }, (socket) => this.#serve(socket, gateway).catch(logFailure));
    this.#listener = { gateway, udp, tcp };
    await once(udp.on('error', logFailure).bind(DNS_PORT, gateway), 'listening');
    await once(tcp.on('error', logFailure).listen(DNS_PORT, gateway), 'listening');
    this.#log.info({ address: gateway }, 'serving DNS');
  }

  /** Responds to the queries of one connection in order. A client that does not read is not read from either. */
  async #serve(socket: Socket, gateway: string): Promise<void> {
    const client = socket.remoteAddress ?? '';
    this.#sockets.add(socket.setTimeout(TCP_IDLE_MS, () => socket.destroy()));
    try {
      if (this.#resolver?.isClient(client) !== true) return;
      await this.#within(this.#connections, client, () => pipeline(this.#responses(socket, client, gateway), socket));
    } finally {
      this.#sockets.delete(socket.destroy());
    }
  }

  async *#responses(socket: Socket, client: string, gateway: string): AsyncGenerator<Buffer> {
    for await (const bytes of readFrames(socket.iterator({ destroyOnReturn: false }))) {
      const response = await this.#respond(bytes, client, 'tcp', gateway);
      if (response === undefined) return;
      yield frame(response);
    }
  }

  async #respond(bytes: Buffer, client: string, transport: Transport, gateway: string): Promise<Buffer | undefined> {
    const query = parseQuery(bytes);
    if (query === undefined || this.#resolver === undefined) return undefined;
    const hold = this.#holds.get(client);
    // A query beyond the quota is dropped.
    if (hold !== undefined && !(await this.#within(this.#forwards, client, () => hold.released.then(() => true))))
      return undefined;
    const resolution = this.#resolver.resolve(client, query.question.name);
    switch (resolution.kind) {
      case 'found':
        return encodeAddresses(query, resolution.addresses, resolution.ttlS, transport, client);
      case 'pointer':
        return encodePointer(query, resolution.name, resolution.ttlS);
      case 'not-found':
        return encodeError(query, rcodes.nameError);
      case 'refuse':
        return encodeError(query, rcodes.refused);
      case 'forward': {
        const servers = this.#state && serversOf(this.#state, client, transport);
        const response = await this.#within(this.#forwards, client, () =>
          this.#forwarder.forward(bytes, transport, gateway, servers),
        );
        return response ?? encodeError(query, rcodes.serverFailure);
      }
    }
  }
}

/** Checks whether the DNS server at this gateway responds. Any response counts, so another host can ask although it is refused. */
export async function probeDns(address: string, signal: AbortSignal): Promise<boolean> {
  for (let attempt = 0; attempt < PROBE_ATTEMPTS && !signal.aborted; attempt++) {
    const timeout = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    const response = await sendQuery(address, encodeQuery('probe.invalid'), 'udp', AbortSignal.any([signal, timeout]));
    if (response !== undefined) return true;
  }
  return false;
}
