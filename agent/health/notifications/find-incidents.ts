import { endedOf } from '../../../protocol/ended-replicas.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { formatMessage, fromDetail, type Message, msg } from '../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { isCopyName } from '../../data/backups/drills/core/decisions.ts';
import { drilledStacks, drillProblems } from '../../data/backups/drills/core/history.ts';
import { backupProblems } from '../../data/backups/offsite/core/schedule.ts';
import { poolStateRecords } from '../../fleet/machine-pools/records.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { eventKinds, type eventRecords } from '../../foundation/events/records.ts';
import { isDown, isReachable, isSettled } from '../../foundation/hosts/core/placed-container.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { isPreviewName } from '../../stacks/deploys/core/preview-names.ts';
import { overdueVolumes } from '../../storage/snapshots/core/schedules.ts';
import type { StandbysApi } from '../../storage/standbys/api.ts';
import { currentCopy } from '../../storage/volumes/core/copies.ts';
import type { CertificatesApi } from '../../traffic/certificates/api.ts';
import type { DnsApi } from '../../traffic/dns/api.ts';
import type { IngressApi } from '../../traffic/ingress/api.ts';
import { floatingFailureRecords } from '../../traffic/ingress/floating/records.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { isPlannedDowntime, isPlannedOutage, isRebooting } from './alerts/core/maintenance.ts';
import { isTurnedOff } from './alerts/core/thresholds.ts';
import { findRaised, findStuckMaintenance, textOf } from './alerts/find-raised.ts';
import { expiryOf, failureOf, type Incident } from './core/incidents.ts';

const EVENT_WINDOW_MS = 3_600_000;
const SNAPSHOT_OVERDUE_MS = 300_000;
const APP_OPERATIONS = ['deploy', 'upgrade', 'restart', 'rollback', 'scale'];
/** The subjects besides hosts, apps and failures, in the order in which they are reported. */
export const LASTING_SUBJECTS = [
  'raised',
  'routes',
  'maintenance',
  'certificates',
  'dns',
  'floating',
  'pools',
  'snapshots',
  'standbys',
  'backups',
  'drills',
];

export interface IncidentSources extends Pick<OperationsServices, 'runningOperations'> {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly view: MeshView;
  readonly platform: CertificatesApi & DnsApi & IngressApi & StandbysApi;
}

export type StackIncident = Incident & { readonly stack?: string | undefined };

export type FoundIncident = StackIncident & {
  readonly codedMessage?: Message;
  /** True while planned maintenance explains the incident. */
  readonly isPlanned?: boolean;
};

