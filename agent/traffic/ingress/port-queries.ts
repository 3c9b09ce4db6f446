import Type from 'typebox';
import type { ContainerId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { usesTcpPort } from '../../../protocol/route-ports.ts';
import { formatRoute } from '../../../protocol/route-syntax.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { Route } from '../../../protocol/schemas/traffic/route.ts';
import { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { describeListening } from '../../workloads/runtime/core/describe-listening.ts';
import type { NetworkHandle } from '../network/network-extension.ts';
import { appKeyOf } from './core/route-table.ts';

const perHost = { maxItems: limits.containersPerHost };
const listeningCall = defineCall('ingress.listening', {
  request: Type.Array(ContainerIdSchema, perHost),
  response: Type.Array(Type.Union([ListeningPorts, Type.Null()]), perHost),
  timeoutMs: QUERY_MS,
  toWorkers: true,
});

export interface PortQueriesDeps {
  readonly calls: Calls;
  readonly network: Pick<NetworkHandle, 'apps'>;
  readonly listeningPorts: (containerId: ContainerId) => Promise<ListeningPorts | undefined>;
}

/** Asks hosts for the ports on which their containers listen. Nothing is polled or gossiped. */
export function createPortQueries({ calls, network, listeningPorts }: PortQueriesDeps) {
  calls.serve(listeningCall, (ids) => Promise.all(ids.map(async (id) => (await listeningPorts(id)) ?? null)));

  /** Returns the ports of one ready replica of each `stack/app`, of its newest version. Apps whose ports are unknown are absent. */
  async function ofApps(apps: readonly string[]): Promise<ReadonlyMap<string, ListeningPorts>> {
    const samples = [...new Set(apps)].flatMap((appKey) => {
      const [endpoint] =
        network
          .apps()
          .get(appKey)
          ?.endpoints.toSorted((a, b) => b.version - a.version) ?? [];
      return endpoint === undefined ? [] : { ...endpoint, appKey };
    });
    const found = new Map<string, ListeningPorts>();
    const byHost = [...Map.groupBy(samples, ({ hostId }) => hostId)];
    await Promise.all(
      byHost.map(async ([hostId, own]) => {
        const ids = own.map(({ containerId }) => containerId);
        const response = await calls.tryCall(hostId, listeningCall, ids);
        for (const [index, { appKey }] of own.entries()) if (response?.[index]) found.set(appKey, response[index]);
      }),
    );
    return found;
  }

  /** Adds `portWarning` to each route whose app does not listen on its port. */
  async function withPortWarnings(routes: readonly Route[]): Promise<Route[]> {
    const found = await ofApps(routes.filter(usesTcpPort).map(appKeyOf));
    return routes.map((route) => {
      const { targetPort } = route;
      const listening = found.get(appKeyOf(route));
      if (listening === undefined || listening.isStarting) return route;
      if (!usesTcpPort(route) || listening.ports.includes(targetPort)) return route;
      const message = msg('health.port-closed', {
        route: formatRoute(route),
        app: appKeyOf(route),
        port: String(targetPort),
        listening: describeListening(targetPort, listening),
      });
      return { ...route, portWarning: toDetail(message, 1_024) };
    });
  }

  return { ofApps, withPortWarnings };
}

export type PortQueries = ReturnType<typeof createPortQueries>;
