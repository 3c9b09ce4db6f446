import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AutoscalePolicy, Autoscaler } from '../../../protocol/schemas/stacks/autoscale.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import { pageOf, pageQuery } from '../../foundation/http/schemas.ts';
import type { AutoscalingPlatform } from './api.ts';
import { autoscalerId } from './autoscale-controller.ts';

const path = '/v1/stacks/:stack/apps/:app/deployments/:cluster/autoscaler';
const { stack, app: appName, cluster } = Autoscaler.properties;
const params = Type.Object({ stack, app: appName, cluster });

export const autoscalingRoutes = defineRoutes<AutoscalingPlatform>('autoscaling', (api, { platform }) => {
  const matching = (filter: Partial<Type.Static<typeof params>>) =>
    platform
      .autoscalers()
      .filter((each) =>
        (['stack', 'app', 'cluster'] as const).every((key) => (filter[key] ?? each[key]) === each[key]),
      );

  api.get('/v1/autoscalers', {
    id: 'listAutoscalers',
    needs: ['read', 'app'],
    description: 'Lists the autoscaling policies with their current metrics. This takes up to 1.5 s.',
    query: { ...pageQuery, stack: Type.Optional(stack), app: Type.Optional(appName) },
    returns: pageOf(Autoscaler),
    async handle(request) {
      const page = pageOfItems(inReadableStacks(request, matching(request.query)), autoscalerId, request.query);
      return { ...page, items: await platform.withAutoscaleStatus(page.items) };
    },
  });

  api.get(path, {
    id: 'getAutoscaler',
    needs: ['read', 'app'],
    params,
    returns: Autoscaler,
    async handle(request) {
      const [found] = await platform.withAutoscaleStatus(matching(request.params));
      if (found !== undefined) return found;
      const { stack, app, cluster } = request.params;
      throw new ShoalError('not-found', msg('autoscaling.not-found', { app: `${stack}/${app}`, cluster }));
    },
  });

  api.put(path, {
    id: 'putAutoscaler',
    needs: ['autoscale.set', 'app'],
    description: 'Replaces the autoscaling policy of a deployment. Only replicated apps can have one.',
    params,
    body: AutoscalePolicy,
    example: { min: 2, max: 10, requestsPerSecond: 100 },
    returns: Autoscaler,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'autoscale.set', ...request.params, policy: request.body })).body,
  });

  api.delete(path, {
    id: 'deleteAutoscaler',
    needs: ['autoscale.delete', 'app'],
    description: 'Stops autoscaling. The deployment keeps its current number of replicas.',
    params,
    handle: (request, reply) => run(platform, request, reply, { kind: 'autoscale.delete', ...request.params }),
  });
});
