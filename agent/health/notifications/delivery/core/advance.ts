import type {
  DeliveryState,
  QueuedNotification,
  TrackedAlert,
} from '../../../../../protocol/schemas/health/delivery.ts';
import { notificationLimits } from '../../../../../protocol/schemas/health/notification.ts';
import { covers } from '../../../problems/silences/core/silences.ts';
import { messageIdOf, outageMessage, plainMessage, recoveryMessage } from './messages.ts';
import { isFlapping, isOver, observe, remember } from './observe.ts';
import { explains, isReacting, type Loss, lossOf } from './outages.ts';
import { enqueue } from './queue.ts';
import { hasEnded, isFailure, type Situation } from './situation.ts';

/** The size of a channel's state. It must fit in one record, and a team's counts toward its share of the catalog. */
const STATE_BYTES_MAX = { mesh: 240 * 1024, team: 128 * 1024 };
/** Further failures do not wait for the message about their host. */
const HELD_FAILURES_MAX = 40;
/** The event of a failover reaches the sender within this time. */
const SETTLED_MS = 10_000;
/** The longest wait for Shoal's reaction to a lost host. It covers an automatic failover with the default delay. */
const REACTION_MS = 150_000;

/** One look at a channel. It changes its own copies of the alerts. */
interface Step {
  readonly situation: Situation;
  readonly past: DeliveryState['past'];
  readonly alerts: Set<TrackedAlert>;
  readonly finished: TrackedAlert[];
  readonly messages: QueuedNotification[];
}

function finish({ alerts, finished }: Step, alert: TrackedAlert): void {
  alerts.delete(alert);
  if (isFailure(alert) || alert.state === 'sent') finished.push(alert);
}

function markSent(step: Step, alert: TrackedAlert, outage?: string): void {
  alert.state = 'sent';
  if (outage === undefined) delete alert.outage;
  else alert.outage = outage;
  if (isFailure(alert)) finish(step, alert);
}

/** Returns the next state of a channel, with the messages that have become due in its queue. */
export function advance(state: DeliveryState, situation: Situation): DeliveryState {
  const maxBytes = STATE_BYTES_MAX[situation.team === undefined ? 'mesh' : 'team'];
  const { alerts, untracked } = observe(state, situation, maxBytes / 2);
  const copies = new Set(alerts.map((alert) => ({ ...alert })));
  const step: Step = { situation, past: state.past, alerts: copies, finished: [], messages: [] };
  const losses = [...copies].flatMap((alert) => lossOf(alert, situation) ?? []);
  const isCause = ({ alert, isMuted }: Loss) =>
    alert.state === 'sent' || (!isMuted && !(alert.state === 'pending' && hasEnded(alert)));
  const causes = endOutages(step, losses).filter(isCause);
  endAlerts(step);
  for (const loss of losses) if (loss.isMuted && loss.alert.state !== 'sent') withhold(step, loss.alert);
  const unreported = causes.filter(({ alert }) => alert.state !== 'sent');
  const { effects, others } = sortOut(step, losses, causes);
  const settledMs = reportOutage(step, unreported, effects, state.settledMs);
  const overflow = `Alerts that are not sent yet, because too many are firing: ${untracked}. See: shoal notify alerts`;
  reportPlain(step, 'firing', others, untracked > 0 ? [overflow] : []);
  for (const alert of others) markSent(step, alert);
  const { settledMs: _settledMs, ...rest } = state;
  const past = remember({ past: state.past, alerts: [...copies] }, step.finished, situation);
  const next = { ...rest, alerts: [...copies], past, ...(settledMs !== undefined && { settledMs }) };
  return enqueue(next, step.messages, maxBytes);
}

/** Keeps a silenced alert only for as long as it fires. */
function withhold(step: Step, alert: TrackedAlert): void {
  if (alert.state === 'pending') return;
  if (isFailure(alert) || hasEnded(alert)) finish(step, alert);
  else alert.state = 'silenced';
}

/** Reports the end of the outages whose hosts are all back or removed, and returns the remaining losses. */
function endOutages(step: Step, losses: readonly Loss[]): Loss[] {
  const { alerts, past, situation, messages } = step;
  const open = new Set(losses.flatMap(({ alert }) => (isOver(alert, past, situation) ? [] : (alert.outage ?? []))));
  const hasClosed = ({ outage }: TrackedAlert) => outage !== undefined && !open.has(outage);
  const closed = losses.filter(({ alert }) => hasClosed(alert));
  const effects = [...alerts].filter((alert) => alert.host === undefined && hasClosed(alert));
  const ended = effects.filter((alert) => isFailure(alert) || hasEnded(alert));
  if (closed.length > 0) messages.push(recoveryMessage(closed, ended, situation));
  for (const alert of [...closed.map((loss) => loss.alert), ...ended]) finish(step, alert);
  // What outlasts its cause is an alert of its own.
  for (const alert of effects) delete alert.outage;
  return losses.filter((loss) => !closed.includes(loss));
}

