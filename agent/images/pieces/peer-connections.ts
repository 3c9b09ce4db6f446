import type { SecureContext } from 'node:tls';
import type { HostId } from '../../../protocol/ids.ts';
import type { Clock } from '../../lib/clock.ts';
import type { PieceSource } from '../blobs.ts';
import { PeerConnection } from './peer-connection.ts';

const IDLE_MAX = 4;
/** Each may cost the time of a connection attempt. */
const ADDRESSES_MAX = 8;

/** Connections to one peer; those that have nothing to do are used again. */
export class PeerConnections {
  readonly #hostId: HostId;
  readonly #context: SecureContext;
  readonly #clock: Clock;
  readonly #ended = new AbortController();
  /** The one used last comes last. */
  readonly #idle = new Set<PeerConnection>();
  /** Where the peer was met last. */
  #lastAddress: string | undefined;

  constructor(hostId: HostId, context: SecureContext, clock: Clock) {
    this.#hostId = hostId;
    this.#context = context;
    this.#clock = clock;
  }

  /** One that has nothing to do. The peer may be closing it just now. */
  takeIdle(): PeerConnection | undefined {
    const connection = [...this.#idle].findLast(({ isFree }) => isFree);
    if (connection !== undefined) this.#idle.delete(connection);
    return connection;
  }

  /** A new one, at the first address where the peer is. Undefined: it is at none, or the signal came. */
  async open({ addresses, port }: PieceSource, signal: AbortSignal): Promise<PeerConnection | undefined> {
    const place = { hostId: this.#hostId, port, context: this.#context, clock: this.#clock, ended: this.#ended.signal };
    for (const address of inOrder(addresses, this.#lastAddress)) {
      if (signal.aborted || this.#ended.signal.aborted) return undefined;
      try {
        const connection = await PeerConnection.open({ ...place, address }, signal);
        connection.closed.then(() => this.#idle.delete(connection));
        this.#lastAddress = address;
        return connection;
      } catch {
        // Nobody, or somebody else.
      }
    }
    return undefined;
  }

  giveBack(connection: PeerConnection): void {
    if (!connection.isFree || this.#idle.size >= IDLE_MAX) {
      connection.end();
      return;
    }
    connection.rest();
    this.#idle.add(connection);
  }

  /** Ends all of them at once, also those that are being made. */
  end(): void {
    this.#ended.abort();
  }
}

/** The address that worked last comes first: a dead one costs seconds. */
function inOrder(addresses: readonly string[], last: string | undefined): readonly string[] {
  const first = addresses.filter((address) => address === last);
  return [...first, ...addresses.filter((address) => address !== last)].slice(0, ADDRESSES_MAX);
}
