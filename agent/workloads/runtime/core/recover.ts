import { fromDetail } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { onCreated } from './call-results.ts';
import {
  type ContainerIdentity,
  type DesiredState,
  type ManagedContainer,
  newContainer,
  runsOnce,
  SETTLE_MS,
} from './container.ts';
import { firstCheck } from './health-check.ts';
import type { Effect, ObservedState } from './messages.ts';
import { onStoppedInOutage } from './observed.ts';
import { SHUTDOWN_REASON, wasShutDown } from './shutdown.ts';
import { healthyDeadlineMs, startupEndMs } from './startup.ts';
import { toCompleted, toStopping } from './transitions.ts';

/**
 * A container that never becomes ready fails within its first few restarts. So if its last start or exit is at least this long
 * after its creation, it must have been ready before.
 */
const ASSUME_READY_MS = 60_000;

/**
 * Takes over a managed container that the agent finds on the engine, typically at startup. A created container is started, a
 * running one is left running, and an exited one follows its restart policy. Only restarts that count toward a limit are remembered.
 *
 * @param last what the previous agent process last reported. A container that was ready keeps its traffic until a check fails.
 */
export function recover(
  identity: ContainerIdentity,
  found: ObservedState,
  stored: DesiredState,
  ctx: Context,
  last: Partial<ContainerState> = {},
): { readonly container: ManagedContainer; readonly effects: readonly Effect[] } {
  // A displaced job has got, or is about to get, the stop signal. Even an exit with 0 is then no success.
  const displacement = runsOnce({ identity }) && last.reason?.code === 'displaced' && fromDetail(last.reason);
  const wanted = displacement ? 'stopped' : stored;
  const c: ManagedContainer = { ...newContainer(identity, wanted), ...(displacement && { displacement }) };
  const wasReady = last.ready === true;
  c.attempts = last.attempts ?? 0;
  c.restarts = c.attempts;
  if (last.phase === 'completed' && found.state === 'down' && !runsOnce(c)) {
    c.lastExit = { code: last.exitCode ?? found.exitCode, isOomKilled: found.isOomKilled };
    return { container: c, effects: toCompleted(c, found.engineId) };
  }
  // A job may have exited with 0 on the stop signal, without finishing its work.
  if (runsOnce(c) && found.state === 'down' && wasShutDown(last)) c.restartReason = SHUTDOWN_REASON;
  // That exit has been counted already.
  const hasExitedByItself = found.hasExitedByItself === true && last.phase !== 'backoff';
  // With a health check, a long run does not prove readiness: the container may never have been healthy.
  const isChecked = c.checkedBy !== 'none' || found.hasHealthcheck;
  const lastMs = isChecked ? found.startedAtMs : Math.max(found.startedAtMs, found.finishedAtMs);
  // After a boot, the services that a container needs may still be down, so its first exits must not make it fail.
  c.hasBeenReady =
    wasReady || wasShutDown(last) || last.isLeftUnhealthy === true || lastMs - found.createdAtMs >= ASSUME_READY_MS;
  // The start time is in the future if the clock has been set back.
  const seen = { ...found, hasExitedByItself, startedAtMs: Math.min(found.startedAtMs, ctx.nowMs) };
  if (seen.hasHealthcheck && identity.spec.health === undefined) c.checkedBy = 'engine';
  if (seen.state === 'created') return { container: c, effects: onCreated(c, seen.engineId, ctx) };
  if (seen.state === 'down') return { container: c, effects: onStoppedInOutage(c, seen, ctx) };

  // The previous agent process ended before it had carried out the stop.
  if (wanted === 'stopped') return { container: c, effects: toStopping(c, seen.engineId, 'stopped') };

  const ranMs = ctx.nowMs - seen.startedAtMs;
  if (c.checkedBy === 'agent') return { container: recoverAgentChecked(c, seen, ctx), effects: [] };
  // One that was not ready may still be waiting for a published port. Otherwise its first tick makes it ready.
  const hasSettled = ranMs >= SETTLE_MS && last.ready !== false;
  const isReady = seen.health === 'healthy' || (seen.health === 'none' && hasSettled);
  c.hasBeenReady ||= isReady;
  c.lifecycle = {
    phase: 'running',
    engineId: seen.engineId,
    issuedAtMs: seen.startedAtMs,
    startedAtMs: seen.startedAtMs,
    health: seen.health,
    isReady,
    ...(seen.isPaused === true && { isPaused: true }),
    ...(seen.health !== 'none' &&
      !isReady &&
      last.isLeftUnhealthy !== true && { startupEndMs: startupEndMs(c, wasReady ? ctx.nowMs : seen.startedAtMs) }),
  };
  return { container: c, effects: [] };
}

/**
 * Recovers a running container whose health the agent checks. Earlier check results are lost, so a container that has been running
 * past its health deadline counts as healthy until a check fails.
 */
function recoverAgentChecked(c: ManagedContainer, seen: ObservedState, ctx: Context): ManagedContainer {
  c.hasBeenReady ||= ctx.nowMs - seen.startedAtMs >= healthyDeadlineMs(c) && seen.isPaused !== true;
  c.lifecycle = {
    phase: 'running',
    engineId: seen.engineId,
    issuedAtMs: seen.startedAtMs,
    startedAtMs: seen.startedAtMs,
    health: c.hasBeenReady ? 'healthy' : 'starting',
    isReady: c.hasBeenReady,
    check: firstCheck(c.identity.spec.health ?? {}, ctx),
    ...(seen.isPaused === true && { isPaused: true }),
    ...(!c.hasBeenReady && { startupEndMs: startupEndMs(c, seen.startedAtMs) }),
  };
  return c;
}
