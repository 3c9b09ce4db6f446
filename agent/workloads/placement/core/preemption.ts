import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { outranks, type Rank } from '../../../../protocol/workloads/priority.ts';
import type { AuctionOutcome, Placement } from './auction-types.ts';
import { describeDisplaced, displacedBy } from './displacement-cost.ts';
import type { Offer } from './types.ts';
import { isLackOfRoom } from './victims.ts';

const HOSTS_NAMED_MAX = 16;

/**
 * Checks whether an auction has found no room, so that a preemption may follow. Room that another auction holds may yet be
 * released. That is not believed of a worker or of a host that does not respond, because one of them could block every preemption.
 */
export const lacksRoom = ({ kind, refusals }: AuctionOutcome, isTrusted: (hostId: HostId) => boolean): boolean =>
  kind === 'unplaceable' &&
  refusals.some(isLackOfRoom) &&
  refusals.every(({ transient, rule, hostId }) => !transient || rule === 'no-answer' || !isTrusted(hostId));

/** Selects the containers that hold room and have a lower rank. Only their host knows which of them it can stop. */
export const outrankedAmong = <Container extends ContainerState>(
  containers: readonly Container[],
  rank: Rank,
  teamOf: (stack: string) => string | undefined,
): Container[] =>
  containers.filter(
    ({ memoryBytes, priority, stack }) => memoryBytes > 0 && outranks(rank, { priority, team: teamOf(stack) }),
  );

/** Returns the note that explains what the awards of a round displace, if anything. */
export function preemptionNotes(offers: readonly Offer[], placed: readonly Placement[]): Message[] {
  const hosts = offers.flatMap((offer) => {
    const count = placed.filter(({ hostId }) => hostId === offer.hostId).length;
    const { normal, batch } = displacedBy(offer, count);
    return normal + batch === 0 ? [] : describeDisplaced(offer, count);
  });
  return hosts.length === 0 ? [] : [msg('priorities.note', { hosts: hosts.slice(0, HOSTS_NAMED_MAX) })];
}

/** Combines an auction with the preemption that followed it for `asked` of its missing replicas. */
export function withSecondAuction(
  first: AuctionOutcome,
  second: AuctionOutcome,
  asked: readonly number[],
): AuctionOutcome {
  const missing = [...first.missing.filter((replica) => !asked.includes(replica)), ...second.missing];
  return {
    ...second,
    kind: second.kind === 'placed' && missing.length > 0 ? 'unplaceable' : second.kind,
    placed: [...first.placed, ...second.placed],
    unknown: [...first.unknown, ...second.unknown],
    decisions: [...first.decisions, ...second.decisions],
    missing,
  };
}
