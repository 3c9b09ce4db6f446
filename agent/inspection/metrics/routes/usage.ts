import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { RECENT_APPS_MAX } from '../../../../protocol/recent-traffic.ts';
import { AppName, containerChoice, Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  AppUsageHistory,
  containerSpanMs,
  Usage,
  UsageHistory,
  usageQuery,
} from '../../../../protocol/schemas/inspection/usage.ts';
import { RouteId } from '../../../../protocol/schemas/traffic/route.ts';
import { RecentTraffic, TrafficHistory } from '../../../../protocol/schemas/traffic/traffic.ts';
import { inReadableStacks, requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { containerParams, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { requireContainer } from '../../../workloads/runtime/require-container.ts';
import type { MetricsPlatform } from '../api.ts';
import { rangeOf } from './range-of.ts';

const tags = ['metrics'];
export const prometheusText = 'text/plain; version=0.0.4; charset=utf-8';
export const prometheusResponse = {
  description: 'Metrics in the Prometheus text format',
  content: { 'text/plain': { schema: Type.String() } },
};
const hostParams = Type.Object({
  host: Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9-]*$', maxLength: 80, description: 'A host id or name.' }),
});
const appParams = Type.Object({ stack: Name, app: AppName });
const steps =
  'Steps of 5 s are kept for ten minutes, and steps of 30 s for two hours. The default `step` is the finest that covers the range ' +
  'with at most 1,000 points.';
const description = `Returns CPU, memory, network and disk usage of up to 30 days in columns, oldest first. ${steps}`;

export const usageRoutes: Routes<MetricsPlatform> = (app, { platform }) => {
  const requireApp = (params: Type.Static<typeof appParams>) => {
    const found = platform.app(params.stack, params.app);
    if (found === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', params));
    return found.item;
  };

  app.get(
    '/metrics',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getMetrics',
        summary: 'Get Prometheus metrics',
        tags: ['mesh'],
        response: responses({ 200: prometheusResponse }),
      },
    },
    async (_request, reply) => reply.type(prometheusText).send(await platform.metrics()),
  );

  app.get(
    '/v1/usage',
    {
      config: requires('read', 'host'),
      schema: {
        operationId: 'getUsage',
        summary: 'Get the current resource usage',
        description:
          'Returns the current usage of all hosts and containers. Hosts that do not respond within 1.5 s are listed in `missing`.',
        tags,
        response: responses({ 200: ref(Usage) }),
      },
    },
    async (request) => {
      const usage = await platform.usage();
      return { ...usage, containers: inReadableStacks(request, usage.containers) };
    },
  );

  app.get(
    '/v1/hosts/:host/metrics',
    {
      config: requires('read', 'host'),
      schema: {
        operationId: 'getHostMetrics',
        description,
        tags,
        params: hostParams,
        querystring: query(usageQuery),
        response: responses({ 200: ref(UsageHistory) }),
      },
    },
    async (request) => {
      const host = platform.host(request.params.host);
      if (host === undefined)
        throw new ShoalError('not-found', msg('metrics.host-not-found', { host: request.params.host }));
      const { range, label } = rangeOf(request.query);
      return { ...(await platform.usageHistory({ host: host.id }, range)), ...label };
    },
  );

  app.get(
    '/v1/stacks/:stack/apps/:app/metrics',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getAppMetrics',
        summary: "Get an app's usage history",
        description: `${description} Values are totals of all the app's containers, including replaced ones.`,
        tags,
        params: appParams,
        querystring: query(usageQuery),
        response: responses({ 200: ref(AppUsageHistory) }),
      },
    },
    async (request) => {
      const { uid } = requireApp(request.params);
      const { range, label } = rangeOf(request.query);
      const { history, missing } = await platform.appUsageHistory(uid, range);
      return { history: { ...history, ...label }, missing };
    },
  );

  app.get(
    '/v1/stacks/:stack/apps/:app/requests',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getAppRequests',
        summary: "Get the history of an app's requests",
        description: `Returns up to 30 days of requests, errors and latency of the app's HTTP routes, and its slowest and most failing paths. ${steps}`,
        tags,
        params: appParams,
        querystring: query({ ...usageQuery, route: Type.Optional(RouteId) }),
        response: responses({ 200: ref(TrafficHistory) }),
      },
    },
    async ({ params, query }) => {
      const { uid: appUid, createdAt } = requireApp(params);
      const { route } = query;
      if (route !== undefined && !platform.ingress.routes(params).some(({ id }) => id === route))
        throw new ShoalError(
          'not-found',
          msg('ingress.route-not-found', { route, app: `${params.stack}/${params.app}` }),
        );
      const { range, label } = rangeOf(query);
      // The proxies also measured before the app existed, which would show as zeros.
      const sinceMs = Math.max(range.sinceMs, Math.min(Date.parse(createdAt), range.untilMs));
      const request = { appUid, ...(route && { routeId: route }), ...range, sinceMs };
      return { ...(await platform.trafficHistory(request)), ...label };
    },
  );

  app.get(
    '/v1/traffic',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getRecentTraffic',
        summary: 'Get the hourly requests of several apps',
        description:
          'Returns the requests and errors in each of the last 24 hours. Apps that do not exist, or that the caller cannot read, are not in `items`.',
        tags,
        querystring: query({
          apps: Type.Optional(
            Type.String({
              pattern: `^[^,/]+/[^,/]+(,[^,/]+/[^,/]+){0,${RECENT_APPS_MAX - 1}}$`,
              maxLength: 12_288,
              description: `Up to ${RECENT_APPS_MAX} names in the form STACK/APP, separated by commas.`,
            }),
          ),
        }),
        response: responses({ 200: ref(RecentTraffic) }),
      },
    },
    (request) => {
      const apps = [...new Set(request.query.apps?.split(','))].flatMap((name) => {
        const [stack = '', app = ''] = name.split('/');
        return platform.app(stack, app)?.item ?? [];
      });
      return platform.recentTraffic(inReadableStacks(request, apps));
    },
  );

  app.get(
    '/v1/containers/:container/metrics',
    {
      config: requires('read', 'container'),
      schema: {
        operationId: 'getContainerMetrics',
        description: `Returns up to a day of a container's usage, which is lost when its host's agent restarts. ${steps}`,
        tags,
        params: containerParams,
        querystring: query({
          ...usageQuery,
          step: Type.Optional(Type.Enum(['5s', '30s', '5m'])),
          container: containerChoice('Default: the sum of all.'),
        }),
        response: responses({ 200: ref(UsageHistory) }),
      },
    },
    async (request) => {
      const container = platform.container(request.params.container);
      if (container === undefined)
        throw new ShoalError('not-found', msg('runtime.container-not-found', { container: request.params.container }));
      const { container: name } = request.query;
      requireContainer(container, name);
      const choice = name === undefined || container.extras === undefined ? {} : { name };
      const { range, label } = rangeOf(request.query, containerSpanMs);
      const of = { host: container.hostId, container: container.id };
      return { ...(await platform.usageHistory(of, { ...range, ...choice })), ...label };
    },
  );
};
