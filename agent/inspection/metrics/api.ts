import type { HostId } from '../../../protocol/ids.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { MetricsEndpoint } from '../../../protocol/schemas/inspection/metrics-endpoint.ts';
import type { AppUsageHistory, Usage, UsageHistory } from '../../../protocol/schemas/inspection/usage.ts';
import type { RecentTraffic, TrafficHistory } from '../../../protocol/schemas/traffic/traffic.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import type { IngressApi } from '../../traffic/ingress/api.ts';
import type { AppsApi } from '../../workloads/apps/api.ts';
import type { RangeRequest } from './core/range.ts';
import type { TrafficRequest } from './mesh-traffic.ts';

/** What routes use of the metrics module. */
export interface MetricsApi {
  /** Returns the latest usage of all hosts and containers, and names the hosts that did not respond. */
  usage(): Promise<Usage>;
  /** Returns the usage history of a host, or of a replica on it. `name` selects one of the replica's containers. @throws ShoalError host-unreachable, timeout */
  usageHistory(
    of: { readonly host: HostId; readonly container?: string },
    range: RangeRequest & { readonly name?: string },
  ): Promise<UsageHistory>;
  /** Returns the history of an app's total usage, including containers that have been replaced. */
  appUsageHistory(appUid: string, range: RangeRequest): Promise<AppUsageHistory>;
  /** Returns the history of the requests to an app's HTTP routes, or to one of them. */
  trafficHistory(request: TrafficRequest): Promise<TrafficHistory>;
  /** Returns the requests to some apps in each of the last 24 hours. */
  recentTraffic(apps: readonly Pick<App, 'uid' | 'stack' | 'name'>[]): Promise<RecentTraffic>;
  /** Returns where a container serves its own metrics, if it is running and its app declares that. */
  metricsEndpointOf(container: Container): (MetricsEndpoint & { readonly address: string }) | undefined;
  /** Returns a container's own metrics. @throws ShoalError not-found, container-unhealthy, rate-limited */
  scrape(container: Container, signal: AbortSignal): Promise<Uint8Array>;
  /** Returns this agent's metrics in the Prometheus text format. */
  metrics(): Promise<string>;
}

/** What the routes of this module need. */
export type MetricsPlatform = MetricsApi & HostsApi & IngressApi & Pick<AppsApi, 'app'>;
