import type { EngineEvent } from '../docker/engine.ts';
import type { ContainerEvent } from './core/messages.ts';

/** Converts a Docker event to a state machine event. Returns undefined for events that need no handling. */
export function containerEventOf(event: EngineEvent): ContainerEvent | undefined {
  switch (event.action) {
    case 'start':
      return { type: 'engine-start', atMs: event.atMs };
    case 'die':
      return { type: 'engine-die', exitCode: event.exitCode ?? 0, atMs: event.atMs };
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
