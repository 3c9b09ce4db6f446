import { isAlive } from '../../../protocol/foundation/host-status.ts';
import type { AppHealth } from '../../../protocol/schemas/foundation/health.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import type { App } from '../../../protocol/schemas/workloads/app.ts';
import { isStillResponding } from '../../../protocol/workloads/container-status.ts';
import { isCrashLooping } from '../../../protocol/workloads/crash-loop.ts';
import { hasResult } from '../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { runsOf } from '../../workloads/apps/core/runs.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { isInMaintenance } from '../../workloads/apps/problems.ts';
import type { NetworkHandle } from '../network/network-extension.ts';
import { type AppFacts, appHealthOf } from './core/app-health.ts';
import { liveRoutes } from './core/live-routes.ts';
import { reportsOf, routeFindings } from './core/proxy-reports.ts';
import { isIngressHost, readIngressSettings } from './core/route-table.ts';

const DEGRADING_ALERTS = ['app.crash-loop', 'app.out-of-memory', 'route.errors'];

interface Sources {
  readonly view: MeshView;
  readonly network: Pick<NetworkHandle, 'apps'>;
  readonly clock: Clock;
}

/** Computes the state of an app from the catalog and the host records, so all members agree. It calls no other host. */
export function readAppHealth(sources: Sources, records: CatalogView, app: App): AppHealth {
  const { view, clock } = sources;
  const state = { records, view, nowMs: clock.nowMs(), ageMs: (at: string | number) => elapsedMs(clock, at) };
  const containers = view.containersOf(app.stack, app.name).filter(({ appUid }) => appUid === app.uid);
  const lastResult = app.cron && runsOf(records, app).findLast(hasResult);
  return appHealthOf(app, {
    containers: containers.map((container) => ({ ...container, hostFault: view.faultOf(container.hostId) })),
    failing: failingOf(sources, records, app),
    isInMaintenance: () => isInMaintenance(app, containers, state),
    // Workers raise no alerts.
    isUnstable:
      hasRaisedAlert(view, app) ||
      lacksProxy(view, records, app) ||
      containers.some(
        (each) => isReachable(each) && isCrashLooping(each, state.nowMs) && !view.abilitiesOf(each.hostId).isTrusted,
      ),
    hasFailedRun: lastResult !== undefined && lastResult.state !== 'succeeded',
    isStackStopped: isStackStopped(records, app.stack),
    // Containers are not stored on disk, so a restart of this agent or of the host's own forgets them.
    hasUnseenHost: view
      .hosts()
      .some(({ hostId, record }) => !record?.engine.version && isStillResponding(view.faultOf(hostId))),
  });
}

function hasRaisedAlert(view: MeshView, { uid, deployments }: App): boolean {
  const versions = deployments.flatMap(({ version, rollout }) => [undefined, version, rollout?.from.version]);
  return view
    .liveHostIds()
    .flatMap((hostId) => view.recordOf(hostId)?.alerts?.raised ?? [])
    .some(({ kind, app }) => app?.uid === uid && versions.includes(app.version) && DEGRADING_ALERTS.includes(kind));
}

/** Checks whether the proxy has failed on a host to which the app's visitors are sent. A port that is taken may be another app's. */
function lacksProxy(view: MeshView, records: CatalogView, { stack, name }: App): boolean {
  const isProxied = ({ protocol, internal }: RouteRecord) => !internal && (protocol === 'http' || protocol === 'tls');
  if (!liveRoutes(records, stack, name).some(isProxied)) return false;
  const settings = readIngressSettings(records);
  return view
    .hosts()
    .some(
      ({ status, record, labels }) =>
        isAlive(status) &&
        record?.proxy?.problem?.codedDetail?.code === 'ingress.proxy-failed' &&
        isIngressHost(settings, labels),
    );
}

function failingOf({ view, network }: Sources, records: CatalogView, { stack, name }: App): AppFacts['failing'] {
  const routes = liveRoutes(records, stack, name);
  const http = routes.filter(({ protocol }) => protocol === 'http');
  const { problemOf } = routeFindings(routes.length > 0 ? reportsOf(view.hosts()) : []);
  if (http.length > 0 && http.every(problemOf)) return 'all';
  const { endpoints = [], roles = [] } = network.apps().get(`${stack}/${name}`) ?? {};
  const lacksRole =
    roles.some((role) => role.endpoints.length === 0) ||
    routes.some(({ role }) => role !== undefined && roles.every((each) => each.name !== role));
  return routes.some(problemOf) || (lacksRole && endpoints.length > 0) ? 'some' : undefined;
}
