import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AutoscalePolicy, Autoscaler } from '../../../protocol/schemas/stacks/autoscale.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { AutoscalingPlatform } from './api.ts';
import { autoscalerId } from './autoscale-controller.ts';

const path = '/v1/stacks/:stack/apps/:app/deployments/:cluster/autoscaler';
const { stack, app: appName, cluster } = Autoscaler.properties;
const params = Type.Object({ stack, app: appName, cluster });
const tags = ['autoscaling'];

export const autoscalingRoutes: Routes<AutoscalingPlatform> = (app, { platform }) => {
  const matching = (filter: Partial<Type.Static<typeof params>>) =>
    platform
      .autoscalers()
      .filter((each) =>
        (['stack', 'app', 'cluster'] as const).every((key) => (filter[key] ?? each[key]) === each[key]),
      );

  app.get(
    '/v1/autoscalers',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listAutoscalers',
        description: 'Lists the autoscaling policies with their current metrics. This takes up to 1.5 s.',
        tags,
        querystring: query({ ...pageQuery, stack: Type.Optional(stack), app: Type.Optional(appName) }),
        response: responses({ 200: pageOf(Autoscaler) }),
      },
    },
    async (request) => {
      const page = pageOfItems(inReadableStacks(request, matching(request.query)), autoscalerId, request.query);
      return { ...page, items: await platform.withAutoscaleStatus(page.items) };
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'app'),
      schema: { operationId: 'getAutoscaler', tags, params, response: responses({ 200: ref(Autoscaler) }) },
    },
    async (request) => {
      const [found] = await platform.withAutoscaleStatus(matching(request.params));
      if (found !== undefined) return found;
      const { stack, app, cluster } = request.params;
      throw new ShoalError('not-found', msg('autoscaling.not-found', { app: `${stack}/${app}`, cluster }));
    },
  );

  app.put(
    path,
    {
      config: requires('autoscale.set', 'app'),
      schema: {
        operationId: 'putAutoscaler',
        description: 'Replaces the autoscaling policy of a deployment. Only replicated apps can have one.',
        tags,
        params,
        body: ref(AutoscalePolicy),
        response: responses({ 200: ref(Autoscaler) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'autoscale.set', ...request.params, policy: request.body })).body,
  );

  app.delete(
    path,
    {
      config: requires('autoscale.delete', 'app'),
      schema: {
        operationId: 'deleteAutoscaler',
        description: 'Stops autoscaling. The deployment keeps its current number of replicas.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'autoscale.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
