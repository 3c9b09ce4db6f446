import type { Message } from '../../../../protocol/messages/message.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { restartDelayMs } from './backoff.ts';
import type { Call, ManagedContainer, Reason, Running } from './container.ts';
import { FAILED_RETENTION_MS, runsOnce } from './container.ts';
import { firstCheck } from './health-check.ts';
import type { Effect, TimelineKind } from './messages.ts';
import { startupEndMs } from './startup.ts';

/** The default stop grace period, the same as Docker's. */
export const STOP_GRACE_MS = 10_000;

export const graceMs = (c: ManagedContainer): number => c.identity.spec.stopGraceMs ?? STOP_GRACE_MS;

/** Creates a timeline event about the container. */
export const timelineEvent = (kind: TimelineKind, message: Message): Effect => ({ type: 'timeline', kind, message });

const nextCall = (c: ManagedContainer): Call => {
  c.lastCall += 1;
  return c.lastCall;
};

/** (claimed | pulling) -> claimed: fetches the image, either initially or after the engine was unreachable. */
export function toFetching(c: ManagedContainer): Effect[] {
  const call = nextCall(c);
  c.lifecycle = { phase: 'claimed', call };
  return [{ type: 'fetch', call }];
}

/** (claimed | pulling | creating) -> creating */
export function toCreating(c: ManagedContainer): Effect[] {
  const call = nextCall(c);
  c.lifecycle = { phase: 'creating', call };
  return [{ type: 'create', call }];
}

/** (creating | backoff | stopped | stopping) -> starting */
export function toStarting(c: ManagedContainer, engineId: string, ctx: Context): Effect[] {
  const call = nextCall(c);
  c.isOomSeen = false;
  c.lifecycle = { phase: 'starting', call, engineId, issuedAtMs: ctx.nowMs };
  return [{ type: 'start', call, engineId }];
}

/** starting -> running */
export function toRunning(c: ManagedContainer, engineId: string, issuedAtMs: number, ctx: Context): Effect[] {
  const health = c.checkedBy === 'none' ? 'none' : 'starting';
  const check = c.checkedBy === 'agent' ? { check: firstCheck(c.identity.spec.health ?? {}, ctx) } : {};
  const startup = health === 'none' ? {} : { startupEndMs: startupEndMs(c, ctx.nowMs) };
  c.lifecycle = {
    phase: 'running',
    engineId,
    issuedAtMs,
    startedAtMs: ctx.nowMs,
    health,
    isReady: false,
    ...check,
    ...startup,
  };
  const { name } = c.identity;
  const message =
    c.restarts === 0 ? msg('runtime.started', { name }) : msg('runtime.restarted', { name, count: c.restarts });
  return [timelineEvent('container.started', message)];
}

/** (stopped | backoff) -> running, after a `docker start` outside Shoal. The next list updates the desired state. */
export function toRunningExternally(c: ManagedContainer, engineId: string, atMs: number, ctx: Context): Effect[] {
  toRunning(c, engineId, atMs, ctx);
  return [
    { type: 'after-start', engineId },
    timelineEvent('container.started-externally', msg('runtime.started-externally', { name: c.identity.name })),
  ];
}

/** running -> running, ready */
export function toReady(c: ManagedContainer, running: Running): void {
  c.lifecycle = { ...running, isReady: true, startupEndMs: undefined };
  c.hasBeenReady = true;
  c.failures = 0;
  c.longestFailedRunMs = 0;
}

/** running -> stopping */
export function toStopping(c: ManagedContainer, engineId: string, next: 'stopped' | 'starting' | 'backoff'): Effect[] {
  const call = nextCall(c);
  c.lifecycle = { phase: 'stopping', call, engineId, next };
  return [{ type: 'stop', call, engineId, graceMs: graceMs(c) }];
}

/** (stopping | starting | running | backoff) -> stopped, or completed for a job */
export function toStopped(c: ManagedContainer, engineId: string): Effect[] {
  c.lifecycle = { phase: 'stopped', engineId };
  const event = timelineEvent('container.stopped', msg('runtime.stopped', { name: c.identity.name }));
  return runsOnce(c) ? [event, ...toCompleted(c, engineId)] : [event];
}

/** (starting | running | stopping) -> completed */
export function toCompleted(c: ManagedContainer, engineId: string): Effect[] {
  c.lifecycle = { phase: 'completed', engineId };
  return free(c);
}

