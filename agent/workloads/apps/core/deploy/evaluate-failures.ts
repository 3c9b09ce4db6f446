/** What a running operation does after one of its containers failed. */
export type FailureVerdict = 'retry' | 'give-up';

/** The number of times a replica is placed before host-specific failures end the operation. */
const PLACEMENT_ATTEMPTS = 3;

/** Checks whether a failure may be the fault of its host, such as a failed pull, as opposed to the fault of the app. */
export const isLocalFailure = ({ code }: { readonly code: string }): boolean =>
  code !== 'container-exited' && code !== 'container-unhealthy';

/**
 * Decides whether to retry after containers failed. A container that exits or stays unhealthy would do so on any host, and its
 * host has already tried three times, so the operation gives up. A failed pull or an engine error may not recur on another host.
 */
export function evaluateFailures(
  failures: readonly { readonly code: string; readonly replica: number }[],
): FailureVerdict {
  if (!failures.every(isLocalFailure)) return 'give-up';
  const perReplica = new Map<number, number>();
  for (const f of failures) perReplica.set(f.replica, (perReplica.get(f.replica) ?? 0) + 1);
  return Math.max(0, ...perReplica.values()) >= PLACEMENT_ATTEMPTS ? 'give-up' : 'retry';
}
