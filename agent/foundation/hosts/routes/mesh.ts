import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { Member } from '../../../../protocol/schemas/foundation/host.ts';
import { Mesh } from '../../../../protocol/schemas/foundation/member.ts';
import { PROTOCOL_VERSION } from '../../../../protocol/version.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { HostsPlatform } from '../api.ts';

const status = Type.Object({ status: Type.Literal('ok') });

/** Serves the mesh summary, the members, the health checks and the OpenAPI document. */
export const meshRoutes = defineRoutes<HostsPlatform>('mesh', (api, { platform }) => {
  api.get('/v1', {
    id: 'getMesh',
    needs: ['read', 'self'],
    returns: Mesh,
    handle: (): Mesh => ({
      meshId: platform.meshId,
      hostId: platform.hostId,
      hostName: platform.hostName,
      agentVersion: platform.agentVersion,
      protocolVersion: PROTOCOL_VERSION,
      ...platform.view(),
    }),
  });

  api.list('/v1/members', {
    id: 'listMembers',
    needs: ['read', 'mesh'],
    item: Member,
    handle: () => platform.members(),
    keyOf: ({ hostId }) => hostId,
  });

  api.get('/livez', {
    id: 'isLive',
    needs: 'public',
    summary: 'Check liveness',
    returns: status,
    handle: () => ({ status: 'ok' }),
  });

  api.get('/readyz', {
    id: 'isReady',
    needs: 'public',
    summary: 'Check readiness',
    returns: status,
    handle() {
      const readiness = platform.readiness();
      if (!readiness.ready) throw new ShoalError('not-ready', readiness.reason);
      return { status: 'ok' };
    },
  });

  api.get('/v1/openapi.json', {
    id: 'getOpenApi',
    needs: ['read', 'self'],
    summary: 'Get the OpenAPI document',
    returns: { 200: {} },
    handle: async (_request, reply) => reply.type('application/json').send(await api.app.openApiText()),
  });
});
