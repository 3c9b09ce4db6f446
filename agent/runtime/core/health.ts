import type { Context } from '../../lib/core/context.ts';
import { type Health, type ManagedContainer, type Running, SETBACKS_MAX } from './container.ts';
import { afterCheck } from './health-check.ts';
import type { ContainerEvent, Effect } from './messages.ts';
import { note, toBurying, toReady, toStopping } from './moves.ts';

/** If a container ran this long before it became unhealthy, its failure count and restart delay are reset. */
const GOOD_RUN_MS = 60_000;

/** Applies a new health status to a running container. An unhealthy container is restarted or fails. */
export function onHealth(c: ManagedContainer, health: Health, { nowMs }: Context, why = ''): Effect[] {
  const { life } = c;
  if (life.phase !== 'running' || life.health === health) return [];
  if (health === 'healthy') {
    toReady(c, { ...life, health });
    return [note(c, 'container.healthy', 'is healthy')];
  }
  c.life = { ...life, health, isReady: false };
  return health === 'unhealthy' ? onUnhealthy(c, life, why, nowMs) : [];
}

/** Restarts a container that was ready before, unless it has failed too often or its restart policy is `never`. */
function onUnhealthy(c: ManagedContainer, { engineId, startedAtMs }: Running, why: string, nowMs: number): Effect[] {
  const last = why === '' ? '' : `; last: ${why}`;
  if (!c.hasBeenReady) {
    const detail = `its health check failed too often in a row before it was ever healthy${last}`;
    return toBurying(c, engineId, { code: 'container-unhealthy', detail });
  }
  const notes = [note(c, 'container.unhealthy', `is unhealthy${last}`)];
  if (nowMs - startedAtMs >= GOOD_RUN_MS) {
    c.setbacks = 0;
    c.backoffSteps = 0;
  }
  c.setbacks += 1;
  c.trouble = { code: 'container-unhealthy', detail: 'got unhealthy' };
  if (c.setbacks >= SETBACKS_MAX || c.identity.spec.restart === 'never') {
    const detail = `it got unhealthy again and again${last}`;
    return [...notes, ...toBurying(c, engineId, { code: 'container-unhealthy', detail })];
  }
  return [...notes, ...toStopping(c, engineId, 'backoff')];
}

/** running -> running, with a health check in progress. */
export function toChecking(c: ManagedContainer, life: Running): Effect[] {
  if (life.check === undefined) return [];
  c.life = { ...life, check: { ...life.check, dueMs: undefined } };
  return [{ type: 'check', engineId: life.engineId, runMs: life.issuedAtMs }];
}

/** Applies the result of a health check. Results from an earlier run are ignored. */
export function onChecked(
  c: ManagedContainer,
  { runMs, isGood, detail }: Extract<ContainerEvent, { type: 'checked' }>,
  ctx: Context,
): Effect[] {
  const { life } = c;
  if (life.phase !== 'running' || life.check === undefined || life.issuedAtMs !== runMs) return [];
  const run = { health: life.health, sinceStartMs: ctx.nowMs - life.startedAtMs };
  const { check, health } = afterCheck(life.check, isGood, c.identity.spec.health ?? {}, run, ctx);
  c.life = { ...life, check };
  return health === undefined ? [] : onHealth(c, health, ctx, detail);
}
