import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { HostId } from '../../../../protocol/ids.ts';
import { hostOfCertificate } from './certificate.ts';

/** A peer downloads only a few pieces at a time. */
const SOCKETS_PER_PEER = 16;
const SOCKETS = 512;
/**
 * Limits on pending TLS handshakes, in total and per address. Above a limit the oldest is dropped: a member finishes its
 * handshake quickly, so an old one probably belongs to an attacker.
 */
const HANDSHAKES = 64;
const HANDSHAKES_PER_ADDRESS = 32;

/** Tracks which member owns each incoming connection, and closes connections from non-members. */
export class PeerSockets {
  #members: ReadonlySet<HostId> = new Set();
  readonly #sockets = new Map<HostId, Set<TLSSocket>>();
  readonly #hosts = new WeakMap<Socket, HostId>();
  /** Connections that have not finished their handshake, by remote address and port. */
  readonly #handshakes = new Map<string, Socket>();

  /** Sets the members and immediately closes the connections of all other hosts. */
  setMembers(members: Iterable<HostId>): void {
    this.#members = new Set(members);
    for (const [host, sockets] of this.#sockets) {
      if (!this.#members.has(host)) for (const socket of sockets) socket.destroy();
    }
  }

  /** Returns the member that owns a connection. */
  memberAt(socket: Socket): HostId | undefined {
    const host = this.#hosts.get(socket);
    return host !== undefined && this.#members.has(host) ? host : undefined;
  }

  /** Tracks a new TCP connection until its handshake finishes. */
  track(socket: Socket): void {
    const endpoint = remoteEndpoint(socket);
    if (this.#handshakes.has(endpoint)) {
      socket.destroy();
      return;
    }
    const ofAddress = [...this.#handshakes.keys()].filter((other) => other.startsWith(`${socket.remoteAddress} `));
    if (ofAddress.length >= HANDSHAKES_PER_ADDRESS) this.#dropOldest(ofAddress);
    else if (this.#handshakes.size >= HANDSHAKES) this.#dropOldest(this.#handshakes.keys());
    this.#handshakes.set(endpoint, socket);
    socket.once('close', () => {
      if (this.#handshakes.get(endpoint) === socket) this.#handshakes.delete(endpoint);
    });
  }

  /** Checks a connection after its handshake. Closes it and returns false unless it is from a member that is within its limit. */
  admit(socket: TLSSocket, nowMs: number): boolean {
    this.#handshakes.delete(remoteEndpoint(socket));
    const certificate = socket.getPeerX509Certificate();
    const host = certificate && hostOfCertificate(certificate.raw, nowMs);
    const ofPeer = (host && this.#sockets.get(host)) ?? new Set<TLSSocket>();
    const isFull =
      ofPeer.size >= SOCKETS_PER_PEER || this.#sockets.values().reduce((sum, { size }) => sum + size, 0) >= SOCKETS;
    if (host === undefined || !this.#members.has(host) || isFull) {
      socket.destroy();
      return false;
    }
    this.#hosts.set(socket, host);
    this.#sockets.set(host, ofPeer.add(socket));
    socket.once('close', () => {
      if (ofPeer.delete(socket) && ofPeer.size === 0 && this.#sockets.get(host) === ofPeer) this.#sockets.delete(host);
    });
    return true;
  }

  closeAll(): void {
    this.setMembers([]);
    for (const socket of this.#handshakes.values()) socket.destroy();
  }

  #dropOldest([oldest = '']: Iterable<string>): void {
    this.#handshakes.get(oldest)?.destroy();
    this.#handshakes.delete(oldest);
  }
}

const remoteEndpoint = (socket: Socket): string => `${socket.remoteAddress} ${socket.remotePort}`;
