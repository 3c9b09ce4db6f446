import type { QueuedNotification, TrackedAlert } from '../../../../../protocol/schemas/health/delivery.ts';
import { notificationLimits } from '../../../../../protocol/schemas/health/notification.ts';
import { formatDuration } from '../../../../../protocol/units.ts';
import { hashHex } from '../../../../foundation/lib/core/hash.ts';
import { DETECTION_MS, type Loss } from './outages.ts';
import { clip } from './queue.ts';
import { hasEnded, isFailure, type Situation } from './situation.ts';

const TITLE_LENGTH = 160;
export const MESSAGE_LENGTH = 1_200;
const NOTE_LENGTH = 400;
const NAMES_SHOWN = 5;

type State = QueuedNotification['notification']['state'];

const timeOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
const count = (n: number, noun: string): string => `${n} ${noun}${n === 1 ? '' : 's'}`;

function listOf(names: readonly string[]): string {
  const unique = [...new Set(names)].sort();
  const more = unique.length - NAMES_SHOWN;
  return unique.slice(0, NAMES_SHOWN).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** Returns the id of the message about these alerts. A successor that builds the message again gets the same one. */
export const messageIdOf = (state: State, alerts: readonly TrackedAlert[]): string =>
  hashHex([state, ...alerts.map(({ incident, sinceMs }) => `${incident.id} ${incident.at ?? sinceMs}`)].join());

function compose(
  head: { readonly id: string; readonly state: State; readonly title: string },
  alerts: readonly TrackedAlert[],
  notes: readonly string[],
  { incidents: live }: Situation,
): QueuedNotification {
  const max = notificationLimits.perRequest;
  // A tracked alert has only the start of its message.
  const incidents = alerts.slice(0, max).map(({ incident }) => ({
    ...incident,
    message: clip(live.find(({ id }) => id === incident.id)?.message ?? incident.message, MESSAGE_LENGTH),
  }));
  const rest = [
    ...(notes.length > max ? [`${count(notes.length - max, 'more note')} did not fit. See: shoal status`] : []),
    ...(alerts.length > max
      ? [`${count(alerts.length - max, 'more alert')} did not fit. See: shoal notify alerts`]
      : []),
  ];
  const shown = [...notes.slice(0, max), ...rest].map((note) => clip(note, NOTE_LENGTH));
  const title = clip(head.title.replace(/\s+/g, ' '), TITLE_LENGTH);
  const team = alerts[0]?.team;
  return { ...(team && { team }), notification: { ...head, title, incidents, notes: shown } };
}

/** Builds the message about alerts of one team that have no known cause. */
export function plainMessage(
  state: State,
  alerts: readonly [TrackedAlert, ...TrackedAlert[]],
  notes: readonly string[],
  situation: Situation,
): QueuedNotification {
  const [{ incident, sinceMs, endedMs = sinceMs }, ...others] = alerts;
  const summary = incident.message.split(/\n|\. /)[0] + (others.length > 0 ? ` (and ${others.length} more)` : '');
  const title = state === 'firing' ? summary : `Resolved: ${summary}`;
  const began = `It began at ${incident.at ?? timeOf(sinceMs)}`;
  const when = hasEnded(alerts[0]) ? `${began}, and ended after ${formatDuration(endedMs - sinceMs)}.` : `${began}.`;
  const head = { id: messageIdOf(state, alerts), state, title };
  return compose(head, alerts, incident.at === undefined ? [when, ...notes] : notes, situation);
}

/** What is down on a host whose containers may still be serving. */
const partialLosses: Readonly<Record<string, string>> = {
  'host.agent-down': 'The agent',
  'host.docker-down': 'Docker',
};

/** Says what became of each app. Those that still lack replicas come first. */
function describeApps(losses: readonly Loss[], { appOf }: Situation) {
  const sinceMs = Math.min(...losses.map(({ alert }) => alert.sinceMs)) - DETECTION_MS;
  const waiting: string[] = [];
  const unknown: string[] = [];
  const running: string[] = [];
  for (const app of new Set(losses.flatMap(({ apps }) => apps))) {
    const facts = appOf(app);
    if (facts === undefined || facts.desired === 0) continue;
    const { ready, desired, isStarting } = facts;
    const added = ready.filter(
      ({ hostId, createdAt }) => Date.parse(createdAt) >= sinceMs && losses.every((loss) => loss.hostId !== hostId),
    );
    const hostsOf = (replicas: typeof ready) => listOf(replicas.map(({ hostName }) => hostName));
    const status = `${ready.length} of ${count(desired, 'replica')} ready`;
    if (facts.isUnknown) unknown.push(`The state of app ${app} is unknown. It may still be serving.`);
    else if (ready.length < desired)
      waiting.push(`App ${app} ${isStarting ? 'is still starting' : 'still waits'}: ${status}.`);
    if (added.length > 0)
      running.push(`Shoal replaced ${count(added.length, 'replica')} of ${app}, on ${hostsOf(added)}.`);
    else if (ready.length >= desired) running.push(`App ${app} runs on ${hostsOf(ready)}: ${status}.`);
  }
  return { waiting, unknown, running };
}

/** Says what became of each volume. The incident of a failover has the age of the standby that took over. */
function describeVolumes({ name: host, alert, volumes }: Loss): string[] {
  return volumes.flatMap(({ stack, name, role, standby, failoverDetail }) => {
    const volume = `${stack}/${name}`;
    if (role === 'replaced' || role === 'replica' || hasEnded(alert)) return [];
    if (role === 'standby') return `The standby of volume ${volume} is on ${host}.`;
    if (alert.incident.kind in partialLosses)
      return `Volume ${volume} may still take writes on ${host}. Leave it there.`;
    if (standby === undefined) return `Volume ${volume} has no standby. Its data is unavailable until ${host} returns.`;
    if (role === 'failing-over' && failoverDetail !== undefined) return failoverDetail;
    return (
      `Volume ${volume} has not failed over. Its standby on ${standby.hostName} lacks the writes after ${standby.takenAt}. ` +
      `To use it and lose those writes, run: shoal volume failover ${volume}`
    );
  });
}

/** Says what has happened to each host. Only one that no longer responds is called lost. */
function summarizeLosses(losses: readonly Loss[]): string {
  const parts = [...Map.groupBy(losses, ({ alert }) => alert.incident.kind)].map(([kind, same]) => {
    const names = listOf(same.map(({ name }) => name));
    const isOne = same.length === 1;
    if (kind in partialLosses) return `${partialLosses[kind]} on ${names} is down`;
    const what = kind === 'host.shut-down' ? 'shut down' : `${isOne ? 'was' : 'were'} lost`;
    return `${isOne ? 'Host' : 'Hosts'} ${names} ${what}`;
  });
  return parts.join('. ');
}

/** Builds the one message about hosts that went down together. */
export function outageMessage(
  id: string,
  losses: readonly Loss[],
  effects: readonly TrackedAlert[],
  situation: Situation,
): QueuedNotification {
  const { minoritySender } = situation;
  const hosts = losses.map(({ alert }) => alert);
  const isShutDown = hosts.every(({ incident }) => incident.kind === 'host.shut-down');
  const { waiting, unknown, running } = describeApps(losses, situation);
  const hasFailedOver = losses.some(({ volumes }) => volumes.some(({ role }) => role === 'replaced'));
  const results = [
    ...(hasFailedOver ? ['volumes failed over'] : []),
    ...(waiting.length > 0 ? [`${count(waiting.length, 'app')} not recovered`] : []),
    ...(waiting.length + unknown.length === 0 && running.length > 0 ? ['all apps are running'] : []),
  ];
  const title = `${summarizeLosses(losses)}${results.length > 0 ? `: ${results.join(', ')}` : ''}`;
  const notes = [
    `Shoal noticed it at ${timeOf(Math.min(...hosts.map(({ sinceMs }) => sinceMs)))}.`,
    ...(minoritySender === undefined || isShutDown
      ? []
      : [`${minoritySender} sent this without a majority. It may itself be cut off, while the other hosts still run.`]),
    ...waiting,
    ...unknown,
    ...losses.flatMap(describeVolumes),
    ...running,
    // A member without a majority would not know of a failover.
    ...(hasFailedOver || minoritySender !== undefined
      ? []
      : ['No volume has failed over, so no writes were discarded.']),
  ];
  // Data loss must not be among the alerts that do not fit.
  const failures = effects.filter(isFailure);
  const conditions = effects.filter((each) => !isFailure(each));
  const alerts = [...hosts.slice(0, NAMES_SHOWN), ...failures, ...hosts.slice(NAMES_SHOWN), ...conditions];
  // A channel cuts a long message from the end, where the incidents are.
  const failovers = failures.flatMap(({ incident }) =>
    incident.kind === 'volume.failed-over' ? incident.message : [],
  );
  const first = notes.length > NAMES_SHOWN ? failovers : [];
  return compose({ id, state: 'firing', title }, alerts, [...first, ...notes], situation);
}

/** Builds the message that ends an outage. */
export function recoveryMessage(
  losses: readonly Loss[],
  effects: readonly TrackedAlert[],
  situation: Situation,
): QueuedNotification {
  const hosts = losses.map(({ alert }) => alert);
  const outcomes = losses.map(({ hostId, name, alert: { sinceMs, endedMs = sinceMs } }) => {
    const what = outcomeOf(situation.hostOf(hostId));
    return {
      name,
      what,
      note: `${name} is ${what} since ${timeOf(endedMs)}, after ${formatDuration(endedMs - sinceMs)}.`,
    };
  });
  const parts = [...Map.groupBy(outcomes, ({ what }) => what)].map(([what, same]) => {
    const names = [...new Set(same.map(({ name }) => name))];
    return `${names.length === 1 ? 'host' : 'hosts'} ${listOf(names)} ${names.length === 1 ? 'is' : 'are'} ${what}`;
  });
  const notes = [...outcomes.map(({ note }) => note), ...describeApps(losses, situation).waiting];
  const head = {
    id: messageIdOf('resolved', hosts),
    state: 'resolved',
    title: `Resolved: ${parts.join(', ')}`,
  } as const;
  return compose(head, [...hosts, ...effects], notes, situation);
}

/** Says why a host no longer counts as lost. */
function outcomeOf({ name, isUp }: ReturnType<Situation['hostOf']>): string {
  if (name === undefined) return 'removed from the mesh';
  return isUp ? 'back' : 'under maintenance';
}
