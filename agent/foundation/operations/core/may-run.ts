import { isDead, isDown } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';

/** How many members a steward must reach to run an operation. */
export type Quorum = 'majority' | 'half' | 'none';

/** What a member knows about the others. */
export interface Reach {
  readonly hasMajority: boolean;
  /** Whether it has just lost contact with most hosts. */
  readonly isIsolated: boolean;
  /** All members, including itself. `sinceMs` is the time of day at which the status began. */
  readonly members: readonly { readonly status: Liveness; readonly sinceMs: number }[];
  isUp(hostId: HostId): boolean;
}

/**
 * Decides whether this side of a partition runs an operation. A minority would see steps fail, and undo what the majority has done.
 * So it runs only what began after it lost contact, which the other side does not know, and work on a host that it can reach.
 */
export function mayRun(
  { createdAt, hostId }: Pick<SequentialRecord, 'createdAt' | 'hostId'>,
  quorum: Quorum,
  { hasMajority, isIsolated, members, isUp }: Reach,
): boolean {
  if (quorum === 'none') return true;
  if (hasMajority || quorum === 'majority') return hasMajority;
  if (hostId !== undefined && isUp(hostId)) return true;
  const dead = members.filter(({ status }) => isDead(status));
  const hasHalf = members.filter(({ status }) => !isDown(status)).length * 2 >= members.length;
  return (hasHalf && !isIsolated) || dead.every(({ sinceMs }) => sinceMs <= Date.parse(createdAt));
}
