import { hasLeft, isSuspect } from '../../protocol/foundation/host-status.ts';
import type { Health } from '../../protocol/schemas/foundation/health.ts';
import type { Container } from '../../protocol/schemas/foundation/host.ts';
import type { Operation } from '../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../protocol/schemas/workloads/app.ts';
import { staleReason } from '../../protocol/workloads/container-status.ts';
import { phaseOf } from '../../protocol/workloads/rollout-phase.ts';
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
  if (hasLeft(container.hostStatus)) return { tone: 'idle', label: 'container.hostShutDown' };
  const why = staleReason(container);
  if (why !== undefined) return { tone: 'bad', label: why === 'host-lost' ? 'container.lost' : 'host.noEngine' };
  if (isSuspect(container.hostStatus)) return { tone: 'warn', label: 'container.hostSuspect' };
  if (container.phase === 'completed' && container.reason !== undefined)
    return { tone: 'warn', label: 'container.failed' };
  if (container.phase !== 'running') return { tone: phases[container.phase], label: `container.${container.phase}` };
  if (container.health === 'unhealthy') return { tone: 'bad', label: 'container.unhealthy' };
  if (container.ready)
    return { tone: 'ok', label: container.health === 'none' ? 'container.running' : 'container.healthy' };
  return { tone: 'busy', label: 'container.checking' };
}

const healthTones: Readonly<Record<Health, Tone>> = {
  healthy: 'ok',
  degraded: 'warn',
  down: 'bad',
  unknown: 'warn',
  starting: 'busy',
  sleeping: 'idle',
  scheduled: 'idle',
  stopped: 'idle',
};

/** Returns how to display the state that the agent has computed for a stack, an app, a database or a host. */
export const healthState = ({ health }: { readonly health: Health }): StatusDisplay => ({
  tone: healthTones[health],
  label: `health.${health}`,
});

const operationTones: Readonly<Record<Operation['state'], Tone>> = {
  running: 'busy',
  succeeded: 'ok',
  failed: 'bad',
  cancelled: 'idle',
  superseded: 'idle',
};

export const operationState = ({ state }: Operation): StatusDisplay => ({
  tone: operationTones[state],
  label: `operation.${state}`,
});

/** Returns the change that an app is going through, which is shown beside its state. */
export function appChange({ state, deployments }: App): StatusDisplay | undefined {
  if (state === 'deleting') return { tone: 'busy', label: 'app.deleting' };
  const phases = deployments.flatMap(({ rollout }) => (rollout === undefined ? [] : phaseOf(rollout)));
  if (phases.includes('paused')) return { tone: 'warn', label: 'app.rolloutPaused' };
  if (phases.includes('holding')) return { tone: 'warn', label: 'app.rolloutWaits' };
  return phases.length > 0 ? { tone: 'busy', label: 'app.rollingOut' } : undefined;
}
