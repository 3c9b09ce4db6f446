import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { createServer } from 'node:tls';
import { limits } from '../../../protocol/limits.ts';
import { ConnectionLimit } from '../lib/connection-limit.ts';
import type { Log } from '../lib/log.ts';
import { type TlsSource, withTlsSource } from '../lib/tls-source.ts';

const HANDSHAKES_MAX = 256;

/** Terminates TLS and passes the connections to a listening HTTP server, whose timeouts and limits then apply to them. */
export async function listenHttps(
  http: Server,
  { address, port }: { readonly address: string; readonly port: number },
  source: TlsSource,
  log: Log,
): Promise<Disposable & { readonly port: number }> {
  const server = withTlsSource(
    (options) => createServer({ ...options, noDelay: true, ALPNProtocols: ['http/1.1', 'http/1.0'] }),
    source,
    log,
  );
  const connections = new ConnectionLimit(server, limits.apiConnections + HANDSHAKES_MAX);
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket.once('close', () => sockets.delete(socket))));
  server.on('secureConnection', (socket) => {
    connections.hold(socket);
    http.emit('connection', socket);
  });
  await once(server.listen({ host: address, port }), 'listening');
  server.on('error', (error) => log.warn({ error }, 'cannot accept an HTTPS connection'));
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
