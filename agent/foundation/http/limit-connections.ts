import type { Socket } from 'node:net';
import { limits } from '../../../protocol/limits.ts';
import { ConnectionLimit } from '../lib/connection-limit.ts';
import { type LimitSlot, SharedLimit } from '../lib/shared-limit.ts';
import type { Api } from './typed.ts';

/**
 * Limits the connections. Only an authenticated request protects its connection from being closed for a new one, and it counts
 * towards its sender's share.
 */
export function limitConnections(app: Api): void {
  const connections = new ConnectionLimit(app.server, limits.apiConnections);
  const limit = new SharedLimit('api-requests', limits.apiConnections, { hasOuterLimit: true });
  const slotsBySocket = new WeakMap<Socket, Set<LimitSlot>>();
  // A pipelined response that still waits for its turn gets no event when the connection closes.
  const watch = (socket: Socket): Set<LimitSlot> => {
    const slots = new Set<LimitSlot>();
    slotsBySocket.set(socket, slots);
    socket.once('close', () => {
      for (const slot of slots) slot.release();
    });
    return slots;
  };
  app.addHook('onRequest', async (request, reply) => {
    const { actor, socket } = request;
    if (actor === undefined || socket.destroyed) return;
    const slot = limit.take(request.tenant());
    const slots = (slotsBySocket.get(socket) ?? watch(socket)).add(slot);
    const endHold = connections.hold(socket);
    reply.raw.once('close', () => {
      slots.delete(slot);
      slot.release();
      endHold();
    });
  });
  // A WebSocket route checks its ticket before the upgrade. On any other route, the WebSocket is closed immediately.
  app.websocketServer.on('connection', (socket, request) => {
    setImmediate(() => socket.readyState === socket.OPEN && connections.hold(request.socket));
  });
}
