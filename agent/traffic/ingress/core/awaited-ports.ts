import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { isAwaitedRoute, usesTcpPort } from '../../../../protocol/traffic/route-ports.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { liveRoutes } from './live-routes.ts';

const ROUTED_PORTS_MAX = 128;
const WARNINGS_MAX = 4;

/** Returns the ports that a deploy waits for, sorted. `namedIds` are the routes that the deploy itself names. */
export function portsToAwait(routes: readonly RouteRecord[], namedIds: readonly string[] = []): number[] {
  const awaited = routes.filter((route) => isAwaitedRoute(route, namedIds.includes(route.id)));
  return [...new Set(awaited.map(({ targetPort }) => targetPort))].sort((a, b) => a - b);
}

/** Returns the ports that a waking app waits for. A default route without a name counts too, if there is no other. */
export function portsToWake(routes: readonly RouteRecord[]): number[] {
  const ports = portsToAwait(routes);
  return ports.length > 0
    ? ports
    : portsToAwait(
        routes,
        routes.map(({ id }) => id),
      );
}

/** Returns the field that makes a deploy wait for these ports. It is left out if it changes nothing. */
export function awaitedPortsField(current: readonly RouteRecord[], awaitedPorts: number[]) {
  const isDefault = portsToAwait(current).join() === awaitedPorts.join();
  return isDefault ? {} : { awaitedPorts };
}

/** Checks whether requests are waiting for a container whose version has run before. */
export function isWaking(view: CatalogView, { stack, app }: Pick<ContainerState, 'stack' | 'app'>): boolean {
  const record = readApp(view, stack, app);
  return record?.sleep?.ports !== undefined && record.deployments.every((each) => !runningOperation(view, each));
}

/**
 * Returns the ports that must accept connections before a container is ready, or undefined if its version is not the deployed one.
 * Only a deploy and a waking app wait. A replacement, a restart or a rollback must not fail because one route of a working app is wrong.
 */
export function awaitedPortsOf(
  view: CatalogView,
  { stack, app, cluster, version }: Pick<ContainerState, 'stack' | 'app' | 'cluster' | 'version'>,
): readonly number[] | undefined {
  const record = readApp(view, stack, app);
  const deployment = record?.deployments.find((each) => each.cluster === cluster);
  if (deployment?.version !== version) return undefined;
  const operation = runningOperation(view, deployment);
  const isDeploy = operation?.kind === 'deploy' || operation?.kind === 'upgrade';
  if (!isDeploy && record?.sleep?.ports !== undefined) return record.sleep.ports;
  if (!isDeploy || operation.version !== version || operation.runId !== undefined) return [];
  return operation.awaitedPorts ?? portsToAwait(liveRoutes(view, stack, app));
}

/** Returns the ports to which routes send TCP connections, sorted. Replicas without a route's role need not listen. */
export function tcpTargetsOf(routes: readonly RouteRecord[]): number[] {
  const ports = routes.flatMap((route) => (usesTcpPort(route) && !route.role ? route.targetPort : []));
  return [...new Set(ports)].sort((a, b) => a - b).slice(0, ROUTED_PORTS_MAX);
}

/** Returns the ports that routes publish for a container. The deploy of a stack changes the routes last, so it names the new ports itself. */
export function routedPortsOf(
  view: CatalogView,
  { stack, app, cluster, version }: Pick<ContainerState, 'stack' | 'app' | 'cluster' | 'version'>,
): readonly number[] {
  const deployment = readApp(view, stack, app)?.deployments.find((each) => each.cluster === cluster);
  const operation = deployment && runningOperation(view, deployment);
  const planned = operation?.version === version ? operation.routedPorts : undefined;
  return planned ?? tcpTargetsOf(liveRoutes(view, stack, app));
}

/** Warns of the apps that count as ready although the ports that they publish on their hosts are closed. A route has its own warning. */
export function closedPortWarnings(containers: readonly ContainerState[]): Message[] {
  const warnings = new Map<string, Message>();
  for (const { app, ready, reason, ports } of containers)
    if (ready && reason?.code === 'port-closed' && ports.some(({ protocol }) => protocol === 'tcp'))
      warnings.set(app, msg('health.app-ports-closed', { app, reason: fromDetail(reason) }));
  return [...warnings.values()].slice(0, WARNINGS_MAX);
}
