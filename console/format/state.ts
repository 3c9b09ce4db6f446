import { countReadyReplicas, staleReason } from '../../protocol/container-status.ts';
import { isCrashLooping } from '../../protocol/crash-loop.ts';
import { countFinished } from '../../protocol/ended-replicas.ts';
import { phaseOf } from '../../protocol/rollout-phase.ts';
import { isJob } from '../../protocol/run-state.ts';
import type { Container, Host } from '../../protocol/schemas/foundation/host.ts';
import type { Operation } from '../../protocol/schemas/foundation/operation.ts';
import type { Route } from '../../protocol/schemas/traffic/route.ts';
import type { App } from '../../protocol/schemas/workloads/app.ts';
import { isAsleep } from '../../protocol/sleep.ts';
import type { MessageKey } from '../text/messages.ts';
import type { Tone } from './tone.ts';

/** How a state is displayed: its tone and the key of its label. */
export interface StatusDisplay {
  readonly tone: Tone;
  readonly label: MessageKey;
}

const phases: Readonly<Record<Container['phase'], Tone>> = {
  claimed: 'busy',
  pulling: 'busy',
  creating: 'busy',
  starting: 'busy',
  running: 'ok',
  paused: 'warn',
  stopping: 'busy',
  stopped: 'idle',
  backoff: 'warn',
  completed: 'idle',
  failed: 'bad',
  removing: 'busy',
};

/** Combines a container's phase, its health and its host's status into one status. */
export function containerState(container: Container): StatusDisplay {
  if (container.hostStatus === 'left') return { tone: 'idle', label: 'container.hostShutDown' };
  const why = staleReason(container);
  if (why !== undefined) return { tone: 'bad', label: why === 'host-lost' ? 'container.lost' : 'host.noEngine' };
  if (container.hostStatus === 'suspect') return { tone: 'warn', label: 'container.hostSuspect' };
  if (container.phase === 'completed' && container.reason !== undefined)
    return { tone: 'warn', label: 'container.failed' };
  if (container.phase !== 'running') return { tone: phases[container.phase], label: `container.${container.phase}` };
  if (container.health === 'unhealthy') return { tone: 'bad', label: 'container.unhealthy' };
  if (container.ready)
    return { tone: 'ok', label: container.health === 'none' ? 'container.running' : 'container.healthy' };
  return { tone: 'busy', label: 'container.checking' };
}

/** Returns a host's status: `ok` if it accepts containers, otherwise the reason why it does not. */
export function hostState(host: Host): StatusDisplay {
  if (host.status === 'dead') return { tone: 'bad', label: 'host.dead' };
  if (host.status === 'left') return { tone: 'idle', label: 'host.left' };
  if (host.status === 'suspect') return { tone: 'warn', label: 'host.suspect' };
  if (host.isShuttingDown) return { tone: 'busy', label: 'host.shuttingDown' };
  if (host.engine.state === 'unreachable') return { tone: 'bad', label: 'host.noEngine' };
  if (host.networkProblem !== undefined) return { tone: 'bad', label: 'host.noNetwork' };
  if (host.proxyProblem !== undefined) return { tone: 'bad', label: 'host.staleProxy' };
  if (host.drainedBy !== undefined) return { tone: 'busy', label: 'host.draining' };
  if (host.drainedAt !== undefined) return { tone: 'idle', label: 'host.drained' };
  if (host.cordoned) return { tone: 'warn', label: 'host.cordoned' };
  return { tone: 'ok', label: 'host.alive' };
}

/** Returns when the host entered the state that `hostState` reports, or undefined if that is not known. */
export function stateSince(host: Host): string | undefined {
  const { label } = hostState(host);
  if (label === 'host.drained') return host.drainedAt;
  const isOfMembership = host.status !== 'alive' || label === 'host.alive';
  return isOfMembership ? host.since : undefined;
}

const operationTones: Readonly<Record<Operation['state'], Tone>> = {
  running: 'busy',
  succeeded: 'ok',
  failed: 'bad',
  cancelled: 'idle',
};

export const operationState = ({ state, problem }: Operation): StatusDisplay => ({
  tone: operationTones[state],
  label: state === 'cancelled' && problem?.code === 'superseded' ? 'operation.superseded' : `operation.${state}`,
});

/** Returns the problems of an app's routes that fail most requests. */
export const routeProblems = ({ stack, name }: App, routes: readonly Route[]) =>
  routes.flatMap((route) => (route.stack === stack && route.app === name && route.problem) || []);

/** Returns an app's status, with its ready and desired replica counts. `routes` must include the failing ones. */
export function appState(
  app: App,
  containers: readonly Container[],
  nowMs = Date.now(),
  routes: readonly Route[] = [],
): StatusDisplay & { readonly ready: number; readonly wanted: number } {
  const finished = countFinished(app);
  const wanted =
    app.deployments.reduce((sum, { replicas, skipped = [] }) => sum + replicas + skipped.length, 0) - finished;
  const ready = countReadyReplicas(containers);
  const shown = (tone: Tone, label: MessageKey) => ({ tone, label, ready, wanted });
  if (app.state === 'deleting') return shown('busy', 'app.deleting');
  if (isJob(app))
    return containers.some(({ phase }) => phase === 'running')
      ? shown('busy', 'app.jobRunning')
      : shown('idle', 'app.job');
  if (app.sleep && ready === 0 && wanted > 0)
    return isAsleep(app) ? shown('idle', 'app.sleeping') : shown('busy', 'app.waking');
  if (ready > 0 && routeProblems(app, routes).length > 0) return shown('bad', 'app.degraded');
  const phases = app.deployments.flatMap(({ rollout }) => (rollout === undefined ? [] : phaseOf(rollout)));
  if (phases.includes('paused')) return shown('warn', 'app.rolloutPaused');
  if (phases.length > 0 && (ready > 0 || wanted === 0))
    return phases.includes('holding') ? shown('warn', 'app.rolloutWaits') : shown('busy', 'app.rollingOut');
  if (wanted === 0) return shown('idle', finished > 0 ? 'app.finished' : 'app.idle');
  if (ready >= wanted)
    return containers.some((one) => isCrashLooping(one, nowMs))
      ? shown('warn', 'app.crashing')
      : shown('ok', 'app.healthy');
  return ready === 0 ? shown('bad', 'app.down') : shown('warn', 'app.degraded');
}
