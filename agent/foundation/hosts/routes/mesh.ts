import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ControllerCheck } from '../../../../protocol/schemas/foundation/controller-failure.ts';
import { Mesh } from '../../../../protocol/schemas/foundation/member.ts';
import { PROTOCOL_VERSION } from '../../../../protocol/version.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { HostsPlatform } from '../api.ts';

const status = Type.Object({ status: Type.Literal('ok') });

/** Serves the mesh summary, the health checks and the OpenAPI document. */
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

  api.get('/v1/controller-checks', {
    id: 'checkControllers',
    needs: ['read', 'mesh'],
    description: 'Reports the controllers that have failed for at least a minute, on the hosts that respond.',
    returns: Type.Object({ failures: Type.Array(ControllerCheck) }),
    handle: async () => ({ failures: await platform.checkControllers() }),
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
    handle: () => api.app.swagger(),
  });
});
