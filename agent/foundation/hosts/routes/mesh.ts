import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ControllerCheck } from '../../../../protocol/schemas/foundation/controller-failure.ts';
import { Mesh } from '../../../../protocol/schemas/foundation/member.ts';
import { PROTOCOL_VERSION } from '../../../../protocol/version.ts';
import { publicRoute, requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import type { HostsPlatform } from '../api.ts';

const status = Type.Object({ status: Type.Literal('ok') });

/** Serves the mesh summary, the health checks and the OpenAPI document. */
export const meshRoutes: Routes<HostsPlatform> = (app, { platform }) => {
  app.get(
    '/v1',
    {
      config: requires('read', 'self'),
      schema: { operationId: 'getMesh', tags: ['mesh'], response: responses({ 200: ref(Mesh) }) },
    },
    (): Mesh => ({
      meshId: platform.meshId,
      hostId: platform.hostId,
      hostName: platform.hostName,
      agentVersion: platform.agentVersion,
      protocolVersion: PROTOCOL_VERSION,
      ...platform.view(),
    }),
  );

  app.get(
    '/v1/controller-checks',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'checkControllers',
        description: 'Reports the controllers that have failed for at least a minute, on the hosts that respond.',
        tags: ['mesh'],
        response: responses({ 200: Type.Object({ failures: Type.Array(ControllerCheck) }) }),
      },
    },
    async () => ({ failures: await platform.checkControllers() }),
  );

  app.get(
    '/livez',
    {
      config: publicRoute,
      schema: {
        operationId: 'isLive',
        summary: 'Check liveness',
        tags: ['mesh'],
        security: [],
        response: responses({ 200: status }),
      },
    },
    () => ({ status: 'ok' }),
  );

  app.get(
    '/readyz',
    {
      config: publicRoute,
      schema: {
        operationId: 'isReady',
        summary: 'Check readiness',
        tags: ['mesh'],
        security: [],
        response: responses({ 200: status }),
      },
    },
    () => {
      const readiness = platform.readiness();
      if (!readiness.ready) throw new ShoalError('not-ready', readiness.reason);
      return { status: 'ok' };
    },
  );

  app.get(
    '/v1/openapi.json',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'getOpenApi',
        summary: 'Get the OpenAPI document',
        tags: ['mesh'],
        response: responses({ 200: {} }),
      },
    },
    () => app.swagger(),
  );
};