/** Returns the current incidents of one subject, which is one of the names below or the key of an app. */
export function findIncidents(sources: IncidentSources, subject: string): FoundIncident[] {
  const { catalog, view, platform, clock } = sources;
  const nowMs = clock.nowMs();
  if (subject === 'hosts') return [...downHosts(view), ...unhealthyHosts(view)];
  if (subject === 'raised') return findRaised(sources);
  if (subject === 'maintenance') return findStuckMaintenance(sources);
  if (subject === 'routes') return degradedApps(sources);
  if (subject === 'certificates') return platform.certificates.list().flatMap((each) => expiryOf(each, nowMs) ?? []);
  if (subject === 'dns') return failingDnsZones(sources);
  if (subject === 'floating')
    return catalog.list(floatingFailureRecords.prefix()).map(({ value: { address, state, problem, ...owner } }) => ({
      id: `floating.${state}/${address}/${owner.stack ?? ''}/${owner.app ?? ''}`,
      ...owner,
      kind: `floating.${state}`,
      ...textOf(fromDetail(problem)),
    }));
  if (subject === 'pools')
    return catalog.list(poolStateRecords.prefix()).flatMap(({ key, value: { problems } }) => {
      const [pool, reason] = [key.slice(poolStateRecords.prefix().length), problems[0] && fromDetail(problems[0])];
      return reason
        ? { id: `pool/${pool}`, kind: 'pool.failing', ...textOf(msg('machine-pools.problem', { pool, reason })) }
        : [];
    });
  if (subject === 'standbys') return failingStandbys(sources);
  if (subject === 'failures') return eventKinds.flatMap((kind) => [...failuresIn(kind, sources)]);
  if (subject === 'backups')
    return backupProblems(catalogViewOf(catalog), nowMs).map(({ kind, target, message }) => ({
      id: `${kind}/${target}`,
      kind,
      ...textOf(message),
    }));
  if (subject === 'drills')
    return drilledStacks(catalogViewOf(catalog)).flatMap((stack) =>
      drillProblems(catalogViewOf(catalog), stack, nowMs).map(({ kind, message }) => ({
        id: `${kind}/${stack}`,
        stack,
        kind,
        // The output of an app follows the first line, and may hold secrets.
        message: formatMessage(message).replace(/\n.*/s, ''),
      })),
    );
  if (subject !== 'snapshots') return downApp(sources, subject);
  return overdueVolumes(catalogViewOf(catalog), nowMs - SNAPSHOT_OVERDUE_MS).map(({ stack, name }) => ({
    id: `snapshot/${stack}/${name}`,
    stack,
    kind: 'snapshot.overdue',
    ...textOf(msg('alerts.snapshot-overdue', { volume: `${stack}/${name}` })),
    ...causeAmong(view, [currentCopy(catalogViewOf(catalog), stack, name)?.hostId]),
  }));
}

/** Leaves out the incidents of previews, and marks those that another incident includes. */
export function markRepeats<T extends StackIncident>(catalog: Catalog, all: readonly T[]): T[] {
  /** A broken pull request or fork concerns only its author. A preview's events outlast it. */
  function isOfPreview(name = ''): boolean {
    const stack = catalog.get(stackRecords.key(name))?.value;
    return stack === undefined ? isPreviewName(name) || isCopyName(name) : (stack.preview ?? stack.fork) !== undefined;
  }
  const ids = new Set(all.map(({ id }) => id));
  function isIncluded({ id, kind }: StackIncident): boolean {
    const [, uid] = id.split('/');
    if (kind === 'disk.filling') return ids.has(id.replace(kind, 'disk.full'));
    if (kind === 'app.memory') return ids.has(`app.out-of-memory/${uid}`);
    if (kind === 'route.errors' && ids.has(`degraded/${uid}`)) return true;
    return (kind === 'route.errors' || kind === 'app.degraded') && ids.has(uid ?? '');
  }
  return all
    .filter((each) => each.kind.startsWith('drill.') || !isOfPreview(each.stack))
    .map((each) => (isIncluded(each) ? { ...each, isIncluded: true } : each));
}

/** Returns the host that is down among those that something depends on, if any. */
function causeAmong(
  view: MeshView,
  hostIds: readonly (HostId | undefined)[],
): Pick<FoundIncident, 'hostId' | 'isPlanned'> {
  const down = hostIds
    .flatMap((hostId) => (hostId === undefined ? [] : { hostId, ...view.effectiveStatusOf(hostId) }))
    .filter(({ hostStatus }) => isDown(hostStatus));
  const cause = down.find((host) => !isRebooting(host)) ?? down[0];
  return cause === undefined ? {} : { hostId: cause.hostId, isPlanned: isRebooting(cause) };
}

const failingStandbys = ({ platform, view }: IncidentSources): FoundIncident[] =>
  platform.standbys.problems().map(({ stack, volume, hostIds, isCurrent, detail: message }) => ({
    id: `${isCurrent ? 'degraded-standby' : 'standby'}/${stack}/${volume}`,
    stack,
    kind: isCurrent ? 'standby.degraded' : 'standby.stale',
    message,
    ...causeAmong(view, hostIds),
  }));

