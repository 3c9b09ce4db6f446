import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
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
import { RECENT_APPS_MAX } from '../../../../protocol/traffic/recent-traffic.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import { containerParams } from '../../../foundation/http/schemas.ts';
import { requireContainer } from '../../../workloads/runtime/require-container.ts';
import type { MetricsPlatform } from '../api.ts';
import { rangeOf } from './range-of.ts';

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

export const usageRoutes = defineRoutes<MetricsPlatform>('metrics', (api, { platform }) => {
  const requireApp = (params: Type.Static<typeof appParams>) => {
    const found = platform.app(params.stack, params.app);
    if (found === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', params));
    return found.item;
  };

  api.get('/metrics', {
    id: 'getMetrics',
    needs: ['read', 'mesh'],
    summary: 'Get Prometheus metrics',
    returns: prometheusResponse,
    handle: async (_request, reply) => reply.type(prometheusText).send(await platform.metrics()),
  });

  api.get('/v1/usage', {
    id: 'getUsage',
    needs: ['read', 'host'],
    summary: 'Get the current resource usage',
    description:
      'Returns the current usage of all hosts and containers. Hosts that do not respond within 1.5 s are listed in `missing`.',
    returns: Usage,
    async handle(request) {
      const usage = await platform.usage();
      return { ...usage, containers: inReadableStacks(request, usage.containers) };
    },
  });

  api.get('/v1/hosts/:host/metrics', {
    id: 'getHostMetrics',
    needs: ['read', 'host'],
    description,
    params: hostParams,
    query: usageQuery,
    returns: UsageHistory,
    async handle(request) {
      const host = platform.host(request.params.host);
      if (host === undefined)
        throw new ShoalError('not-found', msg('metrics.host-not-found', { host: request.params.host }));
      const { range, label } = rangeOf(request.query);
      return { ...(await platform.usageHistory({ host: host.id }, range)), ...label };
    },
  });

  api.get('/v1/stacks/:stack/apps/:app/metrics', {
    id: 'getAppMetrics',
    needs: ['read', 'app'],
    summary: "Get an app's usage history",
    description: `${description} Values are totals of all the app's containers, including replaced ones.`,
    params: appParams,
    query: usageQuery,
    returns: AppUsageHistory,
    async handle(request) {
      const { uid } = requireApp(request.params);
      const { range, label } = rangeOf(request.query);
      const { history, missing } = await platform.appUsageHistory(uid, range);
      return { history: { ...history, ...label }, missing };
    },
  });

  api.get('/v1/stacks/:stack/apps/:app/requests', {
    id: 'getAppRequests',
    needs: ['read', 'app'],
    summary: "Get the history of an app's requests",
    description: `Returns up to 30 days of requests, errors and latency of the app's HTTP routes, and its slowest and most failing paths. ${steps}`,
    params: appParams,
    query: { ...usageQuery, route: Type.Optional(RouteId) },
    returns: TrafficHistory,
    async handle({ params, query }) {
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
  });

  api.get('/v1/traffic', {
    id: 'getRecentTraffic',
    needs: ['read', 'app'],
    summary: 'Get the hourly requests of several apps',
    description:
      'Returns the requests and errors in each of the last 24 hours. Apps that do not exist, or that the caller cannot read, are not in `items`.',
    query: {
      apps: Type.Optional(
        Type.String({
          pattern: `^[^,/]+/[^,/]+(,[^,/]+/[^,/]+){0,${RECENT_APPS_MAX - 1}}$`,
          maxLength: 12_288,
          description: `Up to ${RECENT_APPS_MAX} names in the form STACK/APP, separated by commas.`,
        }),
      ),
    },
    returns: RecentTraffic,
    handle(request) {
      const apps = [...new Set(request.query.apps?.split(','))].flatMap((name) => {
        const [stack = '', app = ''] = name.split('/');
        return platform.app(stack, app)?.item ?? [];
      });
      return platform.recentTraffic(inReadableStacks(request, apps));
    },
  });

  api.get('/v1/containers/:container/metrics', {
    id: 'getContainerMetrics',
    needs: ['read', 'container'],
    description: `Returns up to a day of a container's usage, which is lost when its host's agent restarts. ${steps}`,
    params: containerParams,
    query: {
      ...usageQuery,
      step: Type.Optional(Type.Enum(['5s', '30s', '5m'])),
      container: containerChoice('Default: the sum of all.'),
    },
    returns: UsageHistory,
    async handle(request) {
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
  });
});
