import { assertNever, type Context } from '../../lib/core/context.ts';
import { onAnswer, onStarted } from './answers.ts';
import { type ManagedContainer, NO_CALL } from './container.ts';
import { onExit, onOom } from './exits.ts';
import { onChecked, onHealth, toChecking } from './health.ts';
import type { ContainerEvent, Effect } from './messages.ts';
import { note, toFetching, toReady, toRemoved, toRunningByHand, toStarting } from './moves.ts';
import { onPower, onRemove } from './power.ts';
import { onAbsent, onSighted } from './sighted.ts';

const STOPPED_BY_HAND = 'was stopped outside Shoal, and starts again: a stop through Shoal lasts';

/**
 * Applies one event to a container: updates `c` in place and returns the effects to perform. Events that do not match the
 * current phase are late or duplicated, and are ignored.
 */
export function step(c: ManagedContainer, event: ContainerEvent, ctx: Context): Effect[] {
  switch (event.type) {
    case 'run':
      return c.life.phase === 'claimed' && c.life.call === NO_CALL ? toFetching(c) : [];
    case 'tick':
      return onTick(c, ctx);
    case 'pull-progress':
    case 'done':
    case 'refused':
    case 'lost':
      return onAnswer(c, event, ctx);
    case 'engine-start':
      return onEngineStart(c, event.atMs, ctx);
    case 'engine-die':
      return onEngineDie(c, event.exitCode, event.atMs, ctx);
    case 'engine-oom':
      return onOom(c);
    // The exit has already been handled. In backoff, the stop came from outside Shoal unless the container was unhealthy.
    case 'engine-stop':
      return c.life.phase === 'backoff' && c.trouble?.code !== 'container-unhealthy'
        ? [note(c, 'container.stopped-externally', STOPPED_BY_HAND)]
        : [];
    case 'engine-health':
      return c.checkedBy === 'agent' ? [] : onHealth(c, event.health, ctx);
    case 'checked':
      return onChecked(c, event, ctx);
    case 'engine-destroy':
      return c.life.phase === 'removing' || c.life.phase === 'burying' ? [] : onAbsent(c, ctx);
    case 'sighted':
      return onSighted(c, event.sighting, event.isAfterLoss, ctx);
    case 'absent':
      return onAbsent(c, ctx);
    case 'power':
      return onPower(c, event.action, event.signal, ctx);
    case 'remove':
      return onRemove(c, event.why);
    default:
      return assertNever(event);
  }
}

/** Handles the container's deadline. It does not compare times, because the clock may have been adjusted since. */
function onTick(c: ManagedContainer, ctx: Context): Effect[] {
  const { life } = c;
  switch (life.phase) {
    case 'backoff':
      c.restarts += 1;
      return toStarting(c, life.engineId, ctx);
    case 'failed':
      return toRemoved(c, 'container.removed', 'is forgotten');
    case 'running':
      if (life.check !== undefined) return toChecking(c, life);
      if (life.health === 'none') toReady(c, life);
      return [];
    default:
      return [];
  }
}

/** Handles an exit. If Shoal stopped the container, only the exit code is recorded: the stop call's result changes the phase. */
function onEngineDie(c: ManagedContainer, exitCode: number, atMs: number, ctx: Context): Effect[] {
  const { life } = c;
  // If the clock has been set back, timestamps cannot distinguish runs.
  const isOfThisRun = life.phase === 'running' && (atMs >= life.issuedAtMs || ctx.nowMs < life.issuedAtMs);
  if (isOfThisRun) return onExit(c, life, exitCode, ctx);
  if (life.phase === 'stopping' || life.phase === 'stopped') c.lastExit = { code: exitCode, isOomKilled: false };
  return [];
}

/** Handles a start event, either from Shoal's own call (before its response) or from a `docker start` outside Shoal. */
function onEngineStart(c: ManagedContainer, atMs: number, ctx: Context): Effect[] {
  const { life } = c;
  switch (life.phase) {
    case 'starting':
      return atMs >= life.issuedAtMs ? onStarted(c, life.engineId, life.issuedAtMs, ctx) : [];
    case 'backoff':
    case 'stopped':
    case 'completed':
      return toRunningByHand(c, life.engineId, atMs, ctx);
    default:
      return [];
  }
}
