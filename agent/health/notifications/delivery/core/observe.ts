import type { DeliveryState, TrackedAlert } from '../../../../../protocol/schemas/health/delivery.ts';
import { isHostDown } from '../../../problems/core/causes.ts';
import type { Incident } from '../../core/incidents.ts';
import { clip, sizeBytesOf } from './queue.ts';
import { isFailure, isVisible, partsOfApp, type Situation } from './situation.ts';
import { hasWorsenedAmong } from './worse-kinds.ts';

/** A condition must last this long to be reported. */
const GRACE_MS = 30_000;
/** Hosts raise these only after that time. */
const CONFIRMED_KINDS = ['disk.full', 'route.errors'];
/** These are known before their usual cause, a full disk, has been confirmed. They wait longer, so that its message covers them. */
const EARLY_KINDS = ['image.store-full'];
/** A condition must be absent this long to end, so that a crash loop is one alert. */
const RECOVERY_MS = 120_000;
/** The same for a condition that flaps: it has ended twice, each time less than `PAST_MS` before it began again. */
const FLAPPING_RECOVERY_MS = 1_800_000;
const PAST_MS = 3_600_000;
const PAST_LISTED = 400;
const SUMMARY_LENGTH = 160;
const APPS_LISTED = 100;

type Past = DeliveryState['past'];

export const isFlapping = (past: Past, { incident }: TrackedAlert): boolean =>
  past.some(({ id, count }) => id === incident.id && count >= 2);

/** Checks whether a condition has been absent for long enough. */
export const isOver = (alert: TrackedAlert, past: Past, { ageMs }: Situation): boolean =>
  alert.endedMs !== undefined && ageMs(alert.endedMs) >= (isFlapping(past, alert) ? FLAPPING_RECOVERY_MS : RECOVERY_MS);

/** Adds the alerts that are finished, and forgets those that can no longer be repeated. */
export function remember(
  { past, alerts }: Pick<DeliveryState, 'past' | 'alerts'>,
  finished: readonly TrackedAlert[],
  { incidents, nowMs, ageMs }: Situation,
): Past {
  const live = new Set([...incidents, ...alerts.map(({ incident }) => incident)].map(({ id }) => id));
  const byId = new Map(past.map((each) => [each.id, each]));
  for (const { incident } of finished) {
    const { id } = incident;
    byId.set(id, { id, atMs: nowMs, count: (byId.get(id)?.count ?? 0) + 1 });
  }
  const kept = [...byId.values()].filter(({ id, atMs }) => live.has(id) || ageMs(atMs) < PAST_MS);
  if (kept.length <= PAST_LISTED) return kept;
  return kept.sort((a, b) => Number(live.has(a.id)) - Number(live.has(b.id)) || a.atMs - b.atMs).slice(-PAST_LISTED);
}

function newAlert(
  { id, kind, message, at, stack, app, hostId, team: ownTeam }: Incident,
  situation: Situation,
): TrackedAlert {
  const incident = {
    id,
    kind,
    message: clip(message, at === undefined ? SUMMARY_LENGTH : 2 * SUMMARY_LENGTH),
    ...(at && { at }),
    ...(stack && { stack }),
    ...(app && { app }),
    ...(hostId && { hostId }),
  };
  const team = stack ? situation.teamOf(stack, at) : ownTeam;
  const alert = {
    incident,
    ...(team && { team }),
    state: at || CONFIRMED_KINDS.includes(kind) ? 'due' : 'pending',
    sinceMs: situation.nowMs,
  } as const;
  if (hostId === undefined || !isHostDown(incident)) return alert;
  const { name = hostId, apps } = situation.hostOf(hostId);
  const visible = apps.filter((each) => isVisible(situation, partsOfApp(each).stack));
  return { ...alert, host: { name, apps: visible.slice(0, APPS_LISTED) } };
}

