import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { createServer, type Socket } from 'node:net';
import type { Log } from '../lib/log.ts';

/**
 * Serves an HTTP server on a unix socket that only this user can open. Requests need a token, as on any other listener.
 * It replaces the file of a killed agent, so the caller must hold the lock of the data directory.
 */
export async function listenSocket(http: Server, path: string, log: Log): Promise<Disposable> {
  const sockets = new Set<Socket>();
  let count = 0;
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    // Rate limits, the connection limit and the audit log identify a client by its endpoint, which a unix socket lacks.
    Object.defineProperties(socket, { remoteAddress: { value: '127.0.0.1' }, remotePort: { value: ++count } });
    http.emit('connection', socket);
  });
  await rm(path, { force: true });
  await once(server.listen({ path }), 'listening');
  server.on('error', (error) => log.warn({ error }, 'cannot accept a connection on the API socket'));
  await chmod(path, 0o600);
  return {
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
