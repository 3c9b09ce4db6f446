import type { ContainerId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { outranks, type Rank } from '../../../../protocol/workloads/priority.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { type Ledger, type Size, sizeOf, totals } from './ledger.ts';
import { type Limit, slotLimits } from './slot-limits.ts';
import type { Ask, Displaced, Requirement } from './types.ts';

/** A container that its host can stop for a replica that outranks it. */
export interface Displaceable extends Rank {
  readonly containerId: ContainerId;
  /** It is being removed anyway, so waiting for its room displaces nothing. */
  readonly isLeaving: boolean;
}

/** The order in which containers give up their room. */
const TIERS = ['leaving', 'batch', 'normal'] as const;

interface Victim extends Size {
  readonly containerId: ContainerId;
  readonly tier: (typeof TIERS)[number];
}

/** The containers that an ask may displace. */
interface Candidates {
  readonly open: readonly Victim[];
  /** Also those that are part of another preemption. */
  readonly all: readonly Victim[];
}

export const isLackOfRoom = ({ rule }: Pick<Limit, 'rule'>): boolean =>
  rule === 'insufficient-memory' || rule === 'insufficient-cpu';

function tierOf({ isLeaving, priority }: Displaceable): Victim['tier'] {
  if (isLeaving) return 'leaving';
  return priority === 'batch' ? 'batch' : 'normal';
}

/** Selects the containers that the asking replica outranks. It never stops one of its own app. */
export function candidatesOf(
  ledger: Ledger,
  { requirement, preemption }: Ask,
  displaceable: readonly Displaceable[],
): Candidates {
  const all = displaceable.flatMap((each): Victim[] => {
    const { containerId, isLeaving } = each;
    const claim = ledger.claims.get(containerId);
    if (claim === undefined || preemption === undefined) return [];
    if (claim.appUid === requirement.appUid ? !isLeaving : !outranks(preemption, each)) return [];
    return [{ containerId, tier: tierOf(each), ...sizeOf(ledger, [containerId]) }];
  });
  const taken = new Set([
    ...[...ledger.reservations.values()].flatMap(({ victims = [] }) => victims.flat()),
    ...ledger.handovers.flatMap(({ victims, successors }) => [...victims, ...successors]),
  ]);
  return { all, open: all.filter(({ containerId }) => !taken.has(containerId)) };
}

/**
 * Works like `slotLimits`, but counts the memory and CPU of the candidates as free. All other rules still count them: a preemption
 * takes no port from another app, and overrides no affinity.
 */
export function limitsWithout(ledger: Ledger, requirement: Requirement, { open, all }: Candidates): Limit[] {
  const without = (victims: readonly Victim[]): Limit[] => {
    const claims = new Map(ledger.claims);
    for (const { containerId } of victims) claims.delete(containerId);
    return slotLimits({ ...ledger, claims }, requirement).filter(isLackOfRoom);
  };
  const unheld = without(all);
  const room = without(open).map((limit, at) => ({
    ...limit,
    slotsUnheld: unheld[at]?.slotsUnheld ?? 0,
    message: msg('priorities.not-enough', { limit: limit.message }),
  }));
  return [...room, ...slotLimits(ledger, requirement).filter((limit) => !isLackOfRoom(limit))];
}

/** Chooses the victims for each number of replicas from 1 to `slots`. The limits of `limitsWithout` must allow that many. */
export function chooseVictims(
  ledger: Ledger,
  { memoryReservationBytes, cpuMilli }: Requirement,
  { open }: Candidates,
  slots: number,
): { readonly victims: ContainerId[][]; readonly displaced: Displaced[] } {
  const { promisedBytes, heldBytes, promisedCpuMilli, heldCpuMilli } = totals(ledger);
  const freeBytes = ledger.capacity.allocatableBytes - promisedBytes - heldBytes;
  const freeCpuMilli = ledger.capacity.cpuMilli - promisedCpuMilli - heldCpuMilli;
  const sets = Array.from({ length: slots }, (_, at) =>
    cheapestSet(open, {
      bytes: (at + 1) * memoryReservationBytes - freeBytes,
      cpuMilli: cpuMilli === 0 ? 0 : (at + 1) * cpuMilli - freeCpuMilli,
    }),
  );
  const count = (set: readonly Victim[], wanted: Victim['tier']) => set.filter(({ tier }) => tier === wanted).length;
  return {
    victims: sets.map((set) => set.map(({ containerId }) => containerId)),
    displaced: sets.map((set) => ({ normal: count(set, 'normal'), batch: count(set, 'batch') })),
  };
}

/**
 * Covers a shortage with as few `normal` replicas as possible, and then with as few `batch` replicas as possible. Of those that are
 * equally useful, it takes the smallest and then the newest. If memory and CPU are both short, a smaller set may exist, but every
 * member of the result is needed.
 */
function cheapestSet(candidates: readonly Victim[], shortage: Size): Victim[] {
  const part = (amount: number, of: number) => (of > 0 ? Math.min(1, amount / of) : 0);
  const useOf = ({ bytes, cpuMilli }: Victim) => part(bytes, shortage.bytes) + part(cpuMilli, shortage.cpuMilli);
  const ordered = candidates.toSorted(
    (a, b) =>
      TIERS.indexOf(a.tier) - TIERS.indexOf(b.tier) ||
      useOf(b) - useOf(a) ||
      a.bytes - b.bytes ||
      compareText(b.containerId, a.containerId),
  );
  const left = { ...shortage };
  const taken: Victim[] = [];
  for (const victim of ordered) {
    if (left.bytes <= 0 && left.cpuMilli <= 0) break;
    taken.push(victim);
    left.bytes -= victim.bytes;
    left.cpuMilli -= victim.cpuMilli;
  }
  return taken.reverse().filter(({ bytes, cpuMilli }) => {
    if (left.bytes + bytes > 0 || left.cpuMilli + cpuMilli > 0) return true;
    left.bytes += bytes;
    left.cpuMilli += cpuMilli;
    return false;
  });
}
