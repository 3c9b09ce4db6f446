import Type from 'typebox';
import { AutoscalePolicy, Autoscaler } from '../../../protocol/schemas/stacks/autoscale.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import { pageOf, pageQuery } from '../../foundation/http/schemas.ts';
import type { AutoscalingPlatform } from './api.ts';
import { autoscalerId } from './autoscale-controller.ts';

const { stack, app, cluster } = Autoscaler.properties;

export const autoscalingRoutes = defineRoutes<AutoscalingPlatform>('autoscaling', (api, { platform }) => {
  api.get('/v1/autoscalers', {
    id: 'listAutoscalers',
    needs: ['read', 'app'],
    description: 'Lists the autoscaling policies with their current metrics. This takes up to 1.5 s.',
    query: { ...pageQuery, stack: Type.Optional(stack), app: Type.Optional(app), cluster: Type.Optional(cluster) },
    returns: pageOf(Autoscaler),
    async handle(request) {
      const matching = platform
        .autoscalers()
        .filter((each) =>
          (['stack', 'app', 'cluster'] as const).every((key) => (request.query[key] ?? each[key]) === each[key]),
        );
      const page = pageOfItems(inReadableStacks(request, matching), autoscalerId, request.query);
      return { ...page, items: await platform.withAutoscaleStatus(page.items) };
    },
  });

  api.put('/v1/stacks/:stack/apps/:app/deployments/:cluster/autoscaler', {
    id: 'putAutoscaler',
    needs: ['autoscale.set', 'app'],
    description: 'Replaces the autoscaling policy of a deployment. Only replicated apps can have one.',
    params: Type.Object({ stack, app, cluster }),
    body: AutoscalePolicy,
    example: { min: 2, max: 10, requestsPerSecond: 100 },
    returns: Autoscaler,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'autoscale.set', ...request.params, policy: request.body })).body,
  });
});
