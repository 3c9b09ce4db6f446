import type { ContainerId, HostId, OperationId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import type { App, Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import {
  canReplace,
  DEFAULT_HOST_LOSS,
  isConfirmedMissing,
  isGone,
  isReachable,
  isSettled,
  type MeshConditions,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';
import { type Pace, planReplacements } from './replacements.ts';
import { separateEnded } from './separate-ended.ts';
import { arrangeSlots, type ExcessReason, type Slot } from './slots.ts';
import type { ReplicaVolumes, VersionVolumes } from './version-volumes.ts';

/** A next step for one deployment of an app. */
type Action = PlaceAction | RemoveAction;

export interface PlaceAction extends ReplicaVolumes {
  readonly type: 'place';
  readonly version: number;
  readonly replicas: readonly number[];
  /** Global apps only: the host of each of `replicas`, in the same order. */
  readonly hosts?: readonly HostId[];
  /** The hosts that these replicas are moving away from. */
  readonly avoid: readonly HostId[];
  /** Containers that are being replaced or removed. Placement spreads the replicas as if these were already gone. */
  readonly leaving: readonly ContainerId[];
  /** True if old containers keep running until these replicas are ready. */
  readonly isReplacement: boolean;
}

export interface RemoveAction {
  readonly type: 'remove';
  readonly hostId: HostId;
  readonly containerId: ContainerId;
  readonly why: ExcessReason | 'undeployed' | 'failed' | 'stop-first';
}

/** Ties each replica of a global app to one host. */
export interface Pins {
  /** The host of each desired replica, by replica number. */
  readonly hosts: ReadonlyMap<number, HostId>;
  /** The hosts that cannot run the version that a rollout started from. They get the new version at once. */
  readonly withoutOrigin: ReadonlySet<HostId>;
}

export interface PlanInput {
  readonly pins?: Pins | undefined;
  /** True if unhealthy containers keep running, so that a rollout must begin with them. */
  readonly opensUnreadyFirst?: boolean;
  /** True if replicas are known by `{{.Task.Slot}}`, so that scaling down removes the highest numbers. */
  readonly usesSlots?: boolean;
  /** True if a replacement takes over files, so that stop-first applies to moves too. */
  readonly hasWritableFiles?: boolean;
  readonly app: App;
  readonly deployment: Deployment;
  /**
   * The hash of the version's spec, or undefined if the version record is unreadable. The version number is not enough, because
   * both sides of a partition may have given the same number to different specs.
   */
  readonly specHash: string | undefined;
  /** The version that recreates the closed replicas of a rollout. If its record is unreadable, the deployed version is used. */
  readonly origin: number | undefined;
  readonly volumesOf: (version: number) => VersionVolumes;
  /** The age of the running operation, or undefined if there is none. */
  readonly operationAgeMs: number | undefined;
  /** All known containers of this app in this cluster, including those on lost hosts. */
  readonly containers: readonly PlacedContainer[];
  /** Replicas that were awarded, but that their hosts have not reported yet. */
  readonly pending: readonly { readonly replica: number; readonly hostId: HostId }[];
  readonly conditions: MeshConditions;
  /** Checks whether a container has been ready for at least `minHealthyMs`. */
  readonly isProven: (container: PlacedContainer) => boolean;
  readonly pace: Pace;
}

export interface Plan {
  readonly actions: readonly Action[];
  /** True if every desired replica is ready, and no other container of the deployment remains on a reachable host. */
  readonly isSettled: boolean;
  /** The number of open replicas that have been ready for at least `minHealthyMs`. */
  readonly proven: number;
  readonly open: number;
  /** The placements that will follow the `stop-first` removals among `actions`. */
  readonly afterStops: readonly PlaceAction[];
  /** The desired replicas, in the order in which a rollout opens them. */
  readonly order: readonly number[];
  /** The number of replicas being replaced, including `starts`. */
  readonly replacing: number;
  /** The number of replacements that this plan starts. */
  readonly starts: number;
  /** The number of desired replicas that are waiting for a lost host, or for a lost volume. */
  readonly onLostHosts: number;
  /** Containers that should leave their host or be replaced, but cannot because of their volumes. */
  readonly heldByVolumes: readonly PlacedContainer[];
}

/** Checks whether a container runs the deployed version. The spec hash is compared too, if it is known. */
export const isOfDeployed = ({ deployment, specHash }: PlanInput, container: PlacedContainer): boolean =>
  container.version === deployment.version && (specHash === undefined || container.specHash === specHash);

/** Compares the desired state of a deployment with what its hosts report, and returns the next actions. */
export function planDeployment(input: PlanInput): Plan {
  const { deployment, conditions, volumesOf } = input;
  const { rollout } = deployment;
  const { ended, containers, hasEnded, leftovers } = separateEnded(input);
  const { isFailoverForbidden } = volumesOf(deployment.version);
  const policy = isFailoverForbidden
    ? ({ replace: 'never', afterMs: 0 } as const)
    : (input.app.onHostLoss ?? DEFAULT_HOST_LOSS);
  const volumeHostOf = (c: PlacedContainer): HostId | undefined => volumesOf(c.version).of(c.replica).volumeHost;
  const isOnVolumeHost = (c: PlacedContainer): boolean => volumeHostOf(c) === c.hostId;
  // After a move, a restore or a partition, a container may be on a host that no longer holds its volumes.
  const isMisplaced = (c: PlacedContainer): boolean => (volumeHostOf(c) ?? c.hostId) !== c.hostId;
  const isNew = (c: PlacedContainer): boolean => isOfDeployed(input, c);
  const mustMove = (c: PlacedContainer): boolean => conditions.mustLeave(c) && !isOnVolumeHost(c);
  // A replacement would run, so a stopped container waits for its lost host, until a user deploys the app or drains that host.
  const staysStopped = (c: PlacedContainer): boolean =>
    c.wanted === 'stopped' && isNew(c) && rollout === undefined && !conditions.mustLeave(c);
  const live = containers.filter(
    (c) =>
      !isGone(c) && !isMisplaced(c) && (isOnVolumeHost(c) || staysStopped(c) || !canReplace(c, policy, conditions)),
  );
  const reached = new Set(live.filter(isReachable).map(({ replica }) => replica));
  // If a replica has containers on both a lost and a reachable host, continue with the reachable one.
  const counted = live.filter((c) => isOnVolumeHost(c) || !isOnLostHost(c, conditions) || !reached.has(c.replica));
  const misplaced = containers.filter((c) => !isGone(c) && isMisplaced(c));
  const removing = [...containers.filter((c) => c.phase === 'removing'), ...misplaced];
  const { slots, excess: unslotted } = arrangeSlots({
    ended,
    opensUnreadyFirst: input.pins !== undefined || input.opensUnreadyFirst === true,
    replicas: deployment.replicas,
    numbers: input.pins && new Set(input.pins.hosts.keys()),
    usesSlots: input.usesSlots,
    // An old replica that is tied to a lost host by its own volume must not take the place of a lower number.
    isSequential: [deployment, ...counted.filter((c) => !isReachable(c))].some(
      ({ version }) => volumesOf(version).isPerReplica,
    ),
    open: rollout?.open,
    first: rollout?.first ?? [],
    counted,
    leaving: removing,
    pending: new Set(input.pending.map(({ replica }) => replica)),
    isNew,
    mustMove,
  });
  const excess = [...unslotted, ...leftovers(slots)];
  // An operation does not wait for an unhealthy container that it did not start, because nothing will replace that one.
  const isExempt = (slot: Slot): boolean =>
    hasEnded(slot) ||
    (slot.desired?.isLeftUnhealthy === true && slot.desired.operationId !== deployment.operationId && !slot.outgoing);
  const openSlots = slots.filter(({ isOpen }) => isOpen);
  // A container that only needs to move already runs the right version, so it counts until it is replaced.
  const upToDateOf = ({ desired, outgoing }: Slot) =>
    desired ?? (outgoing !== undefined && isNew(outgoing) ? outgoing : undefined);
  // Replicas on lost hosts count as done only if the version runs on a reachable host. Otherwise it is untested.
  const isVersionTested = input.pace.isReverting || openSlots.some((slot) => isOnReachableHost(upToDateOf(slot)));
  const wereProven = input.pace.isReverting || (rollout !== undefined && rollout.proven >= rollout.open);
  // A replica whose host was removed has no container left. It waits for its volume, whichever version it is to run.
  const awaitsVolume = ({ replica, desired, outgoing, isPending }: Slot): boolean => {
    const { volumeRefusal } = volumesOf(deployment.version).of(replica);
    return (desired ?? outgoing) === undefined && !isPending && volumeRefusal !== undefined && !conditions.isolated;
  };
  const isProven = (slot: Slot): boolean => {
    if (isExempt(slot) || (input.pace.isReverting && awaitsVolume(slot))) return true;
    const upToDate = upToDateOf(slot);
    if (upToDate === undefined) return isVersionTested && isOnLostHost(slot.outgoing, conditions);
    return isOnLostHost(upToDate, conditions) ? wereProven : isAvailable(upToDate) && input.isProven(upToDate);
  };
  const { takesContainers } = conditions;
  const { pace } = input;
  const onLostHosts = slots.filter(
    (slot) => isOnLostHost(slot.desired ?? slot.outgoing, conditions) || awaitsVolume(slot),
  ).length;
  // Replicas that the rollout adds do not count as unavailable. During a revert, neither do those on lost hosts.
  const before = Math.min(deployment.replicas, rollout?.from.replicas ?? deployment.replicas);
  const replicas = before - (pace.isReverting ? onLostHosts : 0) - slots.filter(hasEnded).length;
  const isExclusive = (c: PlacedContainer): boolean =>
    volumesOf(c.version).isExclusive || input.hasWritableFiles === true;
  const moves = planReplacements({
    slots,
    pace,
    replicas,
    isProven: input.isProven,
    takesContainers,
    isExclusive,
    hasEnded,
  });
  const actions: Action[] = [
    ...excess.filter(({ container }) => isReachable(container)).map(({ container, why }) => removal(container, why)),
    ...misplaced.filter(isReachable).map((container) => removal(container, 'moved')),
    ...moves.removals.map(({ container, why }) => removal(container, why)),
  ];
  const missing = slots.filter((slot) => isMissing(slot, input.pace) && !hasEnded(slot));
  // A pinned replica cannot be running on any other host.
  const canHeal =
    missing.length > 0 && (input.pins !== undefined || isConfirmedMissing(policy, conditions, input.operationAgeMs));
  const healed = canHeal ? limitClosed(missing, slots, deployment) : [];
  const leaving = [
    ...excess.map(({ container }) => container.id),
    ...slots.flatMap(({ outgoing }) => (outgoing === undefined ? [] : outgoing.id)),
    ...removing.map(({ id }) => id),
  ].slice(0, limits.leavingContainers);
  actions.push(...placements(healed, input, leaving, false), ...placements(moves.starts, input, leaving, true));
  const stops = new Set(moves.removals.filter(({ why }) => why === 'stop-first').map(({ container }) => container));
  const stopping = slots.filter(({ outgoing }) => outgoing !== undefined && stops.has(outgoing));
  const isClean = [...excess.map(({ container }) => container), ...removing].every((c) => !isReachable(c));
  const isDone = (slot: Slot): boolean => {
    if (isExempt(slot) || (pace.isReverting && awaitsVolume(slot))) return slot.isOpen;
    const upToDate = upToDateOf(slot);
    const isOldLeft = slot.outgoing !== undefined && !isNew(slot.outgoing) && isReachable(slot.outgoing);
    const isUpToDate =
      upToDate === undefined ? isVersionTested && isOnLostHost(slot.outgoing, conditions) : isSettled(upToDate);
    return slot.isOpen && isUpToDate && !isOldLeft;
  };
  return {
    actions,
    isSettled: slots.every(isDone) && isClean,
    proven: openSlots.filter(isProven).length,
    open: openSlots.length,
    afterStops: placements(stopping, input, leaving, true),
    order: slots.map(({ replica }) => replica),
    replacing: moves.replacing,
    starts: moves.starts.length,
    onLostHosts,
    heldByVolumes: counted.filter((c) =>
      isReachable(c) ? isOnVolumeHost(c) && conditions.mustLeave(c) : isOnVolumeHost(c) || isFailoverForbidden,
    ),
  };
}

/**
 * Checks whether a container is waiting for its lost host, which does not count against its version. An isolated member cannot
 * know which hosts are lost, so it always gets false.
 */
const isOnLostHost = (container: PlacedContainer | undefined, { isolated }: MeshConditions): boolean =>
  container !== undefined && !isReachable(container) && !isolated;

const isOnReachableHost = (container: PlacedContainer | undefined): boolean =>
  container !== undefined && isReachable(container);

/** Checks that the container is ready or was stopped by a user, and that its host is alive. */
const isAvailable = (container: PlacedContainer): boolean => isSettled(container) && container.hostStatus === 'alive';

/** Checks that a slot has no container and no pending award. With `stopFirst`, the old container must also be gone. */
const isMissing = ({ desired, outgoing, isPending, isLeaving }: Slot, pace: Pace): boolean =>
  desired === undefined && outgoing === undefined && !isPending && !(isLeaving && pace.stopFirst);

/** Limits closed slots to the replica count before the rollout. Replicas that the rollout adds wait until they are opened. */
function limitClosed(missing: readonly Slot[], slots: readonly Slot[], { rollout }: Deployment): readonly Slot[] {
  if (rollout === undefined) return missing;
  const taken = slots.filter((slot) => slot.isOpen || !missing.includes(slot)).length;
  const closed = missing.filter(({ isOpen }) => !isOpen).slice(0, Math.max(0, rollout.from.replicas - taken));
  return [...missing.filter(({ isOpen }) => isOpen), ...closed];
}

/** Returns one action per version and volume location. */
function placements(
  slots: readonly Slot[],
  { deployment, volumesOf, conditions, origin, pins, containers, pending }: PlanInput,
  leaving: readonly ContainerId[],
  isReplacement: boolean,
): PlaceAction[] {
  const { version } = deployment;
  const groups = Map.groupBy(slots, ({ isOpen, replica }) => {
    const pinned = pins?.hosts.get(replica);
    const placed = isOpen || (pinned && pins?.withoutOrigin.has(pinned)) ? version : (origin ?? version);
    const { volumeHost, volumeRefusal } = volumesOf(placed).of(replica);
    return `${placed} ${volumeHost} ${volumeRefusal?.detail}`;
  });
  const isAvoided = (c: PlacedContainer): boolean => conditions.mustLeave(c) || !conditions.takesContainers(c.hostId);
  return [...groups].flatMap(([key, group]) => {
    const number = Number.parseInt(key, 10);
    const wanted = group.map(({ replica }) => replica).sort((a, b) => a - b);
    const location = volumesOf(number).of(wanted[0] ?? 0);
    // The first replica decides where a new shared volume is. The others wait for that.
    const isUndecided = volumesOf(number).isColocated && location.volumeHost === undefined;
    const isDeciding = (c: PlacedContainer) =>
      c.version === number && !isGone(c) && isReachable(c) && !leaving.includes(c.id);
    if (isUndecided && (pending.length > 0 || containers.some(isDeciding))) return [];
    const replicas = isUndecided ? wanted.slice(0, 1) : wanted;
    return {
      type: 'place',
      version: number,
      replicas,
      ...(pins === undefined ? {} : { hosts: replicas.flatMap((replica) => pins.hosts.get(replica) ?? []) }),
      ...location,
      // Never place a replacement on the host that the replica is leaving, even if that host would accept it by now.
      avoid: [...new Set(group.flatMap(({ outgoing }) => (outgoing && isAvoided(outgoing) ? outgoing.hostId : [])))],
      leaving,
      isReplacement,
    };
  });
}

/** Plans the removal of containers whose app was deleted or recreated, or whose deployment is gone. */
export function planRemoval(
  containers: readonly PlacedContainer[],
): Pick<Plan, 'isSettled'> & { readonly actions: readonly RemoveAction[] } {
  const reachable = containers.filter(isReachable);
  const leaving = reachable.filter((c) => c.phase !== 'removing');
  return { actions: leaving.map((c) => removal(c, 'undeployed')), isSettled: reachable.length === 0 };
}

const removal = (container: PlacedContainer, why: RemoveAction['why']): RemoveAction => ({
  type: 'remove',
  hostId: container.hostId,
  containerId: container.id,
  why,
});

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

/** Returns the app's deployments after a failed operation: its deployment is restored, or removed if it was new. */
export function restoreDeployments(
  app: App,
  operation: {
    readonly id: OperationId;
    readonly cluster?: string | undefined;
    readonly previous?: { version: number; replicas: number } | undefined;
  },
): App['deployments'] {
  return app.deployments.flatMap((deployment) => {
    if (deployment.cluster !== operation.cluster || deployment.operationId !== operation.id) return [deployment];
    const { rollout: _ended, ...rest } = deployment;
    return operation.previous === undefined ? [] : [{ ...rest, ...operation.previous }];
  });
}
