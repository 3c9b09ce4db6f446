import { maxThresholds } from '../../../../../protocol/health/alert-settings.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../../protocol/schemas/foundation/host.ts';
import { alertLimits } from '../../../../../protocol/schemas/health/alert.ts';
import type { App } from '../../../../../protocol/schemas/workloads/app.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import { type Level, levelOf, type Reading } from './latch.ts';
import { thresholdOf } from './thresholds.ts';

const CRASH_WINDOW_MS = 10 * 60_000;
/** Memory use must fall this many percentage points below the threshold to end an alert. */
const MEMORY_MARGIN_PERCENT = 5;

/** The recent crashes of one replica on this host, across the containers that replace each other. */
export interface Crashes {
  readonly container: ContainerState;
  /** On the monotonic clock, oldest first. */
  readonly timesMs: readonly number[];
  readonly reason: Message;
}

const isRestartingUnhealthy = ({ phase, reason }: ContainerState): boolean =>
  phase !== 'running' && reason?.code === 'container-unhealthy';
const sidecarRestarts = ({ extras = [] }: ContainerState): number =>
  extras.reduce((sum, { restarts = 0 }) => sum + restarts, 0);

/** Returns why a container crashed between two of its states, if it did. A stop or restart by a user is no crash. */
export function crashBetween(before: ContainerState, after: ContainerState): Message | undefined {
  if (after.lastCrash !== undefined && after.lastCrash.at !== before.lastCrash?.at) return fromDetail(after.lastCrash);
  if (isRestartingUnhealthy(after) && !isRestartingUnhealthy(before)) return msg('alerts.unhealthy');
  return sidecarRestarts(after) > sidecarRestarts(before) ? msg('alerts.sidecar-exited') : undefined;
}

export function addCrash(
  before: Crashes | undefined,
  container: ContainerState,
  reason: Message,
  nowMs: number,
): Crashes {
  const kept = (before?.timesMs ?? []).filter((atMs) => nowMs - atMs <= CRASH_WINDOW_MS);
  return { container, reason, timesMs: [...kept, nowMs].slice(-maxThresholds.crashes) };
}

export const isForgotten = ({ timesMs }: Crashes, nowMs: number): boolean =>
  nowMs - (timesMs.at(-1) ?? 0) > CRASH_WINDOW_MS;

function readingOf(kind: Reading['alert']['kind'], level: Level, container: ContainerState, message: Message): Reading {
  const { stack, app: name, appUid: uid, version } = container;
  const alert = { kind, subject: '', app: { stack, name, uid, version } };
  return { level, alert: { ...alert, ...toDetail(message, alertLimits.detailLength) } };
}

/** Judges a replica that has just crashed. */
export function crashReading({ container, timesMs, reason }: Crashes, app: App | undefined, host: string): Reading {
  const params = { app: `${container.stack}/${container.app}`, host, count: timesMs.length, reason };
  if (reason.code.startsWith('runtime.exit-oom') && app?.alerts?.memoryPercent !== 'off')
    return readingOf('app.out-of-memory', 'high', container, msg('alerts.out-of-memory', params));
  const level = timesMs.length >= thresholdOf(app, 'crashes') ? 'high' : 'elevated';
  return readingOf('app.crash-loop', level, container, msg('alerts.crash-loop', params));
}

export const memoryLevelOf = (percent: number, threshold: number): Level | undefined =>
  levelOf(percent >= threshold, percent >= threshold - MEMORY_MARGIN_PERCENT);

export function memoryReadings(
  container: ContainerState,
  usedBytes: number,
  app: App | undefined,
  host: string,
): Reading[] {
  const { memoryLimitBytes, stack } = container;
  if (!memoryLimitBytes) return [];
  const percent = Math.floor((100 * usedBytes) / memoryLimitBytes);
  const level = memoryLevelOf(percent, thresholdOf(app, 'memoryPercent'));
  if (level === undefined) return [];
  const params = { app: `${stack}/${container.app}`, host, percent, limit: formatBytes(memoryLimitBytes) };
  return [readingOf('app.memory', level, container, msg('alerts.app-memory', params))];
}
