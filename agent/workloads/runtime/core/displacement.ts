import type { Message } from '../../../../protocol/messages/message.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { type ManagedContainer, runsOnce } from './container.ts';
import type { Effect } from './messages.ts';
import { onPower, onRemove } from './power.ts';
import { timelineEvent, toFailed } from './transitions.ts';

/**
 * Checks whether a container could return as it is, apart from its data. One that a user has stopped would return running. A job's
 * `retries` are those that its run has left.
 */
export const canBeDisplaced = (c: ManagedContainer): boolean =>
  c.wanted === 'running' && (!runsOnce(c) || (c.identity.spec.retries ?? 0) > 0);

/** Stops a container gracefully. A replica is removed, so that its steward places it again. A job stays, for its result and logs. */
export function onDisplace(c: ManagedContainer, why: Message, ctx: Context): Effect[] {
  const { lifecycle } = c;
  if (c.isFreed || c.displacement !== undefined || lifecycle.phase === 'removing') return [];
  c.displacement = why;
  const event = timelineEvent('container.displaced', why);
  if (!runsOnce(c)) return [event, ...onRemove(c, 'displaced')];
  if (lifecycle.phase !== 'claimed' && lifecycle.phase !== 'pulling')
    return [event, ...onPower(c, 'stop', undefined, ctx)];
  return [
    event,
    { type: 'abandon', call: lifecycle.call },
    ...toFailed(c, { code: 'create-failed', detail: why }, ctx),
  ];
}
