import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Context } from '../../lib/core/context.ts';
import { FAILURES_AFTER_READY_MAX, type Health, type ManagedContainer, type Running } from './container.ts';
import { afterCheck } from './health-check.ts';
import type { ContainerEvent, Effect } from './messages.ts';
import { timelineEvent, toDiscarding, toReady, toStopping } from './transitions.ts';

/** If a container ran this long before it became unhealthy, its failure count and restart delay are reset. */
const GOOD_RUN_MS = 60_000;

/** Applies a new health status to a running container. An unhealthy container is restarted or fails. */
export function onHealth(c: ManagedContainer, health: Health, { nowMs }: Context, lastCheck?: Message): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase !== 'running' || lifecycle.health === health) return [];
  if (health === 'healthy') {
    toReady(c, { ...lifecycle, health });
    return [timelineEvent('container.healthy', msg('runtime.healthy', { name: c.identity.name }))];
  }
  c.lifecycle = { ...lifecycle, health, isReady: false };
  return health === 'unhealthy' ? onUnhealthy(c, lifecycle, lastCheck, nowMs) : [];
}

/** Restarts a container that was ready before, unless it has failed too often or its restart policy is `never`. */
function onUnhealthy(
  c: ManagedContainer,
  { engineId, startedAtMs }: Running,
  lastCheck: Message | undefined,
  nowMs: number,
): Effect[] {
  const withLastCheck = (text: Message): Message =>
    lastCheck === undefined ? text : msg('runtime.with-last-check', { text, result: lastCheck });
  if (!c.hasBeenReady) {
    const detail = withLastCheck(msg('runtime.never-healthy'));
    return toDiscarding(c, engineId, { code: 'container-unhealthy', detail });
  }
  const events = [
    timelineEvent('container.unhealthy', withLastCheck(msg('runtime.unhealthy', { name: c.identity.name }))),
  ];
  if (nowMs - startedAtMs >= GOOD_RUN_MS) {
    c.failuresAfterReady = 0;
    c.backoffSteps = 0;
  }
  c.failuresAfterReady += 1;
  c.restartReason = { code: 'container-unhealthy', detail: msg('runtime.became-unhealthy') };
  if (c.failuresAfterReady >= FAILURES_AFTER_READY_MAX || c.identity.spec.restart === 'never') {
    const detail = withLastCheck(msg('runtime.unhealthy-no-restart'));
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
  { runMs, isHealthy, detail }: Extract<ContainerEvent, { type: 'checked' }>,
  ctx: Context,
): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase !== 'running' || lifecycle.check === undefined || lifecycle.issuedAtMs !== runMs) return [];
  const run = { health: lifecycle.health, sinceStartMs: ctx.nowMs - lifecycle.startedAtMs };
  const { check, health } = afterCheck(lifecycle.check, isHealthy, c.identity.spec.health ?? {}, run, ctx);
  c.lifecycle = { ...lifecycle, check };
  return health === undefined ? [] : onHealth(c, health, ctx, detail);
}
