import type { Duplex } from 'node:stream';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { joinStreams } from '../../../../protocol/inspection/join-streams.ts';
import { websocketDuplex } from '../../../../protocol/inspection/websocket-duplex.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { HostsApi } from '../../../foundation/hosts/api.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { containerParams, query, responses } from '../../../foundation/http/schemas.ts';
import type { SshApi } from '../api.ts';

/** The route behind `shoal container port-forward`. */
export const portRoutes: Routes<SshApi & HostsApi> = (app, { platform }) => {
  const awaitingUpgrade = new WeakMap<FastifyRequest, Duplex>();
  app.route({
    method: 'GET',
    url: '/v1/containers/:container/port-forward',
    config: requires('shell.open', 'container'),
    schema: {
      operationId: 'forwardPort',
      summary: 'Connect to a port of a container',
      description:
        'Connects a WebSocket to a TCP port of the container. Binary messages of up to 64 KiB carry the data. An empty message ends one direction.',
      tags: ['shells'],
      params: containerParams,
      querystring: query({ port: Type.Integer({ minimum: 1, maximum: 65_535 }) }),
      response: responses({ 101: { type: 'null' } }),
    },
    // Connect before the upgrade, so that an error can be returned as a problem document.
    preHandler: async (request) => {
      if (!request.ws) return;
      const { params, socket, ip: source } = request;
      const targetName = platform.container(params.container)?.id ?? params.container;
      const stream = await platform.portForwards.connect(
        { actor: actorOf(request), source, targetName },
        request.query.port,
      );
      awaitingUpgrade.set(request, stream);
      if (socket.destroyed) stream.destroy();
      else socket.once('close', () => awaitingUpgrade.get(request)?.destroy());
    },
    handler: () => {
      throw new ShoalError('invalid-request', msg('terminal.upgrade-required'));
    },
    wsHandler: (socket, request) => {
      const stream = awaitingUpgrade.get(request);
      awaitingUpgrade.delete(request);
      if (stream === undefined) socket.close(1011);
      else joinStreams(websocketDuplex(socket), stream);
    },
  });
};
