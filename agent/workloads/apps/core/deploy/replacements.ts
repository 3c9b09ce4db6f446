import { isAlive } from '../../../../../protocol/foundation/host-status.ts';
import { isPrimary } from '../../../../../protocol/workloads/held-roles.ts';
import {
  isReachable,
  type MeshConditions,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';
import { isAtRest, replicaStateOf } from '../replica-state.ts';
import type { Slot } from './slots.ts';

/** Controls how fast, and in which order, containers are replaced. */
export interface Pace {
  /** The number of replicas replaced at a time. */
  readonly batch: number;
  /** The number of replicas that replacements may make unavailable. */
  readonly maxUnavailable: number;
  /** Stop old containers before their replacements start. Moves without volumes are exempt, because they may not find another host. */
  readonly stopFirst: boolean;
  /** The rollout is paused, so no more replicas change version. Moves to other hosts continue. */
  readonly isPaused: boolean;
  /** Keep old-version containers: the rollout is paused, or blue-green is waiting until all new containers are proven. */
  readonly mustKeepOld: boolean;
  /** The rollout is reverting, so outgoing containers that are not ready can be removed at once. */
  readonly isReverting: boolean;
  /** A recent move found no host. Moves then come last, so that they do not use up the batch of a rollout. */
  readonly areMovesStuck: boolean;
  /** A replica that a user or a volume move has stopped uses up `maxUnavailable`, because the others may need a majority. */
  readonly needsRunning?: boolean;
}

export interface ReplacementsInput {
  readonly slots: readonly Slot[];
  readonly pace: Pace;
  readonly replicas: number;
  readonly isProven: (container: PlacedContainer) => boolean;
  readonly takesContainers: MeshConditions['takesContainers'];
  /** Checks whether a container writes to a volume that its replacement must not use at the same time. */
  readonly isExclusive: (container: PlacedContainer) => boolean;
  /** Checks whether a replica has finished, so that it gets no container. */
  readonly hasEnded?: (slot: Slot) => boolean;
}

export interface Replacements {
  /** The slots that start a new container beside the old one. */
  readonly starts: readonly Slot[];
  readonly removals: readonly {
    readonly container: PlacedContainer;
    readonly why: 'old-version' | 'moved' | 'stop-first';
  }[];
  /** The number of replicas being replaced, including those that begin with this step. */
  readonly replacing: number;
}

/**
 * Returns the next replacements to start and the outgoing containers to remove. An outgoing container is removed once its
 * replacement is proven. With `stopFirst` it is removed earlier, but only while at least `replicas - maxUnavailable` replicas
 * stay available according to the hosts' latest reports. A primary waits for all other replacements, so that it fails over once, to a replica that stays.
 */
export function planReplacements({
  slots,
  pace,
  replicas,
  isProven,
  takesContainers,
  isExclusive,
  hasEnded,
}: ReplacementsInput): Replacements {
  const starts: Slot[] = [];
  const removals: Replacements['removals'][number][] = [];
  const isReplacing = ({ desired, outgoing, isOpen, isPending, isLeaving }: Slot): boolean =>
    isPending ||
    isLeaving ||
    (desired !== undefined && isReachable(desired) && (outgoing !== undefined || (isOpen && !isProven(desired))));
  // The unfinished replacements of a paused rollout do not count, so that they cannot block a drain.
  let replacing = slots.filter((slot) => isReplacing(slot) && (slot.isMoving || !pace.isPaused)).length;
  const isUp = (c: PlacedContainer | undefined) => isAvailable(c) && (c?.ready || !pace.needsRunning);
  let available = slots.filter(({ desired, outgoing }) => isUp(desired) || isUp(outgoing)).length;
  // Moves normally come first, because a drain has a deadline.
  const movesFirst = pace.areMovesStuck ? -1 : 1;
  const order = slots.toSorted((a, b) => movesFirst * (Number(b.isMoving) - Number(a.isMoving)));
  const goesBefore = (primary: Slot, other: Slot): boolean => {
    const { desired, outgoing, isMoving } = other;
    if (outgoing !== undefined && isPrimary(outgoing)) return false;
    if (other.isPending || other.isLeaving) return true;
    // A drain has a deadline, so it waits only for other moves.
    if (primary.isMoving && !isMoving) return false;
    if (isReplacing(other)) return true;
    // A replacement that has begun uses up the batch, so the others might never start.
    if (primary.desired !== undefined) return false;
    if (outgoing !== undefined) return isReachable(outgoing) && !(isMoving && pace.areMovesStuck);
    return other.isOpen && desired === undefined && hasEnded?.(other) !== true;
  };
  // Blue-green starts all replacements before it removes anything.
  const mustWait = (slot: Slot): boolean =>
    (slot.isMoving || !pace.mustKeepOld) && slots.some((other) => goesBefore(slot, other));
  for (const slot of order) {
    const { desired, outgoing, isPending, isMoving } = slot;
    if (outgoing === undefined || !isReachable(outgoing)) continue;
    if (isPrimary(outgoing) && mustWait(slot)) continue;
    if (desired !== undefined) {
      if (isAvailable(desired) && isProven(desired) && (isMoving || !pace.mustKeepOld))
        removals.push({ container: outgoing, why: isMoving ? 'moved' : 'old-version' });
      continue;
    }
    if (isPending) continue;
    if (pace.isReverting && !isAvailable(outgoing)) {
      removals.push({ container: outgoing, why: 'old-version' });
      continue;
    }
    if (replacing >= pace.batch || (pace.isPaused && !isMoving)) continue;
    // A cordoned host would not accept the replacement, so stopping first would only lose the replica.
    const isLeavingHost = isMoving || !takesContainers(outgoing.hostId);
    if (!pace.stopFirst || (isLeavingHost && !isExclusive(outgoing))) {
      starts.push(slot);
      replacing += 1;
      continue;
    }
    const isUnavailable = !isUp(outgoing);
    if (!isUnavailable && available - 1 < replicas - pace.maxUnavailable) continue;
    if (!isUnavailable) available -= 1;
    removals.push({ container: outgoing, why: 'stop-first' });
    replacing += 1;
  }
  return { starts, removals, replacing };
}

/** Checks that the container is ready or was stopped by a user, and that its host is alive. */
const isAvailable = (container: PlacedContainer | undefined): boolean =>
  container !== undefined && isAtRest(replicaStateOf({ container })) && isAlive(container.hostStatus);
