import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Route } from '../../../protocol/schemas/traffic/route.ts';
import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import { usesTcpPort } from '../../../protocol/traffic/route-ports.ts';
import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import { describeListening } from '../../workloads/runtime/core/describe-listening.ts';
import type { HostCalls } from '../../workloads/runtime/host-calls.ts';
import type { NetworkHandle } from '../network/network-extension.ts';
import { appKeyOf } from './core/route-table.ts';

export interface PortQueriesDeps {
  readonly hostCalls: Pick<HostCalls, 'listeningPorts'>;
  readonly network: Pick<NetworkHandle, 'apps'>;
}

/** Asks hosts for the ports on which their containers listen. Nothing is polled or gossiped. */
export function createPortQueries({ hostCalls, network }: PortQueriesDeps) {
  /** Returns the ports of one ready replica of each `stack/app`, of its newest version. Apps whose ports are unknown are absent. */
  async function ofApps(apps: readonly string[]): Promise<ReadonlyMap<string, ListeningPorts>> {
    const samples = [...new Set(apps)].flatMap((appKey) => {
      const [endpoint] =
        network
          .apps()
          .get(appKey)
          ?.endpoints.toSorted((a, b) => b.version - a.version) ?? [];
      return endpoint === undefined ? [] : { hostId: endpoint.hostId, id: endpoint.containerId, appKey };
    });
    const byId = await hostCalls.listeningPorts(samples);
    const found = new Map<string, ListeningPorts>();
    for (const { id, appKey } of samples) {
      const ports = byId.get(id);
      if (ports !== undefined) found.set(appKey, ports);
    }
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
