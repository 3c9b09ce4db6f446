import { CapacityRequest, CapacityResponse } from '../../../protocol/schemas/capacity.ts';
import type { Routes } from '../../http/route-context.ts';
import { answers, ref } from '../../http/schemas.ts';

export const capacityRoutes: Routes = (app, { platform }) => {
  app.get(
    '/v1/capacity',
    {
      schema: {
        operationId: 'getCapacity',
        description:
          'How many more replicas of a size, or of an app, would fit, and what limits each host. Nothing is reserved.',
        tags: ['hosts'],
        querystring: CapacityRequest,
        response: answers({ 200: ref(CapacityResponse) }),
      },
    },
    (request) => platform.capacity(request.query),
  );
};
