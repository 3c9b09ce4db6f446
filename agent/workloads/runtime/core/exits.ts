import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { BACKOFF_RESET_MS } from './backoff.ts';
import {
  FAILURES_AFTER_READY_MAX,
  FAILURES_MAX,
  type ManagedContainer,
  type Reason,
  type Running,
  runsOnce,
} from './container.ts';
import type { Effect } from './messages.ts';
import { graceMs, seconds, timelineEvent, toBackoff, toCompleted, toDiscarding, toStopped } from './transitions.ts';

/** The exit code for SIGKILL. After an OOM event, it means that the kernel killed the main process rather than a child. */
const KILLED = 137;
/** An exit counts as the effect of a signal until the stop grace period and this much more have passed. */
const SIGNAL_SLACK_MS = 5_000;

/** running -> backoff, completed or stopped, or discarding if the container keeps exiting. */
export function onExit(c: ManagedContainer, running: Running, exitCode: number, ctx: Context): Effect[] {
  const { engineId } = running;
  const ranMs = Math.max(0, ctx.nowMs - running.startedAtMs);
  const isOomKilled = c.isOomSeen && exitCode === KILLED;
  c.lastExit = { code: exitCode, isOomKilled };
  const run = { name: c.identity.name, seconds: seconds(ranMs) };
  const events = [
    isOomKilled
      ? timelineEvent('container.oom', msg('runtime.oom-after', run))
      : timelineEvent('container.exited', msg('runtime.exited-after', { ...run, code: exitCode })),
  ];

  if (c.wanted === 'stopped') return [...events, ...toStopped(c, engineId)];
  const isSignalled = ctx.nowMs - (running.signalledAtMs ?? Number.NEGATIVE_INFINITY) <= graceMs(c) + SIGNAL_SLACK_MS;
  if (runsOnce(c)) {
    // Many programs exit with 0 when Docker stops them, although they have not finished their work.
    if (isSignalled && exitCode === 0)
      c.restartReason = { code: 'container-exited', detail: msg('runtime.job-signalled') };
    return [...events, ...toCompleted(c, engineId)];
  }
  // A server may take longer than its grace period to obey a signal, and must not count as finished then.
  const isByItself = exitCode === 0 ? running.signalledAtMs === undefined : !isSignalled;
  const isLast = isByItself && countExit(c, exitCode, ranMs) === 'end';
  if (!isSignalled && !(isLast && exitCode === 0)) {
    c.lastCrash = { atMs: ctx.nowMs, detail: describeExit(c) };
  }
  if (isLast) return [...events, ...toCompleted(c, engineId)];

  if (ranMs >= BACKOFF_RESET_MS) {
    c.backoffSteps = 0;
    c.failuresAfterReady = 0;
  }
  // A replacement would begin to count again.
  if (c.identity.spec.restartRules?.maxAttempts !== undefined) return [...events, ...toBackoff(c, engineId, ctx)];
  if (!c.hasBeenReady) {
    c.failures += 1;
    c.longestFailedRunMs = Math.max(c.longestFailedRunMs, ranMs);
    if (c.failures >= FAILURES_MAX) {
      return [...events, ...toDiscarding(c, engineId, exitReason(c, c.failures, c.longestFailedRunMs))];
    }
  }
  if (c.hasBeenReady) {
    c.failuresAfterReady += 1;
    c.restartReason = undefined;
    if (c.failuresAfterReady >= FAILURES_AFTER_READY_MAX)
      return [...events, ...toDiscarding(c, engineId, exitReason(c, c.failuresAfterReady, ranMs))];
  }
  return [...events, ...toBackoff(c, engineId, ctx)];
}

/** Applies the restart rules to an exit that no signal or outage caused. */
export function countExit(c: ManagedContainer, exitCode: number, ranMs: number): 'end' | 'restart' {
  const { onlyOnFailure, maxAttempts, windowMs = Number.POSITIVE_INFINITY } = c.identity.spec.restartRules ?? {};
  c.restartReason = undefined;
  if (exitCode === 0 && onlyOnFailure === true) return 'end';
  if (maxAttempts === undefined) return 'restart';
  if (ranMs >= windowMs) c.attempts = 0;
  if (c.attempts >= maxAttempts) return 'end';
  c.attempts += 1;
  return 'restart';
}

/**
 * Records an OOM kill. The first of a run is an event, because a container can outlive the child that was killed.
 * On a busy host, Docker may report a kill after the exit, so the failure reason is corrected.
 */
export function onOom(c: ManagedContainer): Effect[] {
  const isFirst = !c.isOomSeen;
  c.isOomSeen = true;
  if (c.lifecycle.phase === 'running' && isFirst) {
    const message = msg('runtime.process-oom', { name: c.identity.name, exit: outOfMemory(c) });
    return [timelineEvent('container.process-oom', message)];
  }
  if (c.lifecycle.phase === 'completed' && c.lastExit?.code === KILLED)
    c.lastExit = { code: KILLED, isOomKilled: true };
  if (c.lifecycle.phase !== 'discarding' || c.lastExit?.code !== KILLED) return [];
  const { reason } = c.lifecycle;
  if (reason.code !== 'container-exited') return [];
  // Every message for `container-exited` describes the exit in its `exit` parameter.
  const detail = { ...reason.detail, params: { ...reason.detail.params, exit: outOfMemory(c) } };
  c.lifecycle = { ...c.lifecycle, reason: { ...reason, detail } };
  return [];
}

function exitReason(c: ManagedContainer, count: number, longestRunMs: number): Reason {
  const run = { exit: describeExit(c), seconds: seconds(longestRunMs) };
  const detail = msg('runtime.exited-repeatedly', { ...run, count });
  return { code: 'container-exited', detail };
}

/** Says how the container has last exited. A memory kill names the limit, from which a problem computes its advice. */
export const describeExit = (c: ManagedContainer): Message =>
  c.lastExit?.isOomKilled === true ? outOfMemory(c) : msg('runtime.exit-code', { code: c.lastExit?.code ?? 0 });

function outOfMemory({ identity }: ManagedContainer): Message {
  const { memoryBytes } = identity.spec;
  if (memoryBytes === undefined) return msg('runtime.exit-oom-host');
  return msg('runtime.exit-oom-limit', { limitMiB: Math.floor(memoryBytes / 1024 ** 2) });
}
