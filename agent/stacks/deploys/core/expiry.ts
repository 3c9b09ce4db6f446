import { limits } from '../../../../protocol/limits.ts';
import type { DeployState, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { offSinceMs } from './outages.ts';
import { runningOperationOf } from './stacks.ts';

// Two timers can remove a stack: the time to live that a deploy gave it, and the end of its time in the bin.

/** Returns the current time, without the steps that the clock has made since `start`. */
type NowSinceMs = (start: string) => number;

/** Returns the time until a timer removes a stack, which is negative if that is overdue. It is infinite without a timer, and during a removal. */
export function timeToExpiryMs(view: CatalogView, stack: string, nowSinceMs: NowSinceMs): number {
  const { deploys, stop } = readStack(view, stack) ?? {};
  if (runningOperationOf(view, stack)?.kind === 'stack-remove') return Infinity;
  return Math.min(
    deploys?.expiresAt ? timeToLiveMs(view, deploys, nowSinceMs) : Infinity,
    stop?.bin ? timeInBinMs(view, stop.bin, nowSinceMs) : Infinity,
  );
}

/** Returns when a stack leaves the bin. That is later by the time for which the whole mesh has been off. */
export const endOfBinMs = (view: CatalogView, removedAt: string): number =>
  Date.parse(removedAt) + limits.stackBinMs + offSinceMs(view, removedAt);

/** Returns the time that a stack has left in the bin. Steps of the clock since its removal do not count. */
export const timeInBinMs = (
  view: CatalogView,
  { removedAt }: { readonly removedAt: string },
  nowSinceMs: NowSinceMs,
): number => endOfBinMs(view, removedAt) - nowSinceMs(removedAt);

/** Returns the time until a stack expires, or NaN if it never does. Steps of the clock since its last operation do not count. */
export const timeToLiveMs = (view: CatalogView, stack: DeployState, nowSinceMs: NowSinceMs): number =>
  Date.parse(stack.expiresAt ?? '') - nowSinceMs((readOperation(view, stack.operationId) ?? stack).createdAt);

/**
 * Checks whether a stack expires only when the writes of all members are known. A user may have cancelled its time to live, or undeleted
 * it, through a member that is cut off. Forks and previews do not wait, because they are made to be thrown away.
 */
export const waitsForAllMembers = ({ fork, preview }: StackRecord): boolean => (fork ?? preview) === undefined;
