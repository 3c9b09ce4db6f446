import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, isIP, isIPv6 } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { contains } from '../../../../protocol/foundation/ipv4.ts';
import { containerRangesIn, readRouteTable } from '../../../foundation/lib/route-table.ts';
import { DNS_PORT, frame, rcodeOf, rcodes, readFrames, type Transport } from './dns-message.ts';

/** musl gives up after 5 seconds in total, which leaves time for a second server. */
const SERVER_TIMEOUT_MS = 2_000;
/** As many as glibc uses. */
const SERVERS_MAX = 3;
const REREAD_AFTER_MS = 1_000;

/** Sends one query to a DNS server. Resolves to undefined if it does not respond before the signal aborts. */
export async function sendQuery(
  server: string,
  query: Buffer,
  transport: Transport,
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  try {
    const messages = transport === 'udp' ? overUdp(server, query, signal) : overTcp(server, query, signal);
    for await (const message of messages) if (rcodeOf(message, query) !== undefined) return message;
  } catch {
    // A timeout and an unreachable server mean the same to the caller.
  }
  return undefined;
}

/** Uses a new connected socket, so that the source port is random and only the server can respond. */
async function* overUdp(server: string, query: Buffer, signal: AbortSignal): AsyncGenerator<Buffer> {
  const socket = createSocket(isIPv6(server) ? 'udp6' : 'udp4').on('error', () => {});
  try {
    socket.connect(DNS_PORT, server);
    await once(socket, 'connect', { signal });
    socket.send(query);
    for await (const [message] of on(socket, 'message', { signal })) yield message;
  } finally {
    socket.close();
  }
}

function overTcp(server: string, query: Buffer, signal: AbortSignal): AsyncGenerator<Buffer> {
  const socket = addAbortSignal(signal, connect({ host: server, port: DNS_PORT }));
  socket.write(frame(query));
  return readFrames(socket);
}

/** Returns the servers listed in a resolv.conf. Without any, the local one is used, as in resolv.conf(5). */
function parseNameservers(text: string): readonly string[] {
  const listed = [...text.matchAll(/^nameserver[ \t]+([^\s#;]+)/gm)].map(([, server = '']) => server);
  const servers = listed.filter((server) => isIP(server) !== 0);
  return servers.length === 0 ? ['127.0.0.1'] : servers.slice(0, SERVERS_MAX);
}

/** Asks the kernel for the route, without sending anything. `os.networkInterfaces` omits a bridge that has no containers. */
async function isThisHost(address: string): Promise<boolean> {
  await using socket = createSocket('udp4');
  socket.connect(DNS_PORT, address);
  return await once(socket, 'connect').then(
    () => socket.address().address === address,
    () => false,
  );
}

interface CachedList {
  readonly list: Promise<readonly string[]>;
  readonly readAtMs: number;
}

/** Forwards queries, unchanged, to the host's own DNS servers. It caches nothing. */
export class DnsForwarder {
  readonly #resolvConfPath: string;
  #servers: CachedList | undefined;
  #containerRanges: CachedList | undefined;
  /** The server that responded last is asked first, so that a dead one does not delay every query. */
  #preferred: string | undefined;

  constructor(resolvConfPath: string) {
    this.#resolvConfPath = resolvConfPath;
  }

  /**
   * Resolves to the first usable response, or to undefined if no server gave one.
   *
   * @param ownAddress is skipped, because a host that uses its own gateway for DNS would cause a loop
   * @param chosen the servers to use instead of the host's
   */
  async forward(
    query: Buffer,
    transport: Transport,
    ownAddress: string,
    chosen?: readonly string[],
  ): Promise<Buffer | undefined> {
    const servers = (
      await (chosen === undefined ? this.#readServers() : this.#withoutContainers(chosen.slice(0, SERVERS_MAX)))
    )
      .filter((server) => server !== ownAddress)
      .sort((a, b) => Number(b === this.#preferred) - Number(a === this.#preferred));
    for (const server of servers) {
      const response = await sendQuery(server, query, transport, AbortSignal.timeout(SERVER_TIMEOUT_MS));
      const rcode = response && rcodeOf(response, query);
      if (rcode === undefined || rcode === rcodes.serverFailure || rcode === rcodes.refused) continue;
      if (chosen === undefined) this.#preferred = server;
      return response;
    }
    return undefined;
  }

  /** The host can reach the containers on Docker's other bridges, but the client cannot. The host's own servers stay allowed. */
  async #withoutContainers(servers: readonly string[]): Promise<string[]> {
    const nowMs = performance.now();
    if (this.#containerRanges === undefined || nowMs - this.#containerRanges.readAtMs > REREAD_AFTER_MS)
      this.#containerRanges = { list: readRouteTable().then(containerRangesIn), readAtMs: nowMs };
    const [ranges, hostServers] = await Promise.all([this.#containerRanges.list, this.#readServers()]);
    const allowed: string[] = [];
    for (const server of servers) {
      const isOnBridge = ranges.some((range) => contains(range, server));
      if (!isOnBridge || hostServers.includes(server) || (await isThisHost(server))) allowed.push(server);
    }
    return allowed;
  }

  /** Reads the file again instead of watching it, because DHCP clients and VPNs replace it or the target of its link. */
  #readServers(): Promise<readonly string[]> {
    const nowMs = performance.now();
    if (this.#servers === undefined || nowMs - this.#servers.readAtMs > REREAD_AFTER_MS) {
      const text = readFile(this.#resolvConfPath, 'utf8').catch(() => '');
      this.#servers = { list: text.then(parseNameservers), readAtMs: nowMs };
    }
    return this.#servers.list;
  }
}
