import { WhatIf, WhatIfQuery } from '../../../protocol/schemas/fleet/whatif.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import type { WhatIfApi } from './api.ts';

export const whatIfRoutes: Routes<WhatIfApi> = (app, { platform }) => {
  app.get(
    '/v1/whatif',
    {
      config: requires('read', 'host'),
      schema: {
        operationId: 'getWhatIf',
        summary: 'Predict what the loss of a host or zone would do',
        description:
          "Without `host` and `zone`, it predicts the loss of every single host. It changes nothing. A team's members get only the findings about their stacks.",
        tags: ['hosts'],
        querystring: WhatIfQuery,
        response: responses({ 200: ref(WhatIf) }),
      },
    },
    (request) =>
      platform.whatIf(request.query, {
        tenant: request.tenant(),
        mayRead: (stack) => request.may('read', { type: 'stack', stack }),
        signal: request.signal,
      }),
  );
};
