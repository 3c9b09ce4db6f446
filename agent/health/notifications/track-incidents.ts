import { notificationLimits } from '../../../protocol/schemas/health/notification.ts';
import { drillRecords, drillScheduleRecords } from '../../data/backups/drills/records.ts';
import { backupScheduleRecord, targetStateRecords } from '../../data/backups/offsite/records.ts';
import { poolStateRecords } from '../../fleet/machine-pools/records.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { eventKinds } from '../../foundation/events/records.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { fairShare } from '../../foundation/lib/core/fair-share.ts';
import { certificatesModule } from '../../traffic/certificates/index.ts';
import { dnsCheckRecords, dnsZoneRecords } from '../../traffic/dns/records.ts';
import { floatingFailureRecords } from '../../traffic/ingress/floating/records.ts';
import { routeRecords } from '../../traffic/ingress/records.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { runningMaintenance } from './alerts/find-raised.ts';
import { type Incident, warnAtMs } from './core/incidents.ts';
import {
  type FoundIncident,
  findIncidents,
  type IncidentSources,
  LASTING_SUBJECTS,
  markRepeats,
  type StackIncident,
} from './find-incidents.ts';
import { channelRecords, STEWARD_KEY } from './records.ts';

const CHECK_MS = 10_000;
const CHECK_SNAPSHOTS_MS = 60_000;
/** In the order in which they are reported, after hosts and apps. */
const OTHER_SUBJECTS = [...LASTING_SUBJECTS, 'failures'];
/** An incident that has lasted this long goes on during maintenance, which may be an attempt to repair it. */
const ESTABLISHED_MS = 30_000;

export type TrackerDeps = IncidentSources & Pick<HostsServices, 'controllers' | 'hostChanges'>;

/** Keeps the incidents up to date on the steward while a channel exists, and returns a function that lists them. */
export function trackIncidents(deps: TrackerDeps): () => Incident[] {
  const { catalog, view, hostChanges, platform, clock } = deps;
  const found = new Map<string, (FoundIncident & { readonly sinceMs: number })[]>();
  const isUsed = () => catalog.keys(channelRecords.prefix()).length > 0;
  const ifUsed = (...subjects: string[]) => (isUsed() ? subjects : []);
  const subjectsOf = (apps: Iterable<string>) => [
    'hosts',
    'raised',
    'routes',
    ...[...apps].map((app) => appRecords.prefix() + app),
  ];

  function delayOf(subject: string): number | undefined {
    if (subject === 'snapshots' || subject === 'standbys') return found.has(subject) ? CHECK_MS : CHECK_SNAPSHOTS_MS;
    if (subject === 'maintenance') return runningMaintenance(deps).length > 0 ? CHECK_SNAPSHOTS_MS : undefined;
    // Maintenance may begin, end or overrun.
    if (subject === 'hosts' || subject === 'dns' || appRecords.owns(subject))
      return found.has(subject) ? CHECK_MS : undefined;
    if (subject === 'backups') return catalog.get(backupScheduleRecord.key()) && CHECK_SNAPSHOTS_MS;
    if (subject === 'drills')
      return [drillScheduleRecords, drillRecords].some((kind) => catalog.keys(kind.prefix()).length > 0)
        ? CHECK_SNAPSHOTS_MS
        : undefined;
    if (subject !== 'certificates') return undefined;
    const delaysMs = platform.certificates.list().map((each) => warnAtMs(each) - clock.nowMs());
    return Math.min(...delaysMs.filter((ms) => ms > 0));
  }

  deps.controllers.define({
    name: 'incidents',
    watches: [
      watchRecords(catalog, [channelRecords]),
      watchRecords(catalog, [appRecords], (key) => ifUsed(key, 'raised', 'routes')),
      watchRecords(catalog, [routeRecords, ...certificatesModule.records], () => ifUsed('routes', 'certificates')),
      watchRecords(catalog, [operationRecords, ...eventKinds], () => ifUsed('failures', 'maintenance')),
      watchRecords(catalog, [backupScheduleRecord, targetStateRecords], () => ifUsed('backups')),
      watchRecords(catalog, [drillScheduleRecords, drillRecords], () => ifUsed('drills')),
      watchRecords(catalog, [dnsZoneRecords, dnsCheckRecords], () => ifUsed('dns')),
      watchRecords(catalog, [floatingFailureRecords], () => ifUsed('floating')),
      watchRecords(catalog, [poolStateRecords], () => ifUsed('pools')),
      watch(hostChanges.record, (_record, apps) => ifUsed(...subjectsOf(apps))),
      watch(hostChanges.status, (hostId) => ifUsed('dns', ...subjectsOf(view.appsOn(hostId)))),
    ],
    keys: () => (isUsed() ? ['hosts', ...catalog.keys(appRecords.prefix()), ...OTHER_SUBJECTS] : []),
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    debounceMs: CHECK_MS / 2,
    reconcile(subject) {
      const before = new Map(
        found.get(subject)?.flatMap(({ id, sinceMs, isPlanned }) => (isPlanned ? [] : [[id, sinceMs]])),
      );
      found.delete(subject);
      if (!isUsed()) return;
      const incidents = findIncidents(deps, subject).map((incident) => {
        const sinceMs = before.get(incident.id) ?? clock.monotonicMs();
        const goesOn = clock.monotonicMs() - sinceMs >= ESTABLISHED_MS;
        return { ...incident, sinceMs, isPlanned: incident.isPlanned === true && !goesOn };
      });
      if (incidents.length > 0) found.set(subject, incidents);
      return { requeueAfterMs: delayOf(subject) };
    },
    forget: (subject) => found.delete(subject),
  });

  return () => {
    const apps = [...found.keys()].filter(appRecords.owns).sort();
    const all = ['hosts', ...apps, ...OTHER_SUBJECTS].flatMap((subject) => found.get(subject) ?? []);
    const shown = markRepeats(catalog, all).flatMap(
      ({ isPlanned, sinceMs: _since, codedMessage: _coded, ...incident }) => (isPlanned ? [] : incident),
    );
    // Teams take turns, so that none can hide the others' incidents.
    const teamOf = ({ stack }: StackIncident) => stack && ownerOf(catalogViewOf(catalog), 'stack', stack);
    return fairShare(shown, teamOf, notificationLimits.incidents);
  };
}
