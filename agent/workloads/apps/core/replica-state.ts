import { isDown } from '../../../../protocol/foundation/host-status.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { Refusal } from '../../../../protocol/schemas/foundation/operation.ts';
import { isStoppedByUser } from '../../../../protocol/workloads/stopped-replicas.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';

/*
 * Every replica that an app wants has exactly one state, also while it has no container. The first rule that applies decides:
 *
 * 1. It has *failed* if it has no restarts left.
 * 2. It is *stopped* if a user has stopped it, wherever it is and whatever has become of its host.
 * 3. It is *waiting* if it has no container, if its host cannot report it, or if it needs a volume or an image.
 * 4. It is *running* once its container has been ready, and until that exits. Otherwise it is *starting*.
 */

type Container = ContainerState & Pick<PlacedContainer, 'hostId' | 'hostStatus' | 'hostEngine'>;

export interface ReplicaFacts {
  /** The container that stands for the replica, if it has one. */
  readonly container: Container | undefined;
  /** True if the deployment stores that it has no restarts left. */
  readonly hasGivenUp?: boolean;
  /** True if the deployment stores a user's stop. A host that is up knows better, because it learns of a stop or a start first. */
  readonly isStopped?: boolean;
  /** Why it cannot use its volumes. */
  readonly volumeRefusal?: Refusal | undefined;
}

/** What a replica waits for. With `copy`, Shoal has stopped its container in order to copy or protect its volumes. */
export type Wait =
  | { readonly for: 'room' }
  | { readonly for: 'volume'; readonly refusal: Refusal }
  | { readonly for: 'host' | 'copy' | 'image'; readonly container: Container };

export type State =
  | { readonly is: 'running'; readonly isReady: boolean }
  | { readonly is: 'starting' | 'stopped' | 'failed' }
  | ({ readonly is: 'waiting' } & Wait);

/** Returns the state of a wanted replica. */
export function replicaStateOf({ container, hasGivenUp, isStopped, volumeRefusal }: ReplicaFacts): State {
  if (hasGivenUp) return { is: 'failed' };
  const isAway = container === undefined || isDown(container.hostStatus);
  if ((isAway && isStopped) || (container !== undefined && isStoppedByUser(container))) return { is: 'stopped' };
  if (isAway && volumeRefusal !== undefined) return { is: 'waiting', for: 'volume', refusal: volumeRefusal };
  if (container === undefined) return { is: 'waiting', for: 'room' };
  if (isAway || container.hostEngine !== undefined) return { is: 'waiting', for: 'host', container };
  if (container.suspendedAt !== undefined) return { is: 'waiting', for: 'copy', container };
  if (container.phase === 'pulling') return { is: 'waiting', for: 'image', container };
  const isRunning = container.ready || container.isLeftUnhealthy === true || container.phase === 'paused';
  return isRunning ? { is: 'running', isReady: container.ready } : { is: 'starting' };
}

/** Checks that a rollout or a drain has nothing to wait for: the replica is ready, or was stopped on purpose. */
export function isAtRest(state: State): boolean {
  if (state.is === 'waiting') return state.for === 'copy';
  return state.is === 'running' ? state.isReady : state.is === 'stopped';
}
