import { isAlive, isDown, isUp } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { ContainerState, Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import { DEFAULT_HOST_LOSS, type HostLossPolicy } from '../../../../protocol/schemas/workloads/app.ts';
import { compareText } from '../../lib/core/order.ts';

/** A container with the status of its host, as the planner needs it. */
export interface PlacedContainer extends ContainerState {
  readonly hostId: HostId;
  /** Also `dead` if the host's Docker engine has been unreachable for too long. See {@link effectiveStatusOf}. */
  readonly hostStatus: Liveness;
  /** Present while the host's Docker engine does not respond. The container then has its last known state. */
  readonly hostEngine?: 'unreachable';
  /** How long this member has considered the host dead or shut down, or 0 if it does not. */
  readonly hostLostMs: number;
}

/** How long a Docker engine may be unreachable before its host counts as dead. Containers can keep running without the engine. */
export const ENGINE_LOST_MS = 60_000;

/** Checks whether a replica on a host that is shutting down may still have a process. */
export const mayBeRunning = ({ phase, extras = [] }: ContainerState): boolean =>
  ['starting', 'running', 'paused', 'stopping', 'removing'].includes(phase) ||
  extras.some((extra) => extra.phase === 'running');

/**
 * Returns a host's status for scheduling. A host whose Docker engine stays unreachable counts as dead, even though its agent is alive.
 *
 * @param deadMs how long the host has been dead or shut down
 * @param engineDownMs how long its engine has been unreachable, or 0 if it is reachable
 */
export function effectiveStatusOf(
  status: Liveness,
  deadMs: number,
  engineDownMs: number,
): Pick<PlacedContainer, 'hostStatus' | 'hostLostMs'> {
  if (isDown(status)) return { hostStatus: status, hostLostMs: deadMs };
  if (engineDownMs < ENGINE_LOST_MS) return { hostStatus: status, hostLostMs: 0 };
  return { hostStatus: 'dead', hostLostMs: engineDownMs - ENGINE_LOST_MS };
}

/** The state of the mesh, as this member sees it, that planning depends on. */
export interface MeshConditions {
  /** This member has lost contact with most hosts and assumes that it is the one cut off. It reschedules no containers. */
  readonly isolated: boolean;
  /** This member sees more than half of all members alive, or half of them while the others have shut down. */
  readonly majority: boolean;
  /**
   * The uptime of this agent while it still lacks the host record of some member, or undefined if it has them all.
   * Host records are not stored on disk, so after a restart those of unreachable hosts are missing.
   */
  readonly unseenMs: number | undefined;
  /** Returns whether a container must move to another host because of a drain or a rebalance. */
  readonly mustLeave: (container: Pick<PlacedContainer, 'id' | 'hostId' | 'cluster'>) => boolean;
  /** Returns whether new containers may start on a host, which must be neither cordoned nor draining. */
  readonly takesContainers: (hostId: HostId) => boolean;
}

export { DEFAULT_HOST_LOSS };

/** Returns whether the containers of a host that is dead or has shut down may be replaced on other hosts, under the app's policy. */
export function canReplace(
  { hostStatus, hostLostMs }: Pick<PlacedContainer, 'hostStatus' | 'hostLostMs'>,
  policy: HostLossPolicy,
  conditions: Pick<MeshConditions, 'isolated' | 'majority'>,
): boolean {
  if (!isDown(hostStatus) || conditions.isolated) return false;
  switch (policy.replace) {
    case 'never':
      return false;
    case 'majority':
      return conditions.majority && hostLostMs >= policy.afterMs;
    case 'always':
      return hostLostMs >= policy.afterMs;
  }
}

/** Returns the time until the grace period for a lost host ends, or undefined if none is running. */
export const graceLeftMs = (lostMs: number | undefined, { afterMs } = DEFAULT_HOST_LOSS): number | undefined =>
  lostMs !== undefined && lostMs < afterMs ? afterMs - lostMs : undefined;

/**
 * Returns whether a replica that appears in no host record may be treated as missing. It could still be running on a host whose
 * record this member does not have.
 *
 * @param askedMsAgo the age of the running operation, if there is one. Replicas that were requested after this agent started are
 *   placed immediately, because no host can have started them without this member knowing
 */
export function isConfirmedMissing(
  policy: HostLossPolicy,
  conditions: MeshConditions,
  askedMsAgo: number | undefined,
): boolean {
  const { unseenMs } = conditions;
  if (unseenMs === undefined || (askedMsAgo !== undefined && askedMsAgo < unseenMs)) return true;
  return canReplace({ hostStatus: 'dead', hostLostMs: unseenMs }, policy, conditions);
}

/** Returns whether a container's host is reachable. Operations do not wait for other containers, which are removed when their host returns. */
export const isReachable = ({ hostStatus }: Pick<PlacedContainer, 'hostStatus'>): boolean => isUp(hostStatus);

/** Returns whether a container has failed or is being removed. Such a container does not count as a replica. */
export const isGone = (container: ContainerState): boolean =>
  container.phase === 'failed' || container.phase === 'removing';

/** Returns whether a container is in its desired state: ready, or stopped by a user. */
export const isSettled = (container: ContainerState): boolean => container.ready || container.wanted === 'stopped';

/** Returns whether a container's state is current, because its host is alive and its Docker engine responds. */
export const isObserved = ({ hostStatus, hostEngine }: Pick<PlacedContainer, 'hostStatus' | 'hostEngine'>): boolean =>
  isAlive(hostStatus) && hostEngine === undefined;

/**
 * Sorts containers so that the best one to keep comes first: those that are observed, then those in their desired state, then the longest
 * running. Ties are broken by id, so that all members agree.
 */
export function byKeepPriority(a: PlacedContainer, b: PlacedContainer): number {
  const observed = Number(isObserved(b)) - Number(isObserved(a));
  if (observed !== 0) return observed;
  const settled = Number(isSettled(b)) - Number(isSettled(a));
  if (settled !== 0) return settled;
  const since = (container: PlacedContainer) => container.startedAt ?? '9';
  return compareText(since(a), since(b)) || compareText(a.id, b.id);
}
