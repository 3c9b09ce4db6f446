import { msg } from '../../../../protocol/messages/message.ts';
import { assertNever, type Context } from '../../../foundation/lib/core/context.ts';
import { afterStop, onCreated, onStarted } from './call-results.ts';
import { isCalling, type ManagedContainer, NO_CALL, type Running, runsOnce } from './container.ts';
import { countExit, onExit } from './exits.ts';
import { onHealth } from './health.ts';
import type { Effect, ObservedState } from './messages.ts';
import { onPaused } from './pause.ts';
import {
  graceMs,
  toCompleted,
  toDiscarding,
  toFailed,
  toFetching,
  toRemovedByShoal,
  toRemovedExternally,
  toRemoving,
  toRunningExternally,
  toStarting,
  toStopped,
  toStopping,
} from './transitions.ts';

/** The exit code that Docker reports for a container whose real one was lost, for example in a power failure. */
const EXIT_CODE_LOST = 255;

/**
 * Reconciles a container with its state in a container list. This recovers from missed events and resumes calls whose outcome is
 * unknown. A container with a call in flight is left unchanged.
 */
export function onObserved(c: ManagedContainer, seen: ObservedState, isAfterLoss: boolean, ctx: Context): Effect[] {
  const { lifecycle } = c;
  if (isCalling(lifecycle)) return [];
  switch (lifecycle.phase) {
    case 'claimed':
    case 'pulling':
    case 'creating':
    case 'starting':
      return onUnknownOutcome(c, seen, ctx);
    case 'running':
      if (seen.state !== 'up') return onDown(c, lifecycle, seen, isAfterLoss, ctx);
      return onUp(c, seen, ctx);
    case 'stopping':
      if (seen.state === 'up') return toStopping(c, seen.engineId, lifecycle.next);
      return afterStop(c, { next: lifecycle.next, engineId: seen.engineId }, ctx);
    case 'stopped':
    case 'backoff':
      return seen.state === 'up' ? toRunningExternally(c, seen.engineId, seen.startedAtMs, ctx) : [];
    case 'completed':
      return seen.state === 'up' ? killRerun(seen.engineId) : [];
    case 'discarding':
      return toDiscarding(c, seen.engineId, lifecycle.reason);
    case 'removing':
      return toRemoving(c, seen.engineId, lifecycle.why);
    // Left over from a create whose response was lost. Its resources are already released, so it must not run.
    case 'failed':
      return [{ type: 'remove', call: NO_CALL, engineId: seen.engineId, graceMs: graceMs(c) }];
    case 'removed':
      return [];
    default:
      return assertNever(lifecycle);
  }
}

/** Follows what users have done to a running container with Docker commands. */
function onUp(c: ManagedContainer, seen: ObservedState, ctx: Context): Effect[] {
  if (seen.isDisconnected === true) return toRemoving(c, seen.engineId, 'disconnected');
  // Shoal never leaves a container running that should be stopped, so a user has started it with `docker start`.
  c.wanted = 'running';
  c.suspendedAtMs = undefined;
  const effects = onPaused(c, seen.isPaused ?? false, ctx);
  return c.checkedBy === 'agent' ? effects : [...effects, ...onHealth(c, seen.health, ctx)];
}

/** Resumes from the observed state after the response to a create or start was lost. */
function onUnknownOutcome(c: ManagedContainer, seen: ObservedState, ctx: Context): Effect[] {
  if (seen.state === 'up') return onStarted(c, seen.engineId, seen.startedAtMs, ctx);
  if (seen.state === 'down' && runsOnce(c)) return onStoppedInOutage(c, seen, ctx);
  return onCreated(c, seen.engineId, ctx);
}

/** Handles a running container that is found stopped. After an engine outage, this does not count as a failure. */
function onDown(
  c: ManagedContainer,
  running: Running,
  seen: ObservedState,
  isAfterLoss: boolean,
  ctx: Context,
): Effect[] {
  if (isAfterLoss) return onStoppedInOutage(c, seen, ctx);
  c.isOomSeen ||= seen.isOomKilled;
  return onExit(c, { ...running, engineId: seen.engineId }, seen.exitCode, ctx);
}

/** Handles a container that stopped while the engine, host or agent was down. A restart has no delay or penalty. */
export function onStoppedInOutage(c: ManagedContainer, seen: ObservedState, ctx: Context): Effect[] {
  c.lastExit = { code: seen.exitCode, isOomKilled: seen.isOomKilled };
  if (runsOnce(c)) {
    if (seen.exitCode === EXIT_CODE_LOST)
      c.restartReason = { code: 'container-interrupted', detail: msg('runtime.job-interrupted') };
    return toCompleted(c, seen.engineId);
  }
  if (c.wanted === 'stopped') return toStopped(c, seen.engineId);
  if (seen.hasExitedByItself === true && countExit(c, seen.exitCode, seen.finishedAtMs - seen.startedAtMs) === 'end')
    return toCompleted(c, seen.engineId);
  c.restarts += 1;
  return toStarting(c, seen.engineId, ctx);
}

/** Kills a completed container that was started again outside Shoal. Its address and resources may belong to another container by now. */
export const killRerun = (engineId: string): Effect[] => [{ type: 'kill', engineId, signal: 'SIGKILL' }];

/** Handles a container that does not exist on the engine. */
export function onAbsent(c: ManagedContainer, ctx: Context): Effect[] {
  const { lifecycle } = c;
  if (isCalling(lifecycle)) return [];
  switch (lifecycle.phase) {
    case 'claimed':
    case 'pulling':
    case 'creating':
      return toFetching(c);
    case 'starting':
    case 'running':
    case 'stopping':
    case 'stopped':
    case 'backoff':
    case 'completed':
      return toRemovedExternally(c);
    case 'discarding':
      return toFailed(c, lifecycle.reason, ctx);
    case 'removing':
      return toRemovedByShoal(c, lifecycle.why);
    case 'failed':
    case 'removed':
      return [];
    default:
      return assertNever(lifecycle);
  }
}