/** A condition can begin before its host is known to be down, or return with another host as its cause. */
const withCause = (alert: TrackedAlert, hostId: string | undefined): TrackedAlert =>
  hostId === undefined || alert.state === 'sent' ? alert : { ...alert, incident: { ...alert.incident, hostId } };

function outlastsGrace(alert: TrackedAlert, isPresent: boolean, { nowMs, lastLookMs, ageMs }: Situation): boolean {
  const graceMs = EARLY_KINDS.includes(alert.incident.kind) ? 3 * GRACE_MS : GRACE_MS;
  if (isPresent) return ageMs(alert.sinceMs) >= graceMs;
  // A condition that has ended while no sender was looking counts as having lasted, so that a power cut cannot hide it.
  return alert.endedMs === undefined && ageMs(alert.sinceMs) - (nowMs - lastLookMs) >= graceMs;
}

function updated(alert: TrackedAlert, isPresent: boolean, situation: Situation): TrackedAlert {
  if (isFailure(alert)) return alert;
  const { endedMs, ...firing } = alert;
  const state = alert.state === 'pending' && outlastsGrace(alert, isPresent, situation) ? 'due' : alert.state;
  return { ...firing, state, ...(!isPresent && { endedMs: endedMs ?? situation.nowMs }) };
}

/**
 * Brings the alerts of a channel up to date with the incidents, and counts those for which there is no room.
 * Every channel tracks every host that is down. The side of a partition with the majority then always writes a newer record.
 */
export function observe({ alerts: before, past }: DeliveryState, situation: Situation, maxBytes: number) {
  const { team } = situation;
  const incidents = situation.incidents.filter(
    ({ isIncluded, isIncludedInMesh }) => !isIncluded && !(isIncludedInMesh && team === undefined),
  );
  const live = new Map(incidents.map((incident) => [incident.id, incident]));
  const lasting = new Set(situation.incidents.map(({ id }) => id));
  // A host that had shut down and is now lost is not back.
  const downHosts = new Set(incidents.filter(isHostDown).map(({ hostId }) => hostId));
  const hasWorsened = hasWorsenedAmong(situation.incidents);
  const isPresent = ({ incident, host, state }: TrackedAlert) =>
    (state === 'sent' ? lasting : live).has(incident.id) ||
    (state === 'sent' && hasWorsened(incident)) ||
    (host !== undefined && state === 'sent' && downHosts.has(incident.hostId));
  // An unsent message must not say that a host may be serving, once it is known to be lost.
  const isOutdated = (alert: TrackedAlert) =>
    alert.host !== undefined && !isPresent(alert) && downHosts.has(alert.incident.hostId);
  const alerts = before
    .filter((alert) => !isOutdated(alert))
    .map((alert) => withCause(alert, live.get(alert.incident.id)?.hostId))
    .map((alert) => updated(alert, isPresent(alert), situation));
  const known = new Set(alerts.map(({ incident }) => incident.id));
  const done = new Set(past.map(({ id }) => id));
  const usedBytes = new Map<string | undefined, number>();
  let totalBytes = 0;
  const use = (alert: TrackedAlert) => {
    const sizeBytes = sizeBytesOf(alert);
    usedBytes.set(alert.team, (usedBytes.get(alert.team) ?? 0) + sizeBytes);
    totalBytes += sizeBytes;
  };
  alerts.forEach(use);
  let untracked = 0;
  for (const incident of incidents) {
    if (known.has(incident.id) || (incident.at !== undefined && done.has(incident.id))) continue;
    const alert = newAlert(incident, situation);
    if (team !== undefined && alert.team !== team && alert.host === undefined) continue;
    // On a channel of the mesh, a team may use half of what the others leave.
    const reservedBytes = alert.team === team ? 0 : (usedBytes.get(alert.team) ?? 0);
    if (!isFailure(alert) && totalBytes + reservedBytes >= maxBytes) {
      untracked += 1;
      continue;
    }
    if (!isFailure(alert)) use(alert);
    known.add(incident.id);
    alerts.push(alert);
  }
  return { alerts, untracked };
}
