import { assertNever, type Context } from '../../../foundation/lib/core/context.ts';
import { type ManagedContainer, NO_CALL, runsOnce } from './container.ts';
import type { Effect, PowerAction } from './messages.ts';
import { SHUTDOWN_REASON } from './shutdown.ts';
import { toRemovedByShoal, toRemoving, toStarting, toStopped, toStopping } from './transitions.ts';

/** Handles a user's start, stop, restart or kill request. Repeating a request that is in progress has no further effect. */
export function onPower(
  c: ManagedContainer,
  action: Exclude<PowerAction, 'remove'>,
  signal: string | undefined,
  ctx: Context,
): Effect[] {
  if (c.lifecycle.phase === 'completed' || (runsOnce(c) && (action === 'start' || action === 'restart'))) return [];
  if (c.wantedAfterBoot !== undefined && action !== 'kill') {
    c.wantedAfterBoot = action === 'stop' ? 'stopped' : 'running';
    return [];
  }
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

/** Remembers whether Shoal or a user has asked for a stop. Only a user's stop passes to the next container of the replica. */
export function noteSuspension(
  c: ManagedContainer,
  { action, isSuspension }: { readonly action: PowerAction; readonly isSuspension?: boolean },
  ctx: Context,
): void {
  if (action === 'stop' && isSuspension) c.suspendedAtMs ??= ctx.nowMs;
  else if (action !== 'kill') c.suspendedAtMs = undefined;
}

/** Stops the container until the machine has booted again. A job that has ended keeps its result. */
export function onShutDown(c: ManagedContainer): Effect[] {
  if (c.lifecycle.phase === 'completed' || c.wantedAfterBoot !== undefined) return [];
  c.wantedAfterBoot = c.wanted;
  if (c.wanted === 'running') c.restartReason = SHUTDOWN_REASON;
  return stop(c);
}

function start(c: ManagedContainer, ctx: Context): Effect[] {
  const { lifecycle } = c;
  c.wanted = 'running';
  switch (lifecycle.phase) {
    case 'stopped':
      c.backoffSteps = 0;
      c.failuresAfterReady = 0;
      return toStarting(c, lifecycle.engineId, ctx);
    case 'backoff':
      c.restarts += 1;
      c.failuresAfterReady = 0;
      return toStarting(c, lifecycle.engineId, ctx);
    case 'stopping':
      c.lifecycle = { ...lifecycle, next: 'starting' };
      return [];
    default:
      return [];
  }
}

function stop(c: ManagedContainer): Effect[] {
  const { lifecycle } = c;
  c.wanted = 'stopped';
  switch (lifecycle.phase) {
    case 'running':
      return toStopping(c, lifecycle.engineId, 'stopped');
    case 'backoff':
      return toStopped(c, lifecycle.engineId);
    case 'stopping':
      c.lifecycle = { ...lifecycle, next: 'stopped' };
      return [];
    // A container that is still starting is stopped when the call in flight returns.
    default:
      return [];
  }
}

/** Also kills a container that is slow to stop or to be removed. */
function kill({ lifecycle }: ManagedContainer, signal: string): Effect[] {
  const isUp = lifecycle.phase === 'running' || lifecycle.phase === 'stopping' || lifecycle.phase === 'removing';
  return isUp && lifecycle.engineId !== undefined ? [{ type: 'kill', engineId: lifecycle.engineId, signal }] : [];
}

function restart(c: ManagedContainer, ctx: Context): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase !== 'running') return start(c, ctx);
  c.wanted = 'running';
  c.restarts += 1;
  return toStopping(c, lifecycle.engineId, 'starting');
}

/** Removes the container permanently, after a graceful stop. */
export function onRemove(c: ManagedContainer, why: string): Effect[] {
  const { lifecycle } = c;
  switch (lifecycle.phase) {
    case 'claimed':
    case 'pulling':
      return [{ type: 'abandon', call: lifecycle.call }, ...toRemovedByShoal(c, why)];
    case 'creating':
      c.lifecycle = { phase: 'removing', call: lifecycle.call, engineId: undefined, why };
      return [];
    case 'discarding':
      c.lifecycle = { phase: 'removing', call: lifecycle.call, engineId: lifecycle.engineId, why };
      return [];
    case 'starting':
    case 'running':
    case 'stopping':
    case 'stopped':
    case 'backoff':
    case 'completed':
      return toRemoving(c, lifecycle.engineId, why);
    case 'removing':
      return lifecycle.call === NO_CALL && lifecycle.engineId !== undefined
        ? toRemoving(c, lifecycle.engineId, lifecycle.why)
        : [];
    case 'failed':
      return toRemovedByShoal(c, why);
    case 'removed':
      return [];
    default:
      return assertNever(lifecycle);
  }
}
