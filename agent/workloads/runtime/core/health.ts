import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import {
  FAILURES_AFTER_READY_MAX,
  type Health,
  type ManagedContainer,
  type Running,
  restartsWhenUnhealthy,
} from './container.ts';
import { explainCheck } from './explain-check.ts';
import { afterCheck } from './health-check.ts';
import { knownFixOf } from './known-fix.ts';
import type { ContainerEvent, Effect } from './messages.ts';
import { healthyDeadlineMs } from './startup.ts';
import { seconds, timelineEvent, toDiscarding, toReady, toStopping } from './transitions.ts';

/** If a container ran this long before it became unhealthy, its failure count and restart delay are reset. */
const GOOD_RUN_MS = 60_000;

/** Applies a new health status to a running container. Failed checks have no effect during its startup. */
export function onHealth(c: ManagedContainer, health: Health, { nowMs }: Context): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase !== 'running' || lifecycle.health === health || lifecycle.isPaused === true) return [];
  if (health === 'healthy') {
    // The time since the start says nothing about the startup of a container that was paused.
    if (lifecycle.isPaused === undefined && lifecycle.startupEndMs !== undefined)
      c.startupMs = Math.max(c.startupMs ?? 0, nowMs - lifecycle.startedAtMs);
    toReady(c, { ...lifecycle, health });
    return [timelineEvent('container.healthy', msg('runtime.healthy', { name: c.identity.name }))];
  }
  c.lifecycle = { ...lifecycle, health, isReady: false };
  return health === 'unhealthy' && lifecycle.startupEndMs === undefined ? onUnhealthy(c, lifecycle, nowMs) : [];
}

/** Ends the startup of a run that has not become healthy. A container that had the whole deadline fails. */
export function onStartupEnd(c: ManagedContainer, running: Running, { nowMs }: Context): Effect[] {
  // Only the steward knows whether this is a first start, which must not be interrupted.
  if (!c.hasBeenReady && c.identity.spec.compose === true) {
    c.lifecycle = { ...running, startupEndMs: undefined, isOverdue: true };
    return [];
  }
  if (c.startupMs === undefined && (!c.hasBeenReady || restartsWhenUnhealthy(c))) {
    const detail = whyNeverHealthy(running, healthyDeadlineMs(c));
    return toDiscarding(c, running.engineId, { code: 'container-unhealthy', detail });
  }
  c.lifecycle = { ...running, startupEndMs: undefined };
  return running.health === 'unhealthy' ? onUnhealthy(c, running, nowMs) : [];
}

/** More time is advised only if no cause is known. */
function whyNeverHealthy(running: Running, deadlineMs: number): Message {
  const result = running.lastCheck;
  const advice = knownFixOf(result);
  return result && advice
    ? msg('runtime.never-healthy-because', { seconds: seconds(deadlineMs), result, advice })
    : withLastCheck(running, msg('runtime.never-healthy', { seconds: seconds(deadlineMs) }));
}

export const withLastCheck = ({ lastCheck }: Running, text: Message): Message =>
  lastCheck === undefined ? text : msg('runtime.with-last-check', { text, result: lastCheck });

/** Restarts a container that was ready before, unless it has failed too often or its restart policy is `never`. */
function onUnhealthy(c: ManagedContainer, running: Running, nowMs: number): Effect[] {
  const { engineId, startedAtMs } = running;
  const events = [
    timelineEvent('container.unhealthy', withLastCheck(running, msg('runtime.unhealthy', { name: c.identity.name }))),
  ];
  if (!restartsWhenUnhealthy(c) || (running.isOverdue === true && !c.hasBeenReady)) return events;
  if (running.isReady && nowMs - startedAtMs >= GOOD_RUN_MS) {
    c.failuresAfterReady = 0;
    c.backoffSteps = 0;
  }
  c.failuresAfterReady += 1;
  c.restartReason = { code: 'container-unhealthy', detail: msg('runtime.became-unhealthy') };
  if (c.failuresAfterReady >= FAILURES_AFTER_READY_MAX || c.identity.spec.restart === 'never') {
    const detail = withLastCheck(running, msg('runtime.unhealthy-no-restart'));
    return [...events, ...toDiscarding(c, engineId, { code: 'container-unhealthy', detail })];
  }
  return [...events, ...toStopping(c, engineId, 'backoff')];
}

/** running -> running, with a health check in progress. */
export function toChecking(c: ManagedContainer, lifecycle: Running): Effect[] {
  if (lifecycle.check === undefined) return [];
  c.lifecycle = { ...lifecycle, check: { ...lifecycle.check, dueMs: undefined } };
  return [{ type: 'check', engineId: lifecycle.engineId, runMs: lifecycle.issuedAtMs }];
}

/** Applies the result of a health check. Results from an earlier run are ignored. */
export function onChecked(
  c: ManagedContainer,
  { runMs, isHealthy, detail, listening }: Extract<ContainerEvent, { type: 'checked' }>,
  ctx: Context,
): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase !== 'running' || lifecycle.check === undefined || lifecycle.issuedAtMs !== runMs) return [];
  if (lifecycle.isPaused === true) {
    c.lifecycle = { ...lifecycle, check: { ...lifecycle.check, dueMs: ctx.nowMs } };
    return [];
  }
  const { startupEndMs, startedAtMs } = lifecycle;
  const run = {
    health: startupEndMs === undefined ? lifecycle.health : 'starting',
    sinceStartMs: ctx.nowMs - startedAtMs,
  };
  const { check, health } = afterCheck(lifecycle.check, isHealthy, c.identity.spec.health ?? {}, run, ctx);
  const checked = { ...lifecycle, check, lastCheck: explainCheck(c, detail, listening) };
  c.lifecycle = checked;
  if (health !== 'healthy' && startupEndMs !== undefined && ctx.nowMs >= startupEndMs)
    return onStartupEnd(c, { ...checked, health: health ?? checked.health }, ctx);
  return health === undefined ? [] : onHealth(c, health, ctx);
}
