import { WhatIf, WhatIfQuery } from '../../../protocol/schemas/fleet/whatif.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { WhatIfApi } from './api.ts';

export const whatIfRoutes = defineRoutes<WhatIfApi>('hosts', (api, { platform }) => {
  api.get('/v1/whatif', {
    id: 'getWhatIf',
    needs: ['read', 'host'],
    summary: 'Predict what the loss of a host or zone would do',
    description:
      "Without `host` and `zone`, it predicts the loss of every single host. It changes nothing. A team's members get only the findings about their stacks.",
    query: WhatIfQuery.properties,
    returns: WhatIf,
    handle: (request) =>
      platform.whatIf(request.query, {
        tenant: request.tenant(),
        mayRead: (stack) => request.may('read', { type: 'stack', stack }),
        signal: request.signal,
      }),
  });
});
