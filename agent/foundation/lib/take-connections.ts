import type { Server } from 'node:http';
import type { Socket } from 'node:net';

/** Prepares an HTTP server that does not listen itself. Returns a function that gives it a connection which another listener accepted. */
export function takeConnections(server: Server): (socket: Socket) => void {
  // On this event, Node.js starts to enforce the server's timeouts.
  server.emit('listening');
  return (socket) => void server.emit('connection', socket);
}
