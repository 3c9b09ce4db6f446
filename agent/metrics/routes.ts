import Type from 'typebox';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import { AppName, containerChoice, Name } from '../../protocol/schemas/common.ts';
import { AppUsageHistory, Usage, UsageHistory, usageQuery, usageSpanMs } from '../../protocol/schemas/usage.ts';
import { inReadableGroups, requires } from '../http/permission.ts';
import type { Routes } from '../http/route-context.ts';
import { containerParams, query, ref, responses } from '../http/schemas.ts';
import { requireContainer } from '../runtime/require-container.ts';
import type { MetricsPlatform } from './api.ts';

const tags = ['metrics'];
const prometheusText = 'text/plain; version=0.0.4; charset=utf-8';
const hostParams = Type.Object({
  host: Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9-]*$', maxLength: 80, description: 'A host id or name.' }),
});
const description =
  'Returns CPU, memory, network and disk usage in columns, oldest first. The resolution is 5 s for ten minutes, 30 s for two hours ' +
  'and 5 min for a day. The default `step` is the finest that reaches back to `since`. The history is lost when the agent restarts.';

export const usageRoutes: Routes<MetricsPlatform> = (app, { platform }) => {
  app.get(
    '/metrics',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getMetrics',
        summary: 'Get Prometheus metrics',
        tags: ['mesh'],
        response: responses({
          200: {
            description: 'Metrics in the Prometheus text format',
            content: { 'text/plain': { schema: Type.String() } },
          },
        }),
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
      return { ...usage, containers: inReadableGroups(request, usage.containers) };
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
    (request) => {
      const host = platform.host(request.params.host);
      if (host === undefined)
        throw new ShoalError('not-found', msg('metrics.host-not-found', { host: request.params.host }));
      return platform.usageHistory({ host: host.id }, rangeOf(request.query));
    },
  );

  app.get(
    '/v1/groups/:group/apps/:app/metrics',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'getAppMetrics',
        summary: "Get an app's usage history",
        description: `${description} Values are totals of all the app's containers, including replaced ones.`,
        tags,
        params: Type.Object({ group: Name, app: AppName }),
        querystring: query(usageQuery),
        response: responses({ 200: ref(AppUsageHistory) }),
      },
    },
    (request) => {
      const { group, app: name } = request.params;
      const found = platform.app(group, name);
      if (found === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', { group, app: name }));
      return platform.appUsageHistory(found.item.uid, rangeOf(request.query));
    },
  );

  app.get(
    '/v1/containers/:container/metrics',
    {
      config: requires('read', 'container'),
      schema: {
        operationId: 'getContainerMetrics',
        description,
        tags,
        params: containerParams,
        querystring: query({ ...usageQuery, container: containerChoice('Default: the sum of all.') }),
        response: responses({ 200: ref(UsageHistory) }),
      },
    },
    (request) => {
      const container = platform.container(request.params.container);
      if (container === undefined)
        throw new ShoalError('not-found', msg('runtime.container-not-found', { container: request.params.container }));
      const { container: name } = request.query;
      requireContainer(container, name);
      const choice = name === undefined || container.extras === undefined ? {} : { name };
      return platform.usageHistory(
        { host: container.hostId, container: container.id },
        { ...rangeOf(request.query), ...choice },
      );
    },
  );
};

const HOUR_MS = 3_600_000;
const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: HOUR_MS };
const stepsMs = { '5s': 5_000, '30s': 30_000, '5m': 300_000 } as const;

function rangeOf({ since, step }: { readonly since?: string; readonly step?: keyof typeof stepsMs }) {
  const [, count, unit = ''] = /^(\d+)(s|m|h)$/.exec(since ?? '1h') ?? [];
  const backMs = Math.min(usageSpanMs, Number(count) * (unitsMs[unit] ?? 0));
  return { sinceMs: Date.now() - backMs, ...(step === undefined ? {} : { stepMs: stepsMs[step] }) };
}
