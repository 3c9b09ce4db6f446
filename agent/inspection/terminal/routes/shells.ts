import type { Duplex } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import {
  ShellClient,
  ShellIdSchema,
  ShellRequest,
  ShellSession,
  ShellTicket,
} from '../../../../protocol/schemas/inspection/shell.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { publicRoute } from '../../../foundation/http/permission.ts';
import { containerParams, pageOf, query, responses } from '../../../foundation/http/schemas.ts';
import type { TerminalApi } from '../api.ts';
import { bridgeSocket } from '../bridge-socket.ts';

const sessionParams = Type.Object({ ...containerParams.properties, session: ShellIdSchema });

export const shellRoutes = defineRoutes<TerminalApi>('shells', (api, { platform }) => {
  api.get('/v1/containers/:container/shells', {
    id: 'listShells',
    needs: ['shell.open', 'container'],
    description: "Lists the container's shell sessions, including those that ended in the last minute.",
    params: containerParams,
    config: { showsInternals: true },
    returns: pageOf(ShellSession),
    handle: async (request) => ({ items: await platform.shells.list(request.params.container, actorOf(request)) }),
  });

  api.post('/v1/containers/:container/shells', {
    id: 'openShell',
    needs: ['shell.open', 'container'],
    config: { isNoCommand: true },
    description:
      'Starts a process in the container, and returns a ticket to attach to it through any member within 30 s.',
    params: containerParams,
    body: ShellRequest,
    example: { command: ['sh'], tty: true, cols: 80, rows: 24 },
    returns: { 201: ShellTicket },
    async handle(request, reply) {
      const context = { actor: actorOf(request), signal: request.signal };
      return reply.code(201).send(await platform.shells.open(request.params.container, request.body, context));
    },
  });

  api.post('/v1/containers/:container/shells/:session/tickets', {
    id: 'createShellTicket',
    needs: ['shell.open', 'container'],
    config: { isNoCommand: true },
    description: 'Returns a new ticket to reconnect to a session, or to join it as another viewer.',
    params: sessionParams,
    body: NoRequest,
    returns: { 201: ShellTicket },
    async handle(request, reply) {
      const { container, session } = request.params;
      return reply.code(201).send(await platform.shells.ticket(container, session, actorOf(request)));
    },
  });

  api.delete('/v1/containers/:container/shells/:session', {
    id: 'closeShell',
    needs: ['shell.open', 'container'],
    config: { isNoCommand: true },
    description: 'Closes the session and ends its process.',
    params: sessionParams,
    returns: ShellSession,
    handle: (request) => platform.shells.close(request.params.container, request.params.session, actorOf(request)),
  });

  const attached = new WeakMap<FastifyRequest, Duplex>();
  api.app.route({
    method: 'GET',
    url: '/v1/containers/:container/shells/:session/stream',
    // The ticket authenticates the client, because browsers cannot send headers with a WebSocket.
    config: publicRoute,
    schema: {
      operationId: 'attachShell',
      description:
        'Attaches to a session over a WebSocket, and consumes the ticket. Each binary message is one frame (protocol/inspection/shell-frames.ts). ' +
        '`offset` is the first output byte that the client has not seen. `client` is an id that the client chooses and sends again when ' +
        'it reconnects. The first `inputAck` frame then reports how much of its input has arrived.',
      tags: ['shells'],
      params: sessionParams,
      querystring: query({
        ticket: Type.String({ pattern: '^[A-Za-z0-9_-]{32}$' }),
        offset: Type.Optional(Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })),
        client: Type.Optional(ShellClient),
      }),
      response: responses({ 101: { type: 'null' } }),
    },
    // Attach before the upgrade, so that an error can be returned as a problem document.
    preHandler: async (request, reply) => {
      if (!request.ws) throw new ShoalError('invalid-request', msg('terminal.upgrade-required'));
      const { container, session } = request.params;
      const { ticket, offset = 0, client } = request.query;
      const attach = { ticket, offset, ...(client === undefined ? {} : { client }) };
      const stream = await platform.shells.attach(container, session, attach, (tenant) => reply.countFor(tenant));
      // `wsHandler` is never called if the client disconnects during the upgrade, so clean up here.
      const { socket } = reply.raw;
      if (socket === null || socket.destroyed) stream.destroy();
      else socket.once('close', () => stream.destroy());
      attached.set(request, stream);
    },
    handler: () => {
      throw new ShoalError('invalid-request', msg('terminal.upgrade-required'));
    },
    wsHandler: (socket, request) => {
      const stream = attached.get(request);
      if (stream === undefined) socket.close(1011);
      else bridgeSocket(socket, stream);
    },
  });
});
