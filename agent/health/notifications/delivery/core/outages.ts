import type { TrackedAlert } from '../../../../../protocol/schemas/health/delivery.ts';
import { covers } from '../../../problems/silences/core/silences.ts';
import { hasEnded, isFailure, isVisible, partsOfApp, type Situation, type VolumeFacts } from './situation.ts';

/** A host is found dead some seconds after its loss, and Shoal may act before the sender has noticed. */
export const DETECTION_MS = 30_000;
/** After the message about a host, an alert of its apps counts as its effect only if it begins and ends within these times of the loss. */
const EFFECT_BEGINS_MS = 180_000;
const EFFECT_ENDS_MS = 480_000;

const appEffects =
  /^(app\.(down|degraded|unknown|crash-loop)|route\.(errors|failing)|role\.vacant|database\.writes-wait)$/;
/** These name the host whose loss causes them, and last until it returns. */
const hostEffects = /^(host\.(network|proxy)|database\.replica-missing|dns\.name-servers)$/;
const volumeEffects = /^(standby\.|backup\.overdue$)/;

/** A host that is or was down, with what the channel may know of its loss. */
export interface Loss {
  readonly alert: TrackedAlert;
  readonly hostId: string;
  readonly name: string;
  readonly apps: readonly string[];
  readonly volumes: readonly VolumeFacts[];
  /** True if it is silenced, or concerns nothing of the channel's team. */
  readonly isMuted: boolean;
}

export function lossOf(alert: TrackedAlert, situation: Situation): Loss | undefined {
  const { incident, host, sinceMs } = alert;
  const { hostId, kind } = incident;
  if (host === undefined || hostId === undefined) return undefined;
  const { team, silences } = situation;
  const facts = situation.hostOf(hostId);
  const volumes = facts.volumes.filter(
    ({ stack, role, failedOverAt = '' }) =>
      isVisible(situation, stack) && (role !== 'replaced' || Date.parse(failedOverAt) >= sinceMs - DETECTION_MS),
  );
  const apps = [
    ...new Set([...host.apps, ...facts.apps, ...volumes.flatMap(({ role, apps }) => (role === 'standby' ? [] : apps))]),
  ].filter((app) => isVisible(situation, partsOfApp(app).stack));
  // A team's channel is told about a host for the sake of its apps and volumes, so their silences count.
  const ofVolumes = volumes.flatMap(({ stack, apps }) => (apps.length === 0 ? [{ stack }] : apps.map(partsOfApp)));
  const subjects = team === undefined ? [{}] : [...apps.map(partsOfApp), ...ofVolumes];
  const isMuted = subjects.every((subject) =>
    silences.some((each) => covers(each, { ...subject, kind, hostId }, team)),
  );
  return { alert, hostId, name: host.name, apps, volumes, isMuted };
}

/**
 * Checks whether an alert is an effect of a loss. Before the message about the loss, a wrong guess only lists the alert there.
 * Afterwards it would withhold the alert, so the rules are stricter.
 */
export function explains(loss: Loss, alert: TrackedAlert, { ageMs }: Situation): boolean {
  const { kind, id, stack = '', app, hostId } = alert.incident;
  const isReported = loss.alert.state === 'sent';
  const hadApp = loss.apps.includes(`${stack}/${app}`);
  const data = loss.volumes.filter(({ role }) => role !== 'standby');
  if (kind === 'volume.fenced') return true;
  if (kind === 'job.failed') return !isReported && hadApp;
  // A failover that happens later loses data, which must not wait for the host to return.
  if (isFailure(alert)) return !isReported && /^volume\.fail/.test(kind) && data.some(isIn(stack));
  if (hostEffects.test(kind)) return hostId === loss.hostId;
  const isEarly =
    Math.abs(alert.sinceMs - loss.alert.sinceMs) < EFFECT_BEGINS_MS &&
    (!isReported || ageMs(loss.alert.sinceMs) < EFFECT_ENDS_MS);
  if (volumeEffects.test(kind))
    return (
      hostId === loss.hostId || (isEarly && loss.volumes.some((each) => id.endsWith(`/${each.stack}/${each.name}`)))
    );
  if (!isEarly || !appEffects.test(kind)) return false;
  // An app that goes down only after Shoal's reaction has settled has another problem.
  if (isReported && (kind === 'app.down' || kind === 'database.writes-wait')) return false;
  return hadApp || data.some(({ clientStacks }) => clientStacks.includes(stack));
}

const isIn = (stack: string) => (volume: VolumeFacts) => volume.stack === stack;

/** Checks whether Shoal is still failing over volumes or starting replicas. */
export function isReacting(losses: readonly Loss[], effects: readonly TrackedAlert[], situation: Situation): boolean {
  const isBlocked = (stack: string) =>
    effects.some(({ incident }) => incident.kind === 'volume.failover-blocked' && incident.stack === stack);
  return losses.some(({ alert, apps, volumes }) => {
    const mayFailOver = alert.incident.kind === 'host.lost' && !hasEnded(alert);
    if (mayFailOver && volumes.some(({ role, stack }) => role === 'failing-over' && !isBlocked(stack))) return true;
    return apps.some((app) => {
      const facts = situation.appOf(app);
      if (facts === undefined || facts.ready.length >= facts.desired) return false;
      return facts.isStarting || volumes.some(({ role, apps }) => role === 'replaced' && apps.includes(app));
    });
  });
}
