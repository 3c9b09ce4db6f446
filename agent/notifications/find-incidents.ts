import { endedOf } from '../../protocol/ended-replicas.ts';
import type { OperationId } from '../../protocol/ids.ts';
import { formatMessage } from '../../protocol/messages/message.ts';
import { appRecords } from '../apps/records.ts';
import { drilledStacks, drillProblems } from '../backups/drills/core/history.ts';
import { backupProblems } from '../backups/offsite/core/schedule.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import { operationRecords } from '../catalog/records.ts';
import type { CertificatesApi } from '../certificates/api.ts';
import { eventKinds, type eventRecords } from '../events/records.ts';
import { isReachable, isSettled } from '../hosts/core/placed-container.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { IngressApi } from '../ingress/api.ts';
import type { Clock } from '../lib/clock.ts';
import { elapsedMs } from '../lib/elapsed.ts';
import { overdueVolumes } from '../snapshots/core/schedules.ts';
import type { StandbysApi } from '../standbys/api.ts';
import { expiryOf, failureOf, type Incident } from './core/incidents.ts';

const EVENT_WINDOW_MS = 3_600_000;
const SNAPSHOT_OVERDUE_MS = 300_000;

export interface IncidentSources {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly view: MeshView;
  readonly platform: CertificatesApi & IngressApi & StandbysApi;
}

export type GroupIncident = Incident & { readonly group?: string | undefined };

/** Returns the current incidents of one subject, which is one of the names below or the key of an app. */
export function findIncidents(sources: IncidentSources, subject: string): GroupIncident[] {
  const { catalog, view, platform, clock } = sources;
  const nowMs = clock.nowMs();
  if (subject === 'hosts') return [...downHosts(view), ...unhealthyHosts(view)];
  if (subject === 'routes') return degradedApps(sources);
  if (subject === 'certificates') return platform.certificates.list().flatMap((each) => expiryOf(each, nowMs) ?? []);
  if (subject === 'standbys') return failingStandbys(sources);
  if (subject === 'failures') return eventKinds.flatMap((kind) => [...failuresIn(kind, sources)]);
  if (subject === 'backups')
    return backupProblems(catalogViewOf(catalog), nowMs).map(({ kind, target, message }) => ({
      id: `${kind}/${target}`,
      kind,
      message: formatMessage(message),
    }));
  if (subject === 'drills')
    return drilledStacks(catalogViewOf(catalog)).flatMap((group) =>
      drillProblems(catalogViewOf(catalog), group, nowMs).map(({ kind, message }) => ({
        id: `${kind}/${group}`,
        group,
        kind,
        // The output of a service follows the first line, and may hold secrets.
        message: formatMessage(message).replace(/\n.*/s, ''),
      })),
    );
  if (subject !== 'snapshots') return downApp(sources, subject);
  return overdueVolumes(catalogViewOf(catalog), nowMs - SNAPSHOT_OVERDUE_MS).map(({ group, name }) => ({
    id: `snapshot/${group}/${name}`,
    group,
    kind: 'snapshot.overdue',
    message: `The scheduled snapshot of volume ${group}/${name} has not started. Check it with: shoal volume show ${group}/${name}`,
  }));
}

const failingStandbys = ({ platform }: IncidentSources): GroupIncident[] =>
  platform.standbys.problems().map(({ group, volume, isCurrent, detail: message }) => ({
    id: `${isCurrent ? 'degraded-standby' : 'standby'}/${group}/${volume}`,
    group,
    kind: isCurrent ? 'standby.degraded' : 'standby.stale',
    message,
  }));

function* downHosts(view: MeshView): Generator<Incident> {
  for (const { hostId, name } of view.hosts()) {
    const { hostStatus } = view.effectiveStatusOf(hostId);
    if (hostStatus === 'dead') yield { id: hostId, kind: 'host.lost', message: `Host ${name} is not responding` };
    if (hostStatus === 'left')
      yield { id: `shut-down/${hostId}`, kind: 'host.shut-down', message: `Host ${name} has shut down` };
  }
}

function* unhealthyHosts(view: MeshView): Generator<Incident> {
  for (const { hostId, name, status, record } of view.hosts()) {
    const problem = record?.network?.problem;
    if (status !== 'alive' || problem === undefined) continue;
    const message = `The network of ${name} has a problem. ${problem.detail}`;
    yield { id: `network/${hostId}`, kind: 'host.unhealthy', message };
  }
}

function downApp({ catalog, view }: IncidentSources, key: string): GroupIncident[] {
  const app = appRecords.owns(key) ? catalog.get(key)?.value : undefined;
  if (app === undefined) return [];
  const { group, name } = app;
  const shouldRun = app.deployments.some(
    (each) => each.replicas > endedOf(each).finished.length && (each.reached ?? []).length > 0,
  );
  if (!shouldRun || app.state === 'deleting' || app.mode === 'job' || app.mode === 'cron') return [];
  if (view.containersOf(group, name).some((container) => isReachable(container) && isSettled(container))) return [];
  return [{ id: app.uid, group, kind: 'app.down', message: `App ${group}/${name} has no ready replicas` }];
}

/** An app is one incident, however many of its routes fail. */
function degradedApps({ catalog, platform }: IncidentSources): GroupIncident[] {
  const byApp = new Map<string, GroupIncident>();
  for (const { group, app, problem } of platform.ingress.routes({ isFailing: true })) {
    const uid = catalog.get(appRecords.key(group, app))?.value.uid;
    if (uid === undefined) continue;
    const message = `App ${group}/${app} is degraded. ${problem?.detail}`;
    byApp.set(uid, { id: `degraded/${uid}`, group, kind: 'app.degraded', message });
  }
  return [...byApp.values()];
}

function* failuresIn(kind: typeof eventRecords, { catalog, clock }: IncidentSources): Generator<GroupIncident> {
  for (const key of catalog.keys(kind.prefix()).toReversed()) {
    const event = kind.owns(key) ? catalog.get(key)?.value : undefined;
    if (event === undefined) continue;
    if (elapsedMs(clock, event.at) > EVENT_WINDOW_MS) return;
    const operation =
      event.kind === 'operation.failed' ? catalog.get(operationRecords.key(event.operation as OperationId)) : undefined;
    const failure = failureOf(event, operation?.value);
    if (failure !== undefined) yield { ...failure, group: event.group };
  }
}
