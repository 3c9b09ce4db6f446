import type { SecureContext } from 'node:tls';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { PieceSource } from '../blobs.ts';
import { PeerConnection } from './peer-connection.ts';

const IDLE_MAX = 4;
/** Each address can cost a full connect timeout. */
const ADDRESSES_MAX = 8;

/** A pool of connections to one peer. */
export class PeerConnections {
  readonly #hostId: HostId;
  readonly #context: SecureContext;
  readonly #clock: Clock;
  readonly #ended = new AbortController();
  /** Ordered from least to most recently used. */
  readonly #idle = new Set<PeerConnection>();
  /** The last address that worked. */
  #lastAddress: string | undefined;

  constructor(hostId: HostId, context: SecureContext, clock: Clock) {
    this.#hostId = hostId;
    this.#context = context;
    this.#clock = clock;
  }

  /** Takes an idle connection, if there is one. The peer may be closing it at the same moment. */
  takeIdle(): PeerConnection | undefined {
    const connection = [...this.#idle].findLast(({ isFree }) => isFree);
    if (connection !== undefined) this.#idle.delete(connection);
    return connection;
  }

  /** Connects to the first address that works. Returns undefined if none does or the signal is aborted. */
  async open({ addresses, port }: PieceSource, signal: AbortSignal): Promise<PeerConnection | undefined> {
    const target = {
      hostId: this.#hostId,
      port,
      context: this.#context,
      clock: this.#clock,
      ended: this.#ended.signal,
    };
    for (const address of inOrder(addresses, this.#lastAddress)) {
      if (signal.aborted || this.#ended.signal.aborted) return undefined;
      try {
        const connection = await PeerConnection.open({ ...target, address }, signal);
        connection.closed.then(() => this.#idle.delete(connection));
        this.#lastAddress = address;
        return connection;
      } catch {
        // The address is unreachable or belongs to a different host. Try the next one.
      }
    }
    return undefined;
  }

  release(connection: PeerConnection): void {
    if (!connection.isFree || this.#idle.size >= IDLE_MAX) {
      connection.end();
      return;
    }
    connection.startIdleTimer();
    this.#idle.add(connection);
  }

  /** Closes all connections immediately, including those that are still connecting. */
  end(): void {
    this.#ended.abort();
  }
}

/** Puts the last working address first, because trying a dead address takes seconds. */
function inOrder(addresses: readonly string[], last: string | undefined): readonly string[] {
  const first = addresses.filter((address) => address === last);
  return [...first, ...addresses.filter((address) => address !== last)].slice(0, ADDRESSES_MAX);
}
