import type { Connection } from '@libp2p/interface';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { Libp2p } from 'libp2p';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Admission } from '../transport.ts';
import { hostIdOf } from './gate.ts';
import { DIAL_MS } from './node.ts';

/** An idle connection is closed after this time. */
export const IDLE_MS = 30_000;
/** An idle connection is closed sooner if there is a preferred connection to the same peer. */
const DUPLICATE_IDLE_MS = 5_000;
/** How long to wait for a member behind NAT to connect. It dials at least once a second. */
const INBOUND_WAIT_MS = 3_000;

/**
 * Tracks the open connections by peer and dials new ones. Two members that dial each other at the same time get two
 * connections. Both sides then open new streams on the same one, and the other is closed once it is idle.
 */
export class Connections {
  readonly #node: Libp2p;
  readonly #self: HostId;
  readonly #admission: Admission;
  readonly #open = new Map<HostId, Set<Connection>>();
  readonly #dials = new Map<HostId, Promise<Connection>>();
  readonly #idleSince = new WeakMap<Connection, number>();
  /** The number of failed dials per peer since the last success, used to rotate the address that is tried first. */
  readonly #failures = new Map<HostId, number>();
  readonly #awaited = new Map<HostId, (connection: Connection) => void>();

  constructor(node: Libp2p, self: HostId, admission: Admission) {
    this.#node = node;
    this.#self = self;
    this.#admission = admission;
  }

  /** Registers a new inbound or outbound connection. */
  opened(connection: Connection): void {
    const peer = hostIdOf(connection.remotePeer);
    const connections = this.#open.get(peer) ?? new Set();
    this.#open.set(peer, connections.add(connection));
    this.#awaited.get(peer)?.(connection);
  }

  /** Unregisters a closed connection. Returns true if it was the last one to this peer. */
  closed(connection: Connection): boolean {
    const peer = hostIdOf(connection.remotePeer);
    const connections = this.#open.get(peer);
    if (!connections?.delete(connection) || connections.size > 0) return false;
    this.#open.delete(peer);
    return true;
  }

  /** Returns the connection that both sides prefer: the newest one dialled by the host with the lower id. */
  best(peer: HostId): Connection | undefined {
    let best: Connection | undefined;
    const preferred = this.#self < peer ? 'outbound' : 'inbound';
    for (const connection of this.#open.get(peer) ?? []) {
      if (connection.status !== 'open') continue;
      if (best === undefined || connection.direction === preferred || best.direction !== preferred) best = connection;
    }
    return best;
  }

  /** @throws ShoalError host-unreachable */
  async get(peer: HostId): Promise<Connection> {
    const existing = this.best(peer);
    if (existing !== undefined) return existing;
    const dial = this.#dials.get(peer) ?? this.#dial(peer);
    this.#dials.set(peer, dial);
    try {
      return await dial;
    } finally {
      this.#dials.delete(peer);
    }
  }

  /** Returns the open connections to a peer, oldest first. */
  all(peer: HostId): Connection[] {
    return [...(this.#open.get(peer) ?? [])].filter(({ status }) => status === 'open');
  }

  /** Opens one more connection to a peer. Returns undefined if that fails. */
  async dialAgain(peer: HostId): Promise<Connection | undefined> {
    const addresses = this.#addresses(peer);
    if (addresses.length === 0) return undefined;
    return this.#node.dial(addresses, { force: true, signal: AbortSignal.timeout(DIAL_MS) }).catch(() => undefined);
  }

  /** Aborts all connections to this peer. */
  abort(peer: HostId, reason: string): void {
    for (const connection of [...(this.#open.get(peer) ?? [])]) endConnection(connection, reason);
  }

  /** Closes idle connections. */
  sweep(nowMs: number): void {
    for (const [peer, connections] of this.#open) {
      const best = this.best(peer);
      for (const connection of connections) {
        if (connection.streams.length > 0) {
          this.#idleSince.delete(connection);
          continue;
        }
        const since = this.#idleSince.get(connection) ?? nowMs;
        this.#idleSince.set(connection, since);
        if (nowMs - since <= (connection === best ? IDLE_MS : DUPLICATE_IDLE_MS)) continue;
        connection.close().catch(() => endConnection(connection, 'idle'));
      }
    }
  }

  /** Closes all connections gracefully, so that data already written is still sent. */
  async close(timeoutMs: number): Promise<void> {
    const all = [...this.#open.values()].flatMap((connections) => [...connections]);
    const signal = AbortSignal.timeout(timeoutMs);
    await Promise.all(
      all.map((connection) => connection.close({ signal }).catch(() => endConnection(connection, 'closing timed out'))),
    );
  }

  async #dial(peer: HostId): Promise<Connection> {
    const addresses = this.#addresses(peer);
    if (addresses.length === 0 && this.#admission.isBehindNat?.(peer)) return this.#awaitInbound(peer);
    if (addresses.length === 0) throw new ShoalError('host-unreachable', msg('mesh.no-address'));
    try {
      const connection = await this.#node.dial(addresses, { signal: AbortSignal.timeout(DIAL_MS) });
      this.#failures.delete(peer);
      return connection;
    } catch (cause) {
      // The peer may have connected in the meantime.
      const inbound = this.best(peer);
      if (inbound !== undefined) return inbound;
      this.#failures.set(peer, (this.#failures.get(peer) ?? 0) + 1);
      throw new ShoalError('host-unreachable', msg('mesh.dial-failed'), { cause });
    }
  }

  #awaitInbound(peer: HostId): Promise<Connection> {
    const { promise, resolve, reject } = Promise.withResolvers<Connection>();
    this.#awaited.set(peer, resolve);
    const fail = () => reject(new ShoalError('host-unreachable', msg('mesh.not-connected')));
    const timer = setTimeout(fail, INBOUND_WAIT_MS).unref();
    return promise.finally(() => {
      clearTimeout(timer);
      this.#awaited.delete(peer);
    });
  }

  #addresses(peer: HostId): Multiaddr[] {
    if (!this.#admission.isMember(peer)) return [];
    const known = parseAddresses(this.#admission.addressesOf(peer), peer);
    const turn = this.#failures.get(peer) ?? 0;
    const first = known.length === 0 ? 0 : turn % known.length;
    return [...known.slice(first), ...known.slice(0, first)];
  }
}

/** Aborts a connection immediately. */
export const endConnection = (connection: Connection, reason: string): void => connection.abort(new Error(reason));

/** Parses a peer's multiaddrs. Skips those that are invalid or name another peer. */
function parseAddresses(texts: readonly string[], peer: HostId): Multiaddr[] {
  const suffix = `/p2p/${peer}`;
  return texts.flatMap((text) => {
    try {
      return [multiaddr(text.endsWith(suffix) ? text : `${text}${suffix}`)];
    } catch {
      return [];
    }
  });
}
