import type { HostId } from '../../../../protocol/ids.ts';

/**
 * A member's response to a request for a lease. `unsure`: its agent has just started, and does not know whether the agent before it
 * has voted against the host. Votes are not stored, because a full disk must not stop a failover.
 */
export type Grant = 'granted' | 'unsure' | 'refused';

/** What the host of a set knows after it has asked for a lease. */
export interface LeaseRound {
  readonly grants: ReadonlyMap<HostId, Grant>;
  readonly memberCount: number;
  /** The members that could promote the standby. Empty if that is not known, as for a standby on a worker. */
  readonly promoters: readonly HostId[];
  /** Whether the set is known not to be failing over by a vote: its lease is still valid, or it fails over only by hand. */
  readonly isSafeFromVotes: boolean;
  /** Whether the promoters alone may extend the lease. */
  readonly canExtend: boolean;
}

/**
 * Decides whether a host has got its lease. An `unsure` member counts only if a vote that it has forgotten cannot lead to a promotion.
 * That holds if the promoters agree too, because a request for a lease ends their attempt. So a restart of all agents stops no writer.
 */
export function isLeaseGranted({ grants, memberCount, promoters, isSafeFromVotes, canExtend }: LeaseRound): boolean {
  const agrees = (hostId: HostId) => (grants.get(hostId) ?? 'refused') !== 'refused';
  const hasPromoters = promoters.length > 0 && promoters.every(agrees);
  if (canExtend && hasPromoters) return true;
  const counts = (grant: Grant) => grant === 'granted' || (grant === 'unsure' && (isSafeFromVotes || hasPromoters));
  return 2 * [...grants.values()].filter(counts).length > memberCount;
}