const failingDnsZones = ({ platform, view }: IncidentSources): FoundIncident[] =>
  platform.dnsZones.failures().map(({ zone, kind, problem, hostIds }) => ({
    id: `${kind}/${zone}`,
    kind,
    ...textOf(msg('dns.zone-problem', { zone, problem: fromDetail(problem) })),
    ...causeAmong(view, hostIds),
  }));

function* downHosts(view: MeshView): Generator<FoundIncident> {
  for (const host of view.hosts()) {
    const { hostId, name } = host;
    const status = view.effectiveStatusOf(hostId);
    if (!isDown(status.hostStatus)) continue;
    const common = { hostId, isPlanned: isPlannedDowntime({ ...host, ...status }) };
    yield status.hostStatus === 'dead'
      ? { ...common, id: hostId, kind: 'host.lost', message: `Host ${name} is not responding` }
      : { ...common, id: `shut-down/${hostId}`, kind: 'host.shut-down', message: `Host ${name} has shut down` };
  }
}

function* unhealthyHosts(view: MeshView): Generator<FoundIncident> {
  for (const { hostId, name, status, record } of view.hosts()) {
    const problem = record?.network?.problem;
    if (status !== 'alive' || problem === undefined) continue;
    const message = `The network of ${name} has a problem. ${problem.detail}`;
    yield { id: `network/${hostId}`, kind: 'host.unhealthy', message, hostId };
  }
}

function downApp({ catalog, view, clock, runningOperations }: IncidentSources, key: string): FoundIncident[] {
  const app = appRecords.owns(key) ? catalog.get(key)?.value : undefined;
  if (app === undefined || app.sleep !== undefined) return [];
  const { stack, name } = app;
  const shouldRun = app.deployments.some(
    (each) => each.replicas > endedOf(each).finished.length && (each.reached ?? []).length > 0,
  );
  if (!shouldRun || app.state === 'deleting' || app.mode === 'job' || app.mode === 'cron') return [];
  const containers = view.containersOf(stack, name);
  if (isTurnedOff(app, 'app.down') || containers.some((each) => isReachable(each) && isSettled(each))) return [];
  const operations = runningOperations
    .list((each): each is AppOperationRecord => APP_OPERATIONS.includes(each.kind))
    .filter(({ appUid }) => appUid === app.uid);
  return [
    {
      id: app.uid,
      stack,
      app: name,
      kind: 'app.down',
      message: `App ${stack}/${name} has no ready replicas`,
      ...causeAmong(
        view,
        containers.map(({ hostId }) => hostId),
      ),
      isPlanned: isPlannedOutage(containers, operations, (at) => elapsedMs(clock, at)),
    },
  ];
}

/** An app is one incident, however many of its routes fail. */
function degradedApps({ catalog, platform }: IncidentSources): StackIncident[] {
  const byApp = new Map<string, StackIncident>();
  for (const { stack, app, problem } of platform.ingress.routes({ isFailing: true })) {
    const record = catalog.get(appRecords.key(stack, app))?.value;
    if (record === undefined || isTurnedOff(record, 'app.degraded')) continue;
    const { uid } = record;
    const message = `App ${stack}/${app} is degraded. ${problem?.detail}`;
    byApp.set(uid, { id: `degraded/${uid}`, stack, app, kind: 'app.degraded', message });
  }
  return [...byApp.values()];
}

function* failuresIn(kind: typeof eventRecords, { catalog, clock }: IncidentSources): Generator<StackIncident> {
  for (const key of catalog.keys(kind.prefix()).toReversed()) {
    const event = kind.owns(key) ? catalog.get(key)?.value : undefined;
    if (event === undefined) continue;
    if (elapsedMs(clock, event.at) > EVENT_WINDOW_MS) return;
    const operation =
      event.kind === 'operation.failed' ? catalog.get(operationRecords.key(event.operation as OperationId)) : undefined;
    const failure = failureOf(event, operation?.value);
    if (failure !== undefined) {
      const { stack, app, host } = event;
      yield { ...failure, stack, ...(app && { app }), ...(host && { hostId: host }) };
    }
  }
}
