import type { HostId } from '../../../protocol/ids.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { LogPositions } from '../../../protocol/schemas/inspection/logs.ts';
import { containerKey } from '../../../protocol/workloads/extra-containers.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import type { OpenFolder } from '../../foundation/lib/folder.ts';
import type { MetricDefinition } from '../../foundation/lib/module.ts';
import { counter, gauge } from '../../foundation/lib/module.ts';
import type { IngressAdapters, IngressServices } from '../../traffic/ingress/index.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { beforeContainerRemoval, containerLogs, containerVanished } from '../../workloads/runtime/extension-points.ts';
import type { RuntimeAdapters, RuntimeServices } from '../../workloads/runtime/index.ts';
import type { AccessReaderDeps } from './access/access-reader.ts';
import { AccessReader } from './access/access-reader.ts';
import type { AccessSourceDeps } from './access/access-source.ts';
import { AccessSource } from './access/access-source.ts';
import type { AccessWriterDeps } from './access/access-writer.ts';
import { AccessWriter } from './access/access-writer.ts';
import type { LogsApi, LogTarget, StackLogTarget } from './api.ts';
import type { Collectors } from './forwarding/collector.ts';
import { serveForwardProgress } from './forwarding/forward-progress.ts';
import { LogForwarding } from './forwarding/log-forwarding.ts';
import { createLogHistory } from './history/log-history.ts';
import type { LogStorage } from './history/segment-store.ts';
import { SegmentStore } from './history/segment-store.ts';
import type { LogOptions } from './log-reader.ts';
import { LogReader } from './log-reader.ts';
import { LogSource } from './log-source.ts';
import { asHistory, MergedLogs } from './merged-logs.ts';
import { logResources } from './resources.ts';
import { accessLogRoutes } from './routes/access-logs.ts';
import { logRoutes } from './routes/logs.ts';
import type { LogSourceAdapters } from './sources/log-sources.ts';
import { LogSources } from './sources/log-sources.ts';

export const logsModule = {
  resources: logResources,
  routes: [logRoutes, accessLogRoutes],
  adds: {
    saveLastLines: beforeContainerRemoval,
    recordLostLines: containerVanished,
    containerLogs,
  },
};

/** Access logs have their own part of the history, so that a flood of requests cannot push out the logs of containers. */
const ACCESS_LOG_SHARE = 1 / 4;

/** What the logs module needs from the machine. */
export interface LogsAdapters {
  readonly openFolder: OpenFolder;
  readonly collectors: Collectors;
  readonly logStorage: LogStorage;
  /** Without them, no log files are read and no container gets `/dev/log`. */
  readonly logSources?: LogSourceAdapters;
}

export type LogsModuleDeps = LogsAdapters &
  RuntimeAdapters &
  CatalogServices &
  AccessServices &
  EventsServices &
  HostsServices &
  IngressAdapters &
  IngressServices &
  RuntimeServices & { readonly hostId: HostId };

type AccessLogsDeps = Omit<AccessWriterDeps & AccessSourceDeps & AccessReaderDeps, 'files' | 'records' | 'source'> &
  Pick<CatalogServices, 'catalog'> &
  Pick<IngressServices, 'loggedRoutes'> & { readonly openFolder: OpenFolder };

/** Creates the services that store this host's access log, and read those of all hosts. */
function createAccessLogs(base: AccessLogsDeps, storage: LogStorage) {
  const { catalog, loggedRoutes, openFolder } = base;
  const files = new SegmentStore({ ...storage, folder: openFolder('access-logs'), clock: base.clock });
  const deps = { ...base, files, records: catalogViewOf(catalog) };
  const writer = new AccessWriter(deps);
  loggedRoutes.on((routes) => writer.setRoutes(routes));
  catalog.onChange((keys) => {
    if (keys.some((key) => appRecords.owns(key) || ownerRecords.owns(key))) writer.appsChanged();
  });
  return { writer, reader: new AccessReader({ ...deps, source: new AccessSource(deps) }) };
}

