import type { EngineContainer } from '../../foundation/docker/engine.ts';
import type { ObservedState } from './core/messages.ts';
import { decodeAddresses } from './labels.ts';

/** Extracts the fields that the state machine needs from an engine container. */
export function observedStateOf(container: EngineContainer): ObservedState {
  return {
    engineId: container.engineId,
    state: upOrDown(container.state),
    isPaused: container.state === 'paused',
    isDisconnected: Object.values(decodeAddresses(container)).some(
      (address) => container.addresses?.includes(address) === false,
    ),
    health: container.health,
    exitCode: container.exitCode,
    isOomKilled: container.isOomKilled,
    createdAtMs: timeOf(container.createdAt),
    startedAtMs: timeOf(container.startedAt),
    finishedAtMs: timeOf(container.finishedAt),
    hasHealthcheck: container.hasHealthcheck,
  };
}

function upOrDown(state: EngineContainer['state']): ObservedState['state'] {
  switch (state) {
    case 'created':
      return 'created';
    case 'running':
    case 'paused':
    case 'restarting':
      return 'up';
    case 'exited':
    case 'dead':
    case 'removing':
      return 'down';
  }
}

const timeOf = (rfc3339: string): number => (rfc3339 === '' ? 0 : Date.parse(rfc3339));
