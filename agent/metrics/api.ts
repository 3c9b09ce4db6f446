import type { HostId } from '../../protocol/ids.ts';
import type { AppUsageHistory, Usage, UsageHistory } from '../../protocol/schemas/usage.ts';
import type { AppsApi } from '../apps/api.ts';
import type { HostsApi } from '../hosts/api.ts';

/** What routes use of the metrics module. */
export interface MetricsApi {
  /** Returns the latest usage of all hosts and containers, and names the hosts that did not respond. */
  usage(): Promise<Usage>;
  /** Returns up to a day of usage of a host, or of a replica on it. `name` selects one of the replica's containers. @throws ShoalError host-unreachable, timeout */
  usageHistory(
    of: { readonly host: HostId; readonly container?: string },
    range: { readonly sinceMs: number; readonly stepMs?: number; readonly name?: string },
  ): Promise<UsageHistory>;
  /** Returns up to a day of an app's total usage, including containers that have been replaced. */
  appUsageHistory(
    appUid: string,
    range: { readonly sinceMs: number; readonly stepMs?: number },
  ): Promise<AppUsageHistory>;
  /** Returns this agent's metrics in the Prometheus text format. */
  metrics(): Promise<string>;
}

/** What the routes of this module need. */
export type MetricsPlatform = MetricsApi & HostsApi & Pick<AppsApi, 'app'>;
