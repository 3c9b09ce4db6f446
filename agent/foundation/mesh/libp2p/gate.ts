import type { ConnectionGater, MultiaddrConnection, PeerId } from '@libp2p/interface';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Clock } from '../../lib/clock.ts';
import type { GossipMessage } from '../core/messages.ts';
import type { Admission } from '../transport.ts';

/** Returns the host id of an authenticated peer. */
export const hostIdOf = (peer: PeerId): HostId => peer.toString() as HostId;

/**
 * Decides which connections to accept, by authenticated identity. Members and workers are always accepted. Others may connect
 * only inbound and only while joining is open, and their number and connection time are limited. The transport checks
 * each of their streams separately. Evicted hosts are accepted under the same limits, so that they can receive the
 * eviction notice.
 */
export class Gate {
  readonly #clock: Clock;
  readonly #onRejected: () => void;
  readonly #nonMembers = new Set<MultiaddrConnection>();
  readonly #evicted = new Set<MultiaddrConnection>();
  #admission: Admission | undefined;

  constructor(clock: Clock, onRejected: () => void) {
    this.#clock = clock;
    this.#onRejected = onRejected;
  }

  open(admission: Admission): void {
    this.#admission = admission;
  }

  isMember(hostId: HostId): boolean {
    return this.#admission?.isMember(hostId) ?? false;
  }

  /** Checks whether a host is a worker that has not been evicted. */
  isWorker(hostId: HostId): boolean {
    return this.#admission?.workers?.stateOf(hostId) === 'admitted';
  }

  isJoinOpen(): boolean {
    return this.#admission?.isJoinOpen() ?? false;
  }

  /** Returns the eviction notice for a host, or undefined if it is not evicted. */
  evictionNotice(hostId: HostId): GossipMessage | undefined {
    return this.#admission?.evictionNotice?.(hostId);
  }

  /** The hooks that libp2p calls. Returning true denies the connection. */
  readonly gater: ConnectionGater = {
    denyDialPeer: (peer) => !this.isMember(hostIdOf(peer)),
    denyOutboundEncryptedConnection: (peer) => !this.isMember(hostIdOf(peer)),
    denyInboundEncryptedConnection: (peer, connection) => !this.#admits(hostIdOf(peer), connection),
  };

  #admits(hostId: HostId, connection: MultiaddrConnection): boolean {
    if (this.isMember(hostId) || this.isWorker(hostId)) return true;
    const isEvicted = this.evictionNotice(hostId) !== undefined;
    const guests = isEvicted ? this.#evicted : this.#nonMembers;
    if ((isEvicted || this.isJoinOpen()) && guests.size < limits.nonMemberConnections) {
      this.#watch(hostId, connection, guests);
      return true;
    }
    this.#onRejected();
    return false;
  }

  #watch(hostId: HostId, connection: MultiaddrConnection, guests: Set<MultiaddrConnection>): void {
    guests.add(connection);
    const cancel = this.#clock.after(limits.nonMemberTimeoutMs, () => {
      // The host may have joined over this connection.
      if (this.isMember(hostId)) guests.delete(connection);
      else connection.abort(new Error('the non-member connection timed out'));
    });
    connection.addEventListener('close', () => {
      cancel();
      guests.delete(connection);
    });
  }
}
