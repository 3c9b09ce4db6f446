import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';

/** The part of every limit that only mesh admins can use. */
const ADMIN_RESERVE = 0.1;
/** A user gets less than a team, so that one user leaves room for the rest of the team. */
const DIVISORS = { team: 2, user: 3 } as const;

interface ShareInput {
  readonly capacity: number;
  /** The use of the whole limit, without this holder's. */
  readonly usedByOthers: number;
  readonly holder: 'team' | 'user' | 'admin';
  /** The number of teams in the mesh. With fewer than two, limits are not divided. */
  readonly teamCount: number;
}

/** Checks whether a host's limits are divided for a tenant. They always are for a user, but a single team's own work has no rival. */
export const isDivided = ({ user, teamCount }: Tenant): boolean => user !== undefined || teamCount > 1;

/**
 * Returns the most that one holder may have of a shared limit: a fixed part of what the others and the reserve leave. Idle teams
 * therefore cost nothing, and a team always leaves as much as it takes. This is the dynamic threshold of Choudhury and Hahne,
 * "Dynamic queue length thresholds for shared-memory packet switches" (1998).
 */
export function shareOf({ capacity, usedByOthers, holder, teamCount }: ShareInput): number {
  const available = capacity - usedByOthers;
  if (holder === 'admin' || teamCount <= 1) return Math.max(0, available);
  return Math.max(0, Math.ceil((available - Math.floor(capacity * ADMIN_RESERVE)) / DIVISORS[holder]));
}

/**
 * Works like `shareOf`, for a limit that others can overfill because some of its use is never refused. A quarter of the limit is divided
 * evenly as a minimum, so that no share falls to zero.
 */
export function shareWithMinimum(input: ShareInput): number {
  const { capacity, holder, teamCount } = input;
  if (holder === 'admin' || teamCount <= 1) return shareOf(input);
  return Math.max(shareOf(input), Math.ceil(capacity / 2 / DIVISORS[holder] / teamCount));
}
