import type { EngineEvent } from '../../foundation/docker/engine.ts';
import type { ManagedContainer } from './core/container.ts';
import type { ContainerEvent } from './core/messages.ts';

/** Checks whether only a container list shows the effect of an event on a managed container. */
export function needsList({ action }: EngineEvent, { wanted, lifecycle }: ManagedContainer): boolean {
  if (action === 'start') return wanted === 'stopped';
  // Every stop also disconnects the container.
  if (action === 'disconnect') return lifecycle.phase === 'running';
  return action === 'rename' || action === 'update' || action === 'unpause';
}

/** Converts a Docker event to a state machine event. Returns undefined for events that need no handling. */
export function containerEventOf(event: EngineEvent): ContainerEvent | undefined {
  switch (event.action) {
    case 'start':
      return { type: 'engine-start', atMs: event.atMs };
    case 'die':
      return { type: 'engine-die', exitCode: event.exitCode ?? 0, atMs: event.atMs };
    case 'kill':
      return { type: 'engine-kill' };
    case 'pause':
    case 'unpause':
      return { type: 'engine-pause', isPaused: event.action === 'pause' };
    case 'oom':
      return { type: 'engine-oom' };
    case 'stop':
      return { type: 'engine-stop' };
    case 'health_status':
      return { type: 'engine-health', health: event.health ?? 'none' };
    case 'destroy':
      return { type: 'engine-destroy' };
    default:
      return undefined;
  }
}

/** Checks that the events show a container's last exit, and no signal in that run. A reboot leaves no events. */
export function hasExitedByItself(engineId: string, events: readonly EngineEvent[]): boolean {
  const actions = events.flatMap((event) => (event.engineId === engineId ? event.action : []));
  const run = actions.slice(actions.lastIndexOf('start') + 1);
  return run.includes('die') && !run.includes('kill') && !run.includes('stop');
}
