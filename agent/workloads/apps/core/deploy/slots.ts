import type { HostId } from '../../../../../protocol/ids.ts';
import { isPrimary } from '../../../../../protocol/workloads/held-roles.ts';
import {
  byKeepPriority,
  isObserved,
  isReachable,
  isSettled,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';

/** One desired replica and its containers. */
export interface Slot {
  readonly replica: number;
  /** An open slot should run the deployed version. A closed slot keeps its current version. */
  readonly isOpen: boolean;
  /** The container to keep: it runs an acceptable version, on a host where it may stay. */
  readonly desired: PlacedContainer | undefined;
  /** The container to replace. It stays until its replacement is proven. */
  readonly outgoing: PlacedContainer | undefined;
  /** True if the outgoing container must leave its host, as opposed to only being outdated. */
  readonly isMoving: boolean;
  /** True if the replica was awarded, but its host has not reported it yet. */
  readonly isPending: boolean;
  /** True if a container of the replica is being removed. It holds its ports and volumes until it is gone. */
  readonly isLeaving: boolean;
}

export type ExcessReason = 'duplicate' | 'surplus' | 'old-version' | 'moved';

export interface Excess {
  readonly container: PlacedContainer;
  readonly why: ExcessReason;
}

export interface SlotsInput {
  readonly replicas: number;
  /** The numbers of the desired replicas, if they are fixed as in a global app. */
  readonly numbers?: ReadonlySet<number> | undefined;
  /** True if the replicas must be numbered from 0 without gaps. */
  readonly isSequential?: boolean;
  readonly usesSlots?: boolean | undefined;
  /** The number of open slots. Undefined means all. */
  readonly open: number | undefined;
  /** The replicas to open first (canaries). */
  readonly first: readonly number[];
  /** The containers to arrange. Excludes those that failed, are being removed, or were given up with their lost host. */
  readonly counted: readonly PlacedContainer[];
  readonly leaving: readonly PlacedContainer[];
  readonly pending: ReadonlySet<number>;
  /** The replicas that have ended in the deployed version. They keep their slots without a container. */
  readonly ended: ReadonlySet<number>;
  /** The replicas that users have stopped. They keep their numbers without a container. */
  readonly stopped?: readonly number[];
  /** Checks whether a container disagrees with its replica about a user's stop. Of duplicates, it is kept last. */
  readonly contradictsStops?: (container: PlacedContainer) => boolean;
  readonly opensUnreadyFirst: boolean;
  /** Checks whether a container runs the deployed version. */
  readonly isNew: (container: PlacedContainer) => boolean;
  /** Checks whether a container must move to another host. */
  readonly mustMove: (container: PlacedContainer) => boolean;
}

/**
 * Assigns an app's containers to its desired replicas, by replica number. Two containers with the same number are either a
 * replacement in progress or duplicates (a lost host came back, or two stewards acted at once). Of duplicates, the healthier or
 * older one is kept.
 *
 * @returns the slots in the order in which a rollout opens them, and the containers that belong in no slot
 */
export function arrangeSlots(input: SlotsInput): {
  readonly slots: readonly Slot[];
  readonly excess: readonly Excess[];
} {
  const rankOf = (c: PlacedContainer) => Number(input.contradictsStops?.(c) === true);
  const sorted = input.counted.toSorted((a, b) => rankOf(a) - rankOf(b) || byKeepPriority(a, b));
  const byReplica = Map.groupBy(sorted, (c) => c.replica);
  const kept = input.numbers ?? chooseReplicas(input, byReplica);
  const surplus = [...byReplica].flatMap(([replica, all]) => (kept.has(replica) ? [] : all));
  const order = openingOrder(input, kept, byReplica);
  const leaving = new Set(input.leaving.filter(isReachable).map((c) => c.replica));
  const excess: Excess[] = surplus.map((container) => ({ container, why: 'surplus' }));
  const slots = order.map((replica, index): Slot => {
    const isOpen = index < (input.open ?? order.length);
    const { desired, outgoing, others } = classifyContainers(byReplica.get(replica) ?? [], isOpen, input);
    excess.push(...others);
    const isMoving = outgoing !== undefined && input.mustMove(outgoing);
    const isPending = input.pending.has(replica);
    const isLeaving = leaving.has(replica);
    return { replica, isOpen, desired, outgoing, isMoving, isPending, isLeaving };
  });
  return { slots, excess };
}

const isLivePrimary = (c: PlacedContainer): boolean => isPrimary(c) && isReachable(c);

/** Leaves out the containers that should stay, unless all should. */
const sparing = (all: readonly PlacedContainer[], isSpared: (container: PlacedContainer) => boolean) =>
  all.every(isSpared) ? all : all.filter((c) => !isSpared(c));

/** Chooses the numbers of the desired replicas: first those that have containers, then the lowest free numbers. */
function chooseReplicas(
  input: SlotsInput,
  byReplica: ReadonlyMap<number, readonly PlacedContainer[]>,
): ReadonlySet<number> {
  const lowest = [...Array(input.replicas).keys()];
  // After a stop-first, a replica would fill a gap in the numbers, and so lose the files and names that belong to its own number.
  const avoidsGaps =
    (input.usesSlots || input.counted.some((c) => c.changedFiles)) &&
    lowest.every((replica) => byReplica.get(replica)?.some(isSettled));
  if (input.isSequential || avoidsGaps) return new Set(lowest);
  const onlyPending = [...input.pending, ...input.ended, ...(input.stopped ?? [])]
    .filter((replica) => !byReplica.has(replica))
    .sort((a, b) => a - b);
  const best = [...byReplica.values()].flatMap((all) => all.find((c) => !input.mustMove(c)) ?? all[0] ?? []);
  const isUpdated = ({ replica }: PlacedContainer) =>
    input.open !== undefined && byReplica.get(replica)?.some((c) => input.isNew(c) && isSettled(c)) === true;
  const dropped = new Set(chooseSurplus(best, input, isUpdated).map((c) => c.replica));
  const kept = new Set([...byReplica.keys()].filter((replica) => !dropped.has(replica)));
  for (const replica of onlyPending) if (kept.size < input.replicas) kept.add(replica);
  for (let replica = 0; kept.size < input.replicas; replica++) kept.add(replica);
  return kept;
}

/**
 * Chooses the containers to remove when there are too many: first those that must move anyway, then those that are not known to be ready,
 * then those on the hosts with the most replicas, so that the rest stay spread. Within each class, the lowest-ranked goes first.
 * A primary stays if another replica can go, and then so does a replica that a rollout has already updated.
 */
function chooseSurplus(
  all: readonly PlacedContainer[],
  { replicas: wanted, mustMove }: SlotsInput,
  isUpdated: (container: PlacedContainer) => boolean,
): PlacedContainer[] {
  const left = [...all].sort(byKeepPriority);
  const surplus: PlacedContainer[] = [];
  while (left.length > wanted) {
    const perHost = new Map<HostId, number>();
    for (const c of left) perHost.set(c.hostId, (perHost.get(c.hostId) ?? 0) + 1);
    const candidates = sparing(sparing(left, isLivePrimary), isUpdated);
    const most = Math.max(...candidates.map((c) => perHost.get(c.hostId) ?? 0));
    const victim =
      candidates.findLast(mustMove) ??
      candidates.findLast((c) => !isSettled(c) || !isObserved(c)) ??
      candidates.findLast((c) => perHost.get(c.hostId) === most);
    if (victim === undefined) break;
    surplus.push(victim);
    left.splice(left.indexOf(victim), 1);
  }
  return surplus;
}

/**
 * Orders the replicas for a rollout: canaries, those that already run the new version, the rest, the primary, and last those on lost hosts,
 * which cannot test the version. Ties are broken by replica number, so the order is stable.
 */
function openingOrder(
  input: SlotsInput,
  kept: ReadonlySet<number>,
  byReplica: ReadonlyMap<number, readonly PlacedContainer[]>,
): readonly number[] {
  const chosen = new Set(input.first);
  const hasNew = (replica: number) => (byReplica.get(replica) ?? []).some(input.isNew);
  const isOnLostHost = (replica: number) => byReplica.get(replica)?.every((c) => !isReachable(c)) === true;
  const rankOf = (replica: number) => {
    if (chosen.has(replica)) return 0;
    if (hasNew(replica) || input.ended.has(replica)) return 1;
    if (byReplica.get(replica)?.some(isLivePrimary)) return 4;
    // A replica that is down and is not replaced would use up `maxUnavailable` until its turn came.
    if (input.opensUnreadyFirst && byReplica.get(replica)?.some(isSettled) !== true) return 2;
    return isOnLostHost(replica) ? 5 : 3;
  };
  return [...kept].sort((a, b) => rankOf(a) - rankOf(b) || a - b);
}

function classifyContainers(all: readonly PlacedContainer[], isOpen: boolean, { isNew, mustMove }: SlotsInput) {
  const fits = (c: PlacedContainer) => !mustMove(c) && (!isOpen || isNew(c));
  const fitting = all.filter(fits);
  // A closed slot prefers its old-version container.
  const desired = (isOpen ? undefined : fitting.find((c) => !isNew(c))) ?? fitting[0];
  const outgoing = all.find((c) => !fits(c));
  const excessReason = (c: PlacedContainer): ExcessReason => {
    if (mustMove(c)) return 'moved';
    return isOpen && !isNew(c) ? 'old-version' : 'duplicate';
  };
  const others = all
    .filter((c) => c !== desired && c !== outgoing)
    .map((container) => ({ container, why: excessReason(container) }));
  return { desired, outgoing, others };
}
