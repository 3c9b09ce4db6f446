import {
  isReachable,
  isSettled,
  type MeshConditions,
  type PlacedContainer,
} from '../../../hosts/core/placed-container.ts';
import type { Slot } from './slots.ts';

/** Controls how fast, and in which order, containers are replaced. */
export interface Pace {
  /** The number of replicas replaced at a time. */
  readonly batch: number;
  /** The number of replicas that replacements may make unavailable. */
  readonly maxUnavailable: number;
  /** Stop old containers before their replacements start. Moves are exempt, because they may not find another host. */
  readonly stopFirst: boolean;
  /** The rollout is paused, so no more replicas change version. Moves to other hosts continue. */
  readonly isPaused: boolean;
  /** Keep old-version containers: the rollout is paused, or blue-green is waiting until all new containers are proven. */
  readonly isReleaseHeld: boolean;
  /** The rollout is reverting, so outgoing containers that are not ready can be removed at once. */
  readonly isReverting: boolean;
  /** A recent move found no host. Moves then come last, so that they do not use up the batch of a rollout. */
  readonly areMovesStuck: boolean;
}

export interface ExchangeInput {
  readonly slots: readonly Slot[];
  readonly pace: Pace;
  readonly replicas: number;
  readonly isProven: (container: PlacedContainer) => boolean;
  readonly takesContainers: MeshConditions['takesContainers'];
}

export interface Exchange {
  /** The slots that start a new container beside the old one. */
  readonly starts: readonly Slot[];
  readonly removals: readonly {
    readonly container: PlacedContainer;
    readonly why: 'old-version' | 'moved' | 'stop-first';
  }[];
  /** The number of replicas being replaced, including those that begin with this step. */
  readonly inExchange: number;
}

/**
 * Returns the next replacements to start and the outgoing containers to remove. An outgoing container is removed once its
 * replacement is proven. With `stopFirst` it is removed earlier, but only while at least `replicas - maxUnavailable` replicas
 * stay available according to the hosts' latest reports.
 */
export function exchange({ slots, pace, replicas, isProven, takesContainers }: ExchangeInput): Exchange {
  const starts: Slot[] = [];
  const removals: Exchange['removals'][number][] = [];
  const isUnderWay = ({ fit, outgoing, isOpen, isPending, isLeaving }: Slot): boolean =>
    isPending ||
    isLeaving ||
    (fit !== undefined && isReachable(fit) && (outgoing !== undefined || (isOpen && !isProven(fit))));
  // The unfinished replacements of a paused rollout do not count, so that they cannot block a drain.
  let inExchange = slots.filter((slot) => isUnderWay(slot) && (slot.isMoving || !pace.isPaused)).length;
  let working = slots.filter(({ fit, outgoing }) => isAtWork(fit) || isAtWork(outgoing)).length;
  // Moves normally come first, because a drain has a deadline.
  const movesFirst = pace.areMovesStuck ? -1 : 1;
  const order = slots.toSorted((a, b) => movesFirst * (Number(b.isMoving) - Number(a.isMoving)));
  for (const slot of order) {
    const { fit, outgoing, isPending, isMoving } = slot;
    if (outgoing === undefined || !isReachable(outgoing)) continue;
    if (fit !== undefined) {
      if (isAtWork(fit) && isProven(fit) && (isMoving || !pace.isReleaseHeld))
        removals.push({ container: outgoing, why: isMoving ? 'moved' : 'old-version' });
      continue;
    }
    if (isPending) continue;
    if (pace.isReverting && !isAtWork(outgoing)) {
      removals.push({ container: outgoing, why: 'old-version' });
      continue;
    }
    if (inExchange >= pace.batch || (pace.isPaused && !isMoving)) continue;
    // A cordoned host would not accept the replacement, so stopping first would only lose the replica.
    if (!pace.stopFirst || isMoving || !takesContainers(outgoing.hostId)) {
      starts.push(slot);
      inExchange += 1;
      continue;
    }
    const isFree = !isAtWork(outgoing);
    if (!isFree && working - 1 < replicas - pace.maxUnavailable) continue;
    if (!isFree) working -= 1;
    removals.push({ container: outgoing, why: 'stop-first' });
    inExchange += 1;
  }
  return { starts, removals, inExchange };
}

/** Checks that the container is ready or was stopped by a user, and that its host is alive. */
const isAtWork = (container: PlacedContainer | undefined): boolean =>
  container !== undefined && isSettled(container) && container.hostStatus === 'alive';