/** Creates the services that read container logs and access logs from any host and forward this host's logs to collectors. */
export function createLogsModule(deps: LogsModuleDeps) {
  const { view, hostsApi, watchers, openFolder, logStorage, clock } = deps;
  const local = { ...deps, hostName: deps.name, find: deps.findLocalContainer, containers: deps.localContainers };
  const accessBytes = logStorage.maxBytes * ACCESS_LOG_SHARE;
  const history = createLogHistory(local, { ...logStorage, maxBytes: logStorage.maxBytes - accessBytes });
  const source = new LogSource({ ...local, history: history.source });
  const reader = new LogReader({ ...deps, source, history: history.source, container: (id) => view.container(id) });
  const forwarding = new LogForwarding({ ...local, source, folder: openFolder('forward') });
  const access = createAccessLogs(
    { ...local, forward: (lines) => forwarding.addAccessLines(lines) },
    { ...logStorage, maxBytes: accessBytes },
  );
  const sources = deps.logSources && new LogSources({ ...deps, ...deps.logSources, sink: history.writer });

  const containersOf = (target: LogTarget | StackLogTarget): readonly Container[] => {
    if ('container' in target) return [view.container(target.container) ?? []].flat();
    if ('apps' in target) return target.apps.flatMap((app) => hostsApi.containers({ stack: target.stack, app }));
    const { replica, containerName } = target;
    return hostsApi
      .containers(target)
      .filter((each) => (replica ?? each.replica) === each.replica)
      .filter(({ id, name }) => containerName === undefined || containerName === id || containerName === name);
  };
  const onContainersChanged = (callback: () => void) =>
    watchers.watch((topics) => {
      if (topics.has('containers')) callback();
    });
  const logs = (
    target: LogTarget | StackLogTarget,
    options: LogOptions,
    signal: AbortSignal,
    positions?: Map<string, LogPositions>,
  ) => {
    const onChange = 'container' in target ? undefined : onContainersChanged;
    return reader.read(() => containersOf(target), options, onChange, signal, positions);
  };
  /** Yields the history of one app or container, and adds the positions that it has reached. */
  async function* search(
    target: LogTarget,
    options: LogOptions,
    signal: AbortSignal,
    reached: Map<string, LogPositions>,
  ) {
    const one = 'container' in target ? view.container(target.container) : undefined;
    const of = 'container' in target ? one && { stack: one.stack, app: one.app, containerName: one.id } : target;
    if (of === undefined) return;
    const { follow, agoMs, untilAgoMs, ...filters } = options;
    const scope = one === undefined ? history.scopeOf(of, options.isGuest === true) : { appUid: one.appUid };
    const times = {
      ...(agoMs !== undefined && { sinceMs: -agoMs }),
      ...(untilAgoMs !== undefined && { untilMs: -untilAgoMs }),
    };
    const positions = yield* history.reader.read({ ...filters, ...of, ...times, scope }, follow, one?.hostId, signal);
    for (const [name, position] of positions) reached.set(name, position);
  }
  const api: LogsApi = {
    logs,
    async *searchLogs(target, options, signal) {
      const { agoMs } = options;
      const beganMs = clock.monotonicMs();
      const positions = new Map<string, LogPositions>();
      if ('apps' in target) {
        const merged = new MergedLogs(signal);
        for (const app of target.apps)
          merged.add(asHistory(search({ stack: target.stack, app }, options, signal, positions)), false);
        yield* merged.entries(false);
      } else yield* search(target, options, signal, positions);
      // Docker has what the history has not received yet, and the lines of hosts whose history was not searched.
      const rest = agoMs === undefined ? options : { ...options, agoMs: agoMs + clock.monotonicMs() - beganMs };
      if (!signal.aborted) yield* logs(target, rest, signal, positions);
    },
    previousLogs(target, options, signal) {
      if ('container' in target) return reader.previous({ containerId: target.container }, options, signal);
      const { containerName, ...app } = target;
      const scope = history.scopeOf(app, options.isGuest === true);
      return reader.previous({ ...app, scope, ...(containerName && { containerId: containerName }) }, options, signal);
    },
    accessLog: (options, signal) => access.reader.read(options, signal),
    withForwardProgress: serveForwardProgress({ ...deps, own: forwarding }),
  };
  const adds: Implementations<typeof logsModule.adds> = {
    saveLastLines: async (identity, engineId, extra) => {
      const { containerId: id, stack, app, appUid, replica, version } = identity;
      const name = containerKey(identity.name, extra);
      const container = { id, name, stack, app, appUid, replica, version, ...(extra && { extra }) };
      if (extra === undefined) await sources?.finish(identity);
      await Promise.all([history.collector.finish(container, engineId), forwarding.finish(container, engineId)]);
    },
    recordLostLines: (container) => history.collector.recordLoss(container),
    containerLogs: sources,
  };

  return {
    services: { logs: api },
    api,
    adds,
    metrics: [
      ...forwardingMetrics(forwarding),
      counter(
        'shoal_access_log_dropped_lines_total',
        'Access log lines that could not be stored',
        () => access.writer.droppedLines,
      ),
    ],
    start: () => access.writer.start(),
    async stop() {
      await using stopping = new AsyncDisposableStack();
      stopping.defer(() => history.writer.stop());
      stopping.defer(() => forwarding.stop());
      stopping.defer(() => access.writer.stop());
      stopping.defer(() => sources?.stop());
    },
  };
}

function forwardingMetrics(forwarding: LogForwarding): MetricDefinition[] {
  const total = (field: 'sentLines' | 'droppedLines') => () =>
    [...forwarding.progress.values()].reduce((sum, progress) => sum + progress[field], 0);
  const waiting = () =>
    [...forwarding.progress].map(([forward, { waitingBytes }]) => [{ forward }, waitingBytes] as const);
  return [
    gauge('shoal_log_forward_waiting_bytes', 'Log bytes queued for a collector', waiting, ['forward']),
    counter('shoal_log_forward_sent_lines_total', 'Log lines accepted by collectors', total('sentLines')),
    counter(
      'shoal_log_forward_dropped_lines_total',
      'Log lines dropped because the queue was full',
      total('droppedLines'),
    ),
  ];
}
