import { msg } from '../../../../protocol/messages/message.ts';
import { assertNever, type Context } from '../../../foundation/lib/core/context.ts';
import { onCallResult, onStarted } from './call-results.ts';
import { type ManagedContainer, NO_CALL, type PortWait } from './container.ts';
import { onDisplace } from './displacement.ts';
import { onExit, onOom } from './exits.ts';
import { explainCheck } from './explain-check.ts';
import { onChecked, onHealth, onStartupEnd, toChecking } from './health.ts';
import type { ContainerEvent, Effect } from './messages.ts';
import { killRerun, onAbsent, onObserved } from './observed.ts';
import { onPaused } from './pause.ts';
import { noteSuspension, onPower, onRemove, onShutDown } from './power.ts';
import {
  timelineEvent,
  toDiscarding,
  toFetching,
  toReady,
  toRemoved,
  toRunningExternally,
  toStarting,
} from './transitions.ts';

/**
 * Applies one event to a container: updates `c` in place and returns the effects to perform. Events that do not match the
 * current phase are late or duplicated, and are ignored.
 */
export function step(c: ManagedContainer, event: ContainerEvent, ctx: Context): Effect[] {
  switch (event.type) {
    case 'run':
      return c.lifecycle.phase === 'claimed' && c.lifecycle.call === NO_CALL ? toFetching(c) : [];
    case 'tick':
      return onTick(c, ctx);
    case 'pull-progress':
    case 'done':
    case 'refused':
    case 'lost':
      return onCallResult(c, event, ctx);
    case 'engine-start':
      return onEngineStart(c, event.atMs, ctx);
    case 'engine-die':
      return onEngineDie(c, event.exitCode, event.atMs, ctx);
    case 'engine-kill':
      if (c.lifecycle.phase === 'running') c.lifecycle = { ...c.lifecycle, signalledAtMs: ctx.nowMs };
      return [];
    case 'engine-pause':
      return onPaused(c, event.isPaused, ctx);
    case 'engine-oom':
      return onOom(c);
    // The exit has already been handled. In backoff, the stop came from outside Shoal unless the container was unhealthy.
    case 'engine-stop':
      return c.lifecycle.phase === 'backoff' && c.restartReason?.code !== 'container-unhealthy'
        ? [timelineEvent('container.stopped-externally', msg('runtime.stopped-externally', { name: c.identity.name }))]
        : [];
    case 'engine-health':
      return c.checkedBy === 'agent' ? [] : onHealth(c, event.health, ctx);
    case 'check-output':
      if (c.lifecycle.phase === 'running' && c.lifecycle.issuedAtMs === event.runMs)
        c.lifecycle = { ...c.lifecycle, lastCheck: explainCheck(c, event.detail, event.listening) };
      return [];
    case 'port-wait':
      return onPortWait(c, event.wait);
    case 'checked':
      return onChecked(c, event, ctx);
    case 'engine-destroy':
      return c.lifecycle.phase === 'removing' || c.lifecycle.phase === 'discarding' ? [] : onAbsent(c, ctx);
    case 'observed':
      return onObserved(c, event.observed, event.isAfterLoss, ctx);
    case 'absent':
      return onAbsent(c, ctx);
    case 'fail':
      return c.lifecycle.phase === 'running' || c.lifecycle.phase === 'backoff'
        ? toDiscarding(c, c.lifecycle.engineId, event.reason)
        : [];
    case 'discard':
      return 'engineId' in c.lifecycle && c.lifecycle.phase !== 'removing' && c.lifecycle.phase !== 'discarding'
        ? toDiscarding(c, c.lifecycle.engineId, event.reason)
        : [];
    case 'displace':
      return onDisplace(c, event.why, ctx);
    case 'shut-down':
      return onShutDown(c);
    case 'power':
      noteSuspension(c, event, ctx);
      return onPower(c, event.action, event.signal, ctx);
    case 'remove':
      return onRemove(c, event.why);
    default:
      return assertNever(event);
  }
}

/** Handles the container's deadline. It does not compare times, because the clock may have been adjusted since. */
function onTick(c: ManagedContainer, ctx: Context): Effect[] {
  const { lifecycle } = c;
  switch (lifecycle.phase) {
    case 'backoff':
      c.restarts += 1;
      return toStarting(c, lifecycle.engineId, ctx);
    case 'failed':
      return toRemoved(c, 'container.removed', msg('runtime.failed-expired', { name: c.identity.name }));
    case 'running':
      if (lifecycle.check !== undefined) return toChecking(c, lifecycle);
      if (lifecycle.startupEndMs !== undefined) return onStartupEnd(c, lifecycle, ctx);
      if (lifecycle.health === 'none' && lifecycle.portWait?.isOver !== false) toReady(c, lifecycle);
      return [];
    default:
      return [];
  }
}

/** Holds back a run until its wait for a port is over. The next tick then makes it ready. */
function onPortWait(c: ManagedContainer, portWait: PortWait): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase === 'running')
    c.lifecycle = { ...lifecycle, portWait, isReady: lifecycle.isReady && portWait.isOver };
  return [];
}

/** Handles an exit. If Shoal stopped the container, only the exit code is recorded: the stop call's result changes the phase. */
function onEngineDie(c: ManagedContainer, exitCode: number, atMs: number, ctx: Context): Effect[] {
  const { lifecycle } = c;
  // If the clock has been set back, timestamps cannot distinguish runs.
  const isOfThisRun =
    lifecycle.phase === 'running' && (atMs >= lifecycle.issuedAtMs || ctx.nowMs < lifecycle.issuedAtMs);
  if (isOfThisRun) return onExit(c, lifecycle, exitCode, ctx);
  if (
    lifecycle.phase === 'stopping' ||
    lifecycle.phase === 'stopped' ||
    (lifecycle.phase === 'completed' && c.lastExit === undefined)
  )
    c.lastExit = { code: exitCode, isOomKilled: false };
  return [];
}

/** Handles a start event, either from Shoal's own call (before its response) or from a `docker start` outside Shoal. */
function onEngineStart(c: ManagedContainer, atMs: number, ctx: Context): Effect[] {
  const { lifecycle } = c;
  switch (lifecycle.phase) {
    case 'starting':
      return atMs >= lifecycle.issuedAtMs ? onStarted(c, lifecycle.engineId, lifecycle.issuedAtMs, ctx) : [];
    case 'backoff':
    case 'stopped':
      return toRunningExternally(c, lifecycle.engineId, atMs, ctx);
    case 'completed':
      return killRerun(lifecycle.engineId);
    default:
      return [];
  }
}
