import type { HostId } from '../../../../../protocol/ids.ts';
import type { HostLossPolicy } from '../../../../../protocol/schemas/workloads/app.ts';
import {
  canReplace,
  DEFAULT_HOST_LOSS,
  isGone,
  isReachable,
  type PlacedContainer,
} from '../../../../foundation/hosts/core/placed-container.ts';
import type { PlanInput } from './plan-types.ts';

/*
 * A container counts as a replica unless one of these applies:
 *
 * - It has failed or is being removed.
 * - It is *misplaced*: its host no longer holds its volumes, for example after a move, a restore or a partition.
 * - Its host is lost, and either the app's `onHostLoss` policy allows a replacement, or the replica has another container on a
 *   reachable host. This never applies to a container on the host of its volumes, because the replica can run nowhere else.
 */

const NEVER_REPLACE: HostLossPolicy = { replace: 'never', afterMs: 0 };

export interface SelectedContainers {
  /** The containers that count as replicas. */
  readonly counted: readonly PlacedContainer[];
  readonly misplaced: readonly PlacedContainer[];
  /** The containers that are being removed, and the misplaced ones, which are about to be. */
  readonly removing: readonly PlacedContainer[];
}

/** Selects the containers that count as replicas, and those that are on their way out. */
export function selectContainers(input: PlanInput, containers: readonly PlacedContainer[]): SelectedContainers {
  const present = containers.filter((c) => !isGone(c));
  const misplaced = present.filter((c) => isMisplaced(input, c));
  const kept = present.filter((c) => !isMisplaced(input, c) && !isGivenUpWithHost(input, c));
  const reachableReplicas = new Set(kept.filter(isReachable).map(({ replica }) => replica));
  const isLostDuplicate = (c: PlacedContainer) =>
    isOnLostHost(input, c) && reachableReplicas.has(c.replica) && !isOnVolumeHost(input, c);
  return {
    counted: kept.filter((c) => !isLostDuplicate(c)),
    misplaced,
    removing: [...containers.filter((c) => c.phase === 'removing'), ...misplaced],
  };
}

/** Checks whether a container's host is lost, and its replica may be placed elsewhere. */
function isGivenUpWithHost(input: PlanInput, container: PlacedContainer): boolean {
  if (isOnVolumeHost(input, container) || staysStopped(input, container)) return false;
  return canReplace(container, hostLossPolicyOf(input), input.conditions);
}

/**
 * Checks whether a container that a user has stopped waits for its host, because a replacement would not run either. It waits until a user
 * deploys another version or drains that host.
 */
function staysStopped(input: PlanInput, container: PlacedContainer): boolean {
  const isUpToDate = isOfDeployed(input, container) && input.deployment.rollout === undefined;
  return container.wanted === 'stopped' && isUpToDate && !input.conditions.mustLeave(container);
}

/** Returns the app's policy for lost hosts, unless its volumes forbid a failover. */
export function hostLossPolicyOf({ app, deployment, volumesOf }: PlanInput): HostLossPolicy {
  if (volumesOf(deployment.version).isFailoverForbidden) return NEVER_REPLACE;
  return app.onHostLoss ?? DEFAULT_HOST_LOSS;
}

/** Checks whether a container runs the deployed version. The spec hash is compared too, if it is known. */
export const isOfDeployed = ({ deployment, specHash }: PlanInput, container: PlacedContainer): boolean =>
  container.version === deployment.version && (specHash === undefined || container.specHash === specHash);

/**
 * Checks whether a container is waiting for its lost host, which does not count against its version. An isolated member cannot
 * know which hosts are lost, so it always gets false.
 */
export const isOnLostHost = ({ conditions }: PlanInput, container: PlacedContainer | undefined): boolean =>
  container !== undefined && !isReachable(container) && !conditions.isolated;

/** Checks whether a drain or a rebalance moves a container. One on the host of its volumes stays until they have moved. */
export const mustMove = (input: PlanInput, container: PlacedContainer): boolean =>
  input.conditions.mustLeave(container) && !isOnVolumeHost(input, container);

/** Checks whether only its volumes keep a container from being moved, or from being replaced after the loss of its host. */
export function isHeldByVolumes(input: PlanInput, container: PlacedContainer): boolean {
  if (isReachable(container)) return isOnVolumeHost(input, container) && input.conditions.mustLeave(container);
  return isOnVolumeHost(input, container) || input.volumesOf(input.deployment.version).isFailoverForbidden;
}

const volumeHostOf = ({ volumesOf }: PlanInput, { version, replica }: PlacedContainer): HostId | undefined =>
  volumesOf(version).of(replica).volumeHost;

const isOnVolumeHost = (input: PlanInput, container: PlacedContainer): boolean =>
  volumeHostOf(input, container) === container.hostId;

function isMisplaced(input: PlanInput, container: PlacedContainer): boolean {
  const volumeHost = volumeHostOf(input, container);
  return volumeHost !== undefined && volumeHost !== container.hostId;
}
