import type { Socket } from 'node:net';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import { ConnectionLimit } from '../lib/connection-limit.ts';
import { type LimitSlot, SharedLimit } from '../lib/shared-limit.ts';
import type { Api } from './typed.ts';
import { UPLOAD_TYPE } from './upload.ts';

/** The large bodies that one address may send at a time without a token. */
const ANONYMOUS_BODIES = limits.apiLargeBodies / 2;

declare module 'fastify' {
  interface FastifyReply {
    /** Counts the connection towards a share until the response ends. Only a public route calls it. @throws ShoalError rate-limited */
    countFor(tenant: Tenant): void;
  }
}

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
  app.decorateReply('countFor', function (tenant) {
    const { socket } = this.request;
    if (socket.destroyed) return;
    const slot = limit.take(tenant);
    const slots = (slotsBySocket.get(socket) ?? watch(socket)).add(slot);
    const endHold = connections.hold(socket);
    this.raw.once('close', () => {
      slots.delete(slot);
      slot.release();
      endHold();
    });
  });
  app.addHook('onRequest', async (request, reply) => {
    if (request.actor !== undefined) reply.countFor(request.tenant());
  });
  // A WebSocket route checks its ticket before the upgrade. On any other route, the WebSocket is closed immediately.
  app.websocketServer.on('connection', (socket, request) => {
    setImmediate(() => socket.readyState === socket.OPEN && connections.hold(request.socket));
  });
}

/**
 * Limits the large bodies that are being received, because each is held in memory until it is complete. Requests without a token
 * have a limit of their own, so that they cannot keep users from deploying.
 */
export function limitLargeBodies(app: Api): void {
  const ofUsers = new SharedLimit('api-large-bodies', limits.apiLargeBodies);
  const ofAnyone = new SharedLimit('api-large-bodies', limits.apiLargeBodies);
  const countByAddress = new Map<string, number>();
  const takeForAddress = (address: string): LimitSlot['release'] => {
    const count = countByAddress.get(address) ?? 0;
    if (count >= ANONYMOUS_BODIES) throw new ShoalError('rate-limited', msg('http.too-many-bodies'));
    const slot = ofAnyone.take();
    countByAddress.set(address, count + 1);
    return () => {
      slot.release();
      const left = (countByAddress.get(address) ?? 1) - 1;
      if (left === 0) countByAddress.delete(address);
      else countByAddress.set(address, left);
    };
  };
  app.addHook('onRequest', async (request, reply) => {
    const { headers, actor, raw, socket, routeOptions } = request;
    const isLarge = 'transfer-encoding' in headers || Number(headers['content-length']) > limits.apiSmallBodyBytes;
    const isStreamed = routeOptions.config.isUpload && headers['content-type'] === UPLOAD_TYPE;
    if (!isLarge || isStreamed || socket.destroyed) return;
    const release = actor ? ofUsers.take(request.tenant()).release : takeForAddress(request.ip);
    // The body of a request that is refused early never ends, and a pipelined response may never close.
    const end = () => {
      raw.off('end', end);
      for (const each of [reply.raw, socket]) each.off('close', end);
      release();
    };
    raw.once('end', end);
    for (const each of [reply.raw, socket]) each.once('close', end);
  });
}
