import { assertNever, type Context } from '../../lib/core/context.ts';
import { type ManagedContainer, NO_CALL } from './container.ts';
import type { Effect, PowerAction } from './messages.ts';
import { toRemoved, toRemoving, toStarting, toStopped, toStopping } from './moves.ts';

/** Handles a user's start, stop, restart or kill request. Repeating a request that is in progress has no further effect. */
export function onPower(
  c: ManagedContainer,
  action: Exclude<PowerAction, 'remove'>,
  signal: string | undefined,
  ctx: Context,
): Effect[] {
  switch (action) {
    case 'start':
      return start(c, ctx);
    case 'stop':
      return stop(c);
    case 'restart':
      return restart(c, ctx);
    case 'kill':
      return kill(c, signal ?? 'SIGKILL');
    default:
      return assertNever(action);
  }
}

function start(c: ManagedContainer, ctx: Context): Effect[] {
  const { life } = c;
  c.wanted = 'running';
  switch (life.phase) {
    case 'stopped':
    case 'completed':
      c.backoffSteps = 0;
      c.setbacks = 0;
      return toStarting(c, life.engineId, ctx);
    case 'backoff':
      c.restarts += 1;
      c.setbacks = 0;
      return toStarting(c, life.engineId, ctx);
    case 'stopping':
      c.life = { ...life, next: 'starting' };
      return [];
    default:
      return [];
  }
}

function stop(c: ManagedContainer): Effect[] {
  const { life } = c;
  c.wanted = 'stopped';
  switch (life.phase) {
    case 'running':
      return toStopping(c, life.engineId, 'stopped');
    case 'backoff':
    case 'completed':
      return toStopped(c, life.engineId);
    case 'stopping':
      c.life = { ...life, next: 'stopped' };
      return [];
    // A container that is still starting is stopped when the call in flight returns.
    default:
      return [];
  }
}

/** Also kills a container that is slow to stop or to be removed. */
function kill({ life }: ManagedContainer, signal: string): Effect[] {
  const isUp = life.phase === 'running' || life.phase === 'stopping' || life.phase === 'removing';
  return isUp && life.engineId !== undefined ? [{ type: 'kill', engineId: life.engineId, signal }] : [];
}

function restart(c: ManagedContainer, ctx: Context): Effect[] {
  const { life } = c;
  if (life.phase !== 'running') return start(c, ctx);
  c.wanted = 'running';
  c.restarts += 1;
  return toStopping(c, life.engineId, 'starting');
}

/** Removes the container permanently, after a graceful stop. */
export function onRemove(c: ManagedContainer, why: string): Effect[] {
  const { life } = c;
  switch (life.phase) {
    case 'claimed':
    case 'pulling':
      return [{ type: 'abandon', call: life.call }, ...toRemoved(c, 'container.removed', `is removed (${why})`)];
    case 'creating':
      c.life = { phase: 'removing', call: life.call, engineId: undefined, why };
      return [];
    case 'burying':
      c.life = { phase: 'removing', call: life.call, engineId: life.engineId, why };
      return [];
    case 'starting':
    case 'running':
    case 'stopping':
    case 'stopped':
    case 'backoff':
    case 'completed':
      return toRemoving(c, life.engineId, why);
    case 'removing':
      return life.call === NO_CALL && life.engineId !== undefined ? toRemoving(c, life.engineId, life.why) : [];
    case 'failed':
      return toRemoved(c, 'container.removed', `is removed (${why})`);
    case 'removed':
      return [];
    default:
      return assertNever(life);
  }
}
