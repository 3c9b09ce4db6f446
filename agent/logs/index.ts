import { containerKey } from '../../protocol/extra-containers.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { Container } from '../../protocol/schemas/host.ts';
import type { AccessServices } from '../access/index.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventsServices } from '../events/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { IngressAdapters, IngressServices } from '../ingress/index.ts';
import type { OpenFolder } from '../lib/folder.ts';
import { counter, gauge, type MetricDefinition } from '../lib/module.ts';
import type { RuntimeAdapters, RuntimeServices } from '../runtime/index.ts';
import { createAccessLogs } from './access/access-logs.ts';
import type { LogsApi, LogTarget } from './api.ts';
import { logCommands } from './commands.ts';
import type { Collectors } from './forwarding/collector.ts';
import { LogForwarding } from './forwarding/log-forwarding.ts';
import { MeshForwards } from './forwarding/mesh-forwards.ts';
import { LastOutputs } from './last-outputs.ts';
import { LogReader } from './log-reader.ts';
import { LogSource } from './log-source.ts';
import { logForwardRecords } from './records.ts';
import { accessLogRoutes } from './routes/access-logs.ts';
import { logForwardRoutes } from './routes/log-forwards.ts';
import { logRoutes } from './routes/logs.ts';

export const logsModule = {
  records: [logForwardRecords],
  commands: logCommands,
  routes: [logRoutes, accessLogRoutes, logForwardRoutes],
};

/** What the logs module needs from the machine. */
export interface LogsAdapters {
  readonly openFolder: OpenFolder;
  readonly collectors: Collectors;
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

/** Creates the services that read container logs and access logs from any host and forward this host's logs to collectors. */
export function createLogsModule(deps: LogsModuleDeps) {
  const { view, hostsApi, watchers, openFolder } = deps;
  const local = { ...deps, hostName: deps.name, find: deps.findLocalContainer, containers: deps.localContainers };
  const lastOutputs = new LastOutputs({ ...deps, folder: openFolder('last-output') });
  const source = new LogSource({ ...local, lastOutputs });
  const reader = new LogReader({ ...deps, source, lastOutputs, container: (id) => view.container(id) });
  const forwarding = new LogForwarding({ ...local, source, folder: openFolder('forward') });
  const access = createAccessLogs({ ...local, forward: (lines) => forwarding.addAccessLines(lines) });

  deps.beforeContainerRemoval(
    async ({ containerId, name: mainName, group, app, replica, version }, engineId, extra) => {
      const name = containerKey(mainName, extra);
      const common = { group, app, replica, ...(extra === undefined ? {} : { extra }) };
      await Promise.all([
        lastOutputs.save({ containerId, container: name, ...common }, engineId),
        forwarding.finish({ id: containerId, name, version, ...common }, engineId),
      ]);
    },
  );

  const containersOf = (target: LogTarget): readonly Container[] => {
    if ('container' in target) return [view.container(target.container) ?? []].flat();
    return hostsApi
      .containers(target)
      .filter(({ replica }) => target.replica === undefined || replica === target.replica);
  };
  const onContainersChanged = (callback: () => void) =>
    watchers.watch((topics) => {
      if (topics.has('containers')) callback();
    });
  const api: LogsApi = {
    logs: (target, options, signal) =>
      reader.read(() => containersOf(target), options, 'container' in target ? undefined : onContainersChanged, signal),
    previousLogs: (target, options, signal) =>
      reader.previous('container' in target ? { containerId: target.container } : target, options, signal),
    accessLog: (options, signal) => access.reader.read(options, signal),
    forwards: new MeshForwards({ ...deps, own: forwarding }),
  };

  return {
    services: { logs: api },
    api,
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
      stopping.defer(() => forwarding.stop());
      stopping.defer(() => access.writer.stop());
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
