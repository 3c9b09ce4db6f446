import { CapacityRequest, CapacityResponse } from '../../../protocol/schemas/capacity.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import type { AppsPlatform } from '../api.ts';

export const capacityRoutes: Routes<AppsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/capacity',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getCapacity',
        description:
          'How many more replicas of a size, or of an app, would fit, and what limits each host. Nothing is reserved.',
        tags: ['hosts'],
        querystring: CapacityRequest,
        response: responses({ 200: ref(CapacityResponse) }),
      },
    },
    (request) => platform.capacity(request.query),
  );
};