function free(c: ManagedContainer): Effect[] {
  if (c.isFreed) return [];
  c.isFreed = true;
  return [{ type: 'free' }];
}

/** (running | starting | stopping) -> backoff */
export function toBackoff(c: ManagedContainer, engineId: string, ctx: Context): Effect[] {
  if (runsOnce(c)) return toCompleted(c, engineId);
  const delayMs = Math.max(restartDelayMs(c.backoffSteps, ctx.rng), c.identity.spec.restartRules?.delayMs ?? 0);
  c.backoffSteps += 1;
  c.lifecycle = { phase: 'backoff', engineId, untilMs: ctx.nowMs + delayMs };
  return [
    timelineEvent(
      'container.restarting',
      msg('runtime.restarting', { name: c.identity.name, seconds: seconds(delayMs) }),
    ),
  ];
}

/** (starting | running) -> discarding */
export function toDiscarding(c: ManagedContainer, engineId: string, reason: Reason): Effect[] {
  const call = nextCall(c);
  c.lifecycle = { phase: 'discarding', call, engineId, reason };
  return [{ type: 'discard', call, engineId, graceMs: graceMs(c) }];
}

/** (claimed | pulling | creating | discarding) -> failed. The container no longer exists on the engine. */
export function toFailed(c: ManagedContainer, reason: Reason, ctx: Context): Effect[] {
  c.lifecycle = { phase: 'failed', reason, untilMs: ctx.nowMs + FAILED_RETENTION_MS };
  return [
    ...free(c),
    timelineEvent('container.failed', msg('runtime.failed', { name: c.identity.name, reason: reason.detail })),
  ];
}

/** anything with an engine container -> removing */
export function toRemoving(c: ManagedContainer, engineId: string, why: string): Effect[] {
  const call = nextCall(c);
  c.lifecycle = { phase: 'removing', call, engineId, why };
  return [{ type: 'remove', call, engineId, graceMs: graceMs(c) }];
}

/** anything -> removed. This is the final phase, and the supervisor then drops the container. */
export function toRemoved(c: ManagedContainer, kind: TimelineKind, message: Message): Effect[] {
  c.lifecycle = { phase: 'removed' };
  return [...free(c), timelineEvent(kind, message)];
}

const reasons: ReadonlyMap<string, Message> = new Map([
  ['on request', msg('runtime.removal-request')],
  ['surplus', msg('runtime.removal-surplus')],
  ['duplicate', msg('runtime.removal-duplicate')],
  ['undeployed', msg('runtime.removal-undeployed')],
  ['failed', msg('runtime.removal-failed')],
  ['old-version', msg('runtime.removal-old-version')],
  ['moved', msg('runtime.removal-moved')],
  ['displaced', msg('priorities.removal')],
  ['stop-first', msg('runtime.removal-stop-first')],
  ['job finished', msg('runtime.removal-job-finished')],
  ['run expired', msg('runtime.removal-run-expired')],
  ['volume replaced', msg('volumes.removal-replaced')],
  ['drained', msg('runtime.removal-drained')],
  ['drain deadline', msg('runtime.removal-drain-deadline')],
  ['address conflict', msg('runtime.removal-address-conflict')],
  ['disconnected', msg('runtime.removal-disconnected')],
  ['subnet changed', msg('runtime.removal-subnet-changed')],
  ['the host was evicted from the mesh', msg('runtime.removal-evicted')],
]);

/** Returns the message for the `why` of a remove request. A value that this version does not know is shown as it is. */
const removalReason = (why: string): Message => reasons.get(why) ?? verbatim(why);

/** anything -> removed, after Shoal has removed the container. */
export const toRemovedByShoal = (c: ManagedContainer, why: string): Effect[] =>
  toRemoved(c, 'container.removed', msg('runtime.removed', { name: c.identity.name, reason: removalReason(why) }));

/** anything -> removed, after a `docker rm` outside Shoal. */
export const toRemovedExternally = (c: ManagedContainer): Effect[] =>
  toRemoved(c, 'container.removed-externally', msg('runtime.removed-externally', { name: c.identity.name }));

/** Rounds a duration for messages: to tenths below one second, otherwise to whole seconds. */
export const seconds = (ms: number): number => (ms < 1_000 ? Math.ceil(ms / 100) / 10 : Math.round(ms / 1_000));
