import type { Server, Socket } from 'node:net';

interface Connection {
  readonly socket: Socket;
  readonly address: string | undefined;
  holds: number;
}

/**
 * Limits a server's connections. At the limit, it closes the longest-idle connection of the address that has the most idle ones.
 * Node's `maxConnections` refuses the new connection instead, which lets idle clients lock everyone else out.
 */
export class ConnectionLimit {
  /** Keyed by endpoints, which a TLS socket shares with its TCP socket. The least recently used comes first. */
  readonly #connections = new Map<string, Connection>();

  constructor(server: Server, max: number) {
    server.on('connection', (socket) => {
      const key = endpointsOf(socket);
      this.#close(key);
      this.#connections.set(key, { socket, address: socket.remoteAddress, holds: 0 });
      socket.once('close', () => {
        if (this.#connections.get(key)?.socket === socket) this.#connections.delete(key);
      });
      if (this.#connections.size > max) this.#close(this.#longestIdle() ?? key);
    });
  }

  /** Marks a connection as busy until the returned function is called. A busy connection is never closed for a new one. */
  hold(socket: Socket): () => void {
    const key = endpointsOf(socket);
    const connection = this.#connections.get(key);
    if (connection === undefined) return () => {};
    connection.holds += 1;
    return () => {
      connection.holds -= 1;
      if (this.#connections.get(key) !== connection) return;
      this.#connections.delete(key);
      this.#connections.set(key, connection);
    };
  }

  #longestIdle(): string | undefined {
    const idle = [...this.#connections].filter(([, { holds }]) => holds === 0);
    const byAddress = [...Map.groupBy(idle, ([, { address }]) => address).values()];
    const [oldest] = byAddress.reduce((most, group) => (group.length > most.length ? group : most), []);
    return oldest?.[0];
  }

  #close(key: string): void {
    this.#connections.get(key)?.socket.destroy();
    this.#connections.delete(key);
  }
}

const endpointsOf = (socket: Socket): string => `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;