/** Removes the alerts that are over, and reports the end of those that had a message of their own. */
function endAlerts(step: Step): void {
  const { alerts, past, situation } = step;
  const resolved: TrackedAlert[] = [];
  for (const alert of alerts) {
    const { state, outage, host } = alert;
    if (state === 'silenced' && hasEnded(alert)) finish(step, alert);
    else if (state === 'sent' && isFailure(alert)) finish(step, alert);
    else if (state !== 'due' && isOver(alert, past, situation) && (host === undefined || state === 'pending')) {
      if (state === 'sent' && outage === undefined) resolved.push(alert);
      finish(step, alert);
    }
  }
  reportPlain(step, 'resolved', resolved, []);
}

/** Returns the unsent alerts that belong in the next message about hosts, and those that are due by themselves. */
function sortOut(step: Step, losses: readonly Loss[], causes: readonly Loss[]) {
  const { situation } = step;
  const effects: TrackedAlert[] = [];
  const others: TrackedAlert[] = [];
  let heldFailures = 0;
  for (const alert of step.alerts) {
    if (alert.host !== undefined || alert.state === 'sent') continue;
    const { incident, team } = alert;
    const related = losses.filter((loss) => explains(loss, alert, situation));
    // The silence of a host covers the conditions that its loss causes, but not a loss of data.
    const subjects = [incident, ...(isFailure(alert) ? [] : related.map(({ hostId }) => ({ ...incident, hostId })))];
    const own = related.filter((loss) => causes.includes(loss));
    const isForOutage = own.some((loss) => loss.alert.state !== 'sent');
    // A team cannot leave anything out of what the mesh admins are told about a host.
    const silences = situation.silences.filter((each) => !isForOutage || !each.team || each.team === situation.team);
    if (silences.some((silence) => subjects.some((subject) => covers(silence, subject, team)))) {
      withhold(step, alert);
      continue;
    }
    // The message that ends its outage lists it.
    if (alert.outage !== undefined && hasEnded(alert)) continue;
    const outage = own.find((loss) => loss.alert.outage !== undefined)?.alert.outage;
    const mayWait = own.length > 0 && (!isFailure(alert) || ++heldFailures <= HELD_FAILURES_MAX);
    if (mayWait && isForOutage) {
      if (alert.state !== 'pending' || !hasEnded(alert)) effects.push(alert);
    } else if (alert.state === 'pending') continue;
    else if (mayWait && outage !== undefined && alert.state === 'due') alert.outage = outage;
    else others.push(alert);
  }
  return { effects, others };
}

/** Reports the hosts once Shoal's reaction has settled. Until then, returns since when it has looked settled. */
function reportOutage(
  step: Step,
  unreported: readonly Loss[],
  effects: readonly TrackedAlert[],
  settledMs = step.situation.nowMs,
): number | undefined {
  const { situation } = step;
  const losses = unreported.filter(({ alert }) => step.alerts.has(alert));
  const due = losses.filter(({ alert }) => alert.state !== 'pending');
  if (due.length === 0) return undefined;
  if (due.every(({ alert }) => situation.ageMs(alert.sinceMs) < REACTION_MS)) {
    if (due.length < losses.length || isReacting(due, effects, situation)) return undefined;
    if (situation.ageMs(settledMs) < SETTLED_MS) return settledMs;
  }
  const hosts = due.map(({ alert }) => alert);
  const own = effects.filter((alert) => due.some((loss) => explains(loss, alert, situation)));
  const id = messageIdOf('firing', hosts);
  step.messages.push(outageMessage(id, due, own, situation));
  for (const alert of [...hosts, ...own]) markSent(step, alert, id);
  return undefined;
}

/** Alerts of one stack or host that are due together share a message. */
function reportPlain(step: Step, state: 'firing' | 'resolved', alerts: TrackedAlert[], notes: readonly string[]): void {
  const subjectOf = ({ team, incident }: TrackedAlert) => `${team}/${incident.stack ?? incident.hostId}`;
  for (const batch of Map.groupBy(alerts, subjectOf).values())
    for (let start = 0; start < batch.length; start += notificationLimits.perRequest) {
      const [first, ...rest] = batch.slice(start, start + notificationLimits.perRequest);
      if (first === undefined) continue;
      const isRepeat = state === 'firing' && isFlapping(step.past, first);
      const flapping = isRepeat ? ['This keeps coming back. Its end is reported after 30 minutes without it.'] : [];
      step.messages.push(plainMessage(state, [first, ...rest], [...flapping, ...notes], step.situation));
    }
}
