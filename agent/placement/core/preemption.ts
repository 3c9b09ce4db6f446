import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { outranks, type Rank } from '../../../protocol/priority.ts';
import type { ContainerState } from '../../../protocol/schemas/host.ts';
import type { AuctionOutcome, Placement } from './auction-types.ts';
import type { Displaced, Offer } from './types.ts';
import { isLackOfRoom } from './victims.ts';

const HOSTS_NAMED_MAX = 16;
const NONE: Displaced = { normal: 0, batch: 0 };

/**
 * Checks whether an auction has found no room, so that a preemption may follow. Room that another auction holds may yet be
 * released. That is not believed of a worker or of a host that does not respond, because one of them could block every preemption.
 */
export const lacksRoom = ({ kind, refusals }: AuctionOutcome, isWorker: (hostId: HostId) => boolean): boolean =>
  kind === 'unplaceable' &&
  refusals.some(isLackOfRoom) &&
  refusals.every(({ transient, rule, hostId }) => !transient || rule === 'no-answer' || isWorker(hostId));

/** Selects the containers that hold room and have a lower rank. Only their host knows which of them it can stop. */
export const outrankedAmong = <Container extends ContainerState>(
  containers: readonly Container[],
  rank: Rank,
  teamOf: (group: string) => string | undefined,
): Container[] =>
  containers.filter(
    ({ memoryBytes, priority, group }) => memoryBytes > 0 && outranks(rank, { priority, team: teamOf(group) }),
  );

const displacedBy = ({ displaced }: Offer, count: number): Displaced => displaced?.[count - 1] ?? NONE;

/**
 * Returns what each further replica on a host displaces, at the number of replicas for which that is least: one large victim may make
 * room for several. One `normal` victim costs more than any number of `batch` ones.
 */
export function displacementCost(offer: Offer, assigned: number, unassigned: number): number {
  if (offer.displaced === undefined) return 0;
  const costOf = ({ normal, batch }: Displaced) => normal * limits.containersPerHost * limits.replicas + batch;
  const before = costOf(displacedBy(offer, assigned));
  let least = Number.POSITIVE_INFINITY;
  for (let more = 1; more <= Math.min(unassigned, offer.slots - assigned); more++)
    least = Math.min(least, Math.max(0, costOf(displacedBy(offer, assigned + more)) - before) / more);
  return least;
}

/** Describes what a host would stop for a number of replicas. It names no app, because that may be another team's. */
export const describeDisplaced = (offer: Offer, count: number): Message =>
  msg('priorities.note-host', { host: offer.hostName, ...displacedBy(offer, count) });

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
export function withPreemption(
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
