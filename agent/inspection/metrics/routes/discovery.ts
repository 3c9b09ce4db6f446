import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { AppName, Name } from '../../../../protocol/schemas/foundation/common.ts';
import { MetricsTarget } from '../../../../protocol/schemas/inspection/metrics-endpoint.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import { containerParams, flag, ref } from '../../../foundation/http/schemas.ts';
import type { MetricsPlatform } from '../api.ts';
import { prometheusResponse, prometheusText } from './usage.ts';

/** Registers what Prometheus needs to find and scrape the apps' own metrics. */
export const discoveryRoutes = defineRoutes<MetricsPlatform>('metrics', (api, { platform }) => {
  api.get('/v1/metrics/targets', {
    id: 'getMetricsTargets',
    needs: ['read', 'app'],
    summary: 'Discover the metrics endpoints of apps',
    description:
      "Lists the running containers of the apps that declare `metrics`, for Prometheus's `http_sd_configs`. By default, each " +
      'target is a path of this API, which Prometheus must scrape with the same token.',
    query: {
      stack: Type.Optional(Name),
      app: Type.Optional(AppName),
      direct: flag("Return the containers' own addresses. Prometheus must run on a member, or share their network."),
    },
    returns: Type.Array(ref(MetricsTarget)),
    handle(request) {
      // An empty list would make Prometheus drop its targets, while an error makes it keep them.
      const status = platform.readiness();
      if (!status.ready) throw new ShoalError('not-ready', status.reason);
      return inReadableStacks(request, platform.containers(request.query)).flatMap((container): MetricsTarget[] => {
        const endpoint = platform.metricsEndpointOf(container);
        if (endpoint === undefined) return [];
        const { id, name, stack, app, replica, version, hostName } = container;
        const [target, scheme, path] =
          request.query.direct === 'true'
            ? [`${endpoint.address}:${endpoint.port}`, 'http', endpoint.path]
            : [request.host, request.protocol, `/v1/containers/${id}/scrape`];
        const labels = { stack, app, replica: String(replica), version: String(version), host: hostName };
        return [
          { targets: [target], labels: { __scheme__: scheme, __metrics_path__: path, instance: name, ...labels } },
        ];
      });
    },
  });

  api.get('/v1/containers/:container/scrape', {
    id: 'scrapeContainer',
    needs: ['read', 'container'],
    summary: "Get a container's own Prometheus metrics",
    description: "Returns what the container serves at the port and path in its app's `metrics`, up to 8 MiB.",
    params: containerParams,
    returns: prometheusResponse,
    async handle(request, reply) {
      const container = platform.container(request.params.container);
      if (container === undefined)
        throw new ShoalError('not-found', msg('runtime.container-not-found', { container: request.params.container }));
      const left = new AbortController();
      reply.raw.once('close', () => left.abort());
      const text = new TextDecoder().decode(await platform.scrape(container, left.signal));
      // A browser must not run what a container sends, because the console has the same origin.
      return reply.type(prometheusText).header('x-content-type-options', 'nosniff').send(text);
    },
  });
});
