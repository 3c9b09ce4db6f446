import { msg } from '../../../../protocol/messages/message.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import type { ManagedContainer } from './container.ts';
import type { Effect } from './messages.ts';
import { healthyDeadlineMs } from './startup.ts';
import { timelineEvent } from './transitions.ts';

/** Follows `docker pause` and `docker unpause`. A paused container is not ready, but is neither checked nor restarted. */
export function onPaused(c: ManagedContainer, isPaused: boolean, { nowMs }: Context): Effect[] {
  const { lifecycle } = c;
  if (lifecycle.phase !== 'running' || (lifecycle.isPaused ?? false) === isPaused) return [];
  const name = { name: c.identity.name };
  if (isPaused) {
    c.lifecycle = { ...lifecycle, isPaused };
    return [timelineEvent('container.paused', msg('runtime.paused', name))];
  }
  // Docker marks a paused container as unhealthy until its next check passes, so that status must not restart it.
  const health = c.checkedBy === 'engine' ? ({ health: 'starting', isReady: false } as const) : {};
  const isStarting = c.checkedBy === 'engine' || lifecycle.startupEndMs !== undefined;
  c.lifecycle = {
    ...lifecycle,
    ...health,
    isPaused,
    startupEndMs: isStarting ? nowMs + healthyDeadlineMs(c) : undefined,
  };
  return [timelineEvent('container.unpaused', msg('runtime.unpaused', name))];
}
