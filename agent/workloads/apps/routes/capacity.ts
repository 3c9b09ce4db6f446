import { CapacityRequest, CapacityResponse } from '../../../../protocol/schemas/workloads/capacity.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { AppsPlatform } from '../api.ts';

export const capacityRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/capacity',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getCapacity',
        summary: 'Estimate how many more replicas fit',
        description:
          'Estimates how many more replicas of a given size or app would fit, and what limits each host. Reserves nothing.',
        tags: ['hosts'],
        querystring: CapacityRequest,
        response: responses({ 200: ref(CapacityResponse) }),
      },
    },
    (request) => {
      const { app: name, cluster } = request.query;
      request.authorize('read', { type: 'stack', stack: name?.split('/')[0] });
      request.authorize('read', { type: 'cluster', cluster });
      return platform.capacity(request.query);
    },
  );
};
