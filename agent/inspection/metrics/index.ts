import type { Registry } from 'prom-client';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { ifReadable } from '../../foundation/catalog/core/reading.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import type { OpenFolder } from '../../foundation/lib/folder.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import type { MetricDefinition } from '../../foundation/lib/module.ts';
import { counter, gauge } from '../../foundation/lib/module.ts';
import type { IngressAdapters, IngressServices } from '../../traffic/ingress/index.ts';
import type { NetworkServices } from '../../traffic/network/index.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import type { RuntimeAdapters, RuntimeServices } from '../../workloads/runtime/index.ts';
import type { MetricsApi } from './api.ts';
import { createAppEndpoints } from './app-endpoints.ts';
import { usageFields } from './core/history.ts';
import { laterMetric } from './extension-points.ts';
import { HistoryStore } from './history-store.ts';
import { createMeshTraffic } from './mesh-traffic.ts';
import type { MeshUsageDeps } from './mesh-usage.ts';
import { MeshUsage } from './mesh-usage.ts';
import { processMetrics } from './process-metrics.ts';
import { createRecentTraffic } from './recent-traffic.ts';
import { discoveryRoutes } from './routes/discovery.ts';
import { usageRoutes } from './routes/usage.ts';
import type { Scraper } from './scraper.ts';
import { TrafficRecorder } from './traffic-recorder.ts';
import type { UsageMeter } from './usage-meter.ts';
import { UsageSampler } from './usage-sampler.ts';

export const metricsModule = { routes: [usageRoutes, discoveryRoutes] };

const READS_MAX = 2;
const WAITING_READS_MAX = 64;

/** What the metrics module needs from the machine. */
export interface MetricsAdapters {
  readonly meter: UsageMeter;
  readonly scraper: Scraper;
  readonly openFolder: OpenFolder;
}

export type MetricsModuleDeps = Pick<MeshUsageDeps, 'calls'> &
  MetricsAdapters &
  WithExtensions &
  RuntimeAdapters &
  IngressAdapters &
  CatalogServices &
  NetworkServices &
  IngressServices &
  EventsServices &
  HostsServices &
  RuntimeServices & {
    readonly hostId: HostId;
    /** The metrics that the other modules declare. */
    readonly moduleMetrics: readonly MetricDefinition[];
  };

/** Creates the sampler of host and container usage, the history of usage and requests, and the Prometheus endpoints. */
export function createMetricsModule(deps: MetricsModuleDeps) {
  const records = catalogViewOf(deps.catalog);
  const appsByUid = new RecordIndex(deps.catalog, appRecords.prefix(), ({ uid }) => [uid]);
  const teamOf = (appUid: string) => {
    const [app] = appsByUid.get(appUid);
    return app && (ifReadable(() => ownerOf(records, 'stack', app.value.stack), undefined) ?? '');
  };
  const store = new HistoryStore({ ...deps, teamOf, folder: deps.openFolder('metrics') });
  deps.controllers.define({
    name: 'metrics-cleanup',
    watches: [watchRecords(deps.catalog, [appRecords], (key) => (deps.catalog.record(key)?.value ? [] : 'all'))],
    requires: ['synced'],
    async reconcile() {
      // An app leaves a worker's view with its last replica. Its files then go when room is needed.
      if (!deps.view.abilitiesOf(deps.hostId).hasCatalog) return;
      appsByUid.requireAll();
      await store.removeDeleted();
    },
  });
  const reads = new Limiter(READS_MAX, WAITING_READS_MAX);
  const inTurn: MeshUsageDeps['inTurn'] = (appUid, read) => reads.run(read, appUid && teamOf(appUid));
  const recorder = new TrafficRecorder({ ...deps, store });
  deps.proxyPolled.on((stats) => recorder.observe(stats));
  deps.loggedRoutes.on((routes) => recorder.setLoggedRoutes(routes));
  const sampler = new UsageSampler({
    ...deps,
    store,
    containers: deps.localContainers,
    onPidsLimit: ({ id, name, stack, app }, max) => {
      const message = msg('runtime.process-limit', { name, max });
      deps.events.record({
        kind: 'container.process-limited',
        message,
        stack,
        app,
        container: id,
        host: deps.transport.hostId,
      });
    },
  });
  const usage = new MeshUsage({ ...deps, sampler, store, inTurn, containers: () => deps.view.containers() });
  let registry: Registry | undefined;
  const definitions = [
    ...processMetrics().map(({ name, help, isTotal, read }) =>
      (isTotal ? counter : gauge)(`shoal_agent_${name}`, help, read),
    ),
    ...deps.moduleMetrics,
    ...usageMetrics(sampler, deps),
  ];
  const api: MetricsApi = {
    usage: () => usage.now(),
    usageHistory: ({ host, container }, range) =>
      usage.history(host, { ...(container === undefined ? {} : { containerId: container as ContainerId }), ...range }),
    appUsageHistory: (appUid, range) => usage.appHistory({ appUid, ...range }),
    trafficHistory: createMeshTraffic({ ...deps, store, inTurn }),
    recentTraffic: createRecentTraffic({ ...deps, store, inTurn }),
    ...createAppEndpoints({ ...deps, records }),
    async metrics() {
      const { createRegistry } = await import('./create-registry.ts');
      registry ??= createRegistry([...definitions, ...deps.extensions.all(laterMetric)]);
      return registry.metrics();
    },
  };
  /** Returns the latest usage of each running container on this host. */
  const localUsage = () =>
    new Map([...sampler.containers].map(([id, { sample }]) => [id, { cpuMilli: sample[0], memoryBytes: sample[1] }]));
  return {
    services: { hostMemoryUsedBytes: () => sampler.host?.sample[1], localUsage },
    api,
    init: () => store.flush(),
    stop: () => recorder.takePaths().then(() => store.flush()),
  };
}

const usageHelp: Record<(typeof usageFields)[number], string> = {
  cpuMilli: 'CPU usage in millicores',
  memoryBytes: 'Memory usage in bytes, excluding reclaimable cache',
  receivedBytesPerS: 'Network bytes received per second',
  sentBytesPerS: 'Network bytes sent per second',
  readBytesPerS: 'Disk bytes read per second',
  writtenBytesPerS: 'Disk bytes written per second',
};

function usageMetrics(sampler: UsageSampler, { localContainers }: RuntimeServices): MetricDefinition[] {
  return usageFields.flatMap((field, index) => {
    // Labelled by app, not by container: container ids are never reused, so each would stay a time series forever.
    const byApp = () =>
      localContainers().flatMap(({ id, stack, app }) => {
        const latest = sampler.containers.get(id);
        return latest === undefined ? [] : [[{ stack, app }, latest.sample[index] ?? 0] as const];
      });
    return [
      gauge(
        `shoal_host_${snakeCase(field)}`,
        `${usageHelp[field]} (this host)`,
        () => sampler.host?.sample[index] ?? 0,
      ),
      gauge(`shoal_app_${snakeCase(field)}`, `${usageHelp[field]} (an app's containers on this host)`, byApp, [
        'stack',
        'app',
      ]),
    ];
  });
}

/** Converts a field name to Prometheus style: `cpuMilli` becomes `cpu_milli`, and a final `PerS` becomes `_per_second`. */
const snakeCase = (name: string): string =>
  name.replace(/PerS$/, 'PerSecond').replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
