import type { OperationId } from '../../../../../protocol/ids.ts';
import type { AppOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import { isHeld } from '../../../../../protocol/workloads/rollout-phase.ts';
import { isGone, isReachable, type PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';

/*
 * Peers, such as the three services of a Galera cluster, are replaced one at a time. Each has its own steward, and no steward leads.
 * They agree because they apply these rules to the same records:
 *
 * - A rollout needs a *turn* if it would replace a container that is ready. A peer that is new, stopped or down needs none.
 * - It waits for the operations of peers that need no turn or have got theirs, and for older ones that wait too.
 * - It does not wait for a peer that is up and whose rollout waits for a user, as a canary does.
 * - It gives up if an operation that it has waited for fails. It also gives up if a peer's operation has just failed and left that
 *   peer down, because a client may send its requests one after another.
 */

/** How long a steward waits before it takes a turn, so that it has learned of the requests that peers got at the same time. */
export const PEER_SETTLE_MS = 2_000;
const JUST_FAILED_MS = 60_000;

/** An app with its latest operation. */
export interface Peer {
  readonly deployment: Deployment;
  readonly operation: AppOperationRecord;
  readonly containers: readonly PlacedContainer[];
}

export interface AwaitedPeer {
  readonly app: string;
  readonly operationId: OperationId;
}

export type Turn =
  | { readonly is: 'free' }
  | { readonly is: 'waiting'; readonly awaited: AwaitedPeer[] }
  | { readonly is: 'given-up'; readonly failed: AppOperationRecord };

const isServing = (container: PlacedContainer): boolean =>
  container.ready && isReachable(container) && !isGone(container);

/** Checks whether a rollout would replace a ready container, and has not got its turn. */
export const needsTurn = ({ deployment, operation, containers }: Peer): boolean =>
  deployment.rollout !== undefined &&
  operation.hasTurn !== true &&
  containers.some((container) => isServing(container) && container.version !== deployment.version);

/**
 * Decides whether a rollout that needs a turn may begin.
 *
 * @param awaitedBefore the operations that it has waited for so far
 */
export function decideTurn(
  own: AppOperationRecord,
  peers: readonly Peer[],
  awaitedBefore: readonly AppOperationRecord[],
): Turn {
  const failed =
    awaitedBefore.find(({ state }) => state === 'failed') ?? peers.find((peer) => isLeftDown(peer, own))?.operation;
  if (failed !== undefined) return { is: 'given-up', failed };
  const pausedByFailure = peers.find(
    ({ deployment, operation }) =>
      deployment.rollout?.paused?.by === 'failure' && awaitedBefore.some(({ id }) => id === operation.id),
  );
  if (pausedByFailure !== undefined) return { is: 'given-up', failed: pausedByFailure.operation };
  const awaited = peers
    .filter((peer) => goesBefore(peer, own))
    .map(({ operation }) => ({ app: operation.app, operationId: operation.id }));
  return awaited.length === 0 ? { is: 'free' } : { is: 'waiting', awaited };
}

function goesBefore(peer: Peer, own: AppOperationRecord): boolean {
  const { deployment, operation, containers } = peer;
  if (operation.state !== 'running') return false;
  const { rollout } = deployment;
  const waitsForUser = rollout !== undefined && (rollout.paused !== undefined || isHeld(rollout));
  if (waitsForUser && containers.some(isServing)) return false;
  return !needsTurn(peer) || operation.id < own.id;
}

function isLeftDown({ operation, containers }: Peer, own: AppOperationRecord): boolean {
  const { state, finishedAt = '' } = operation;
  const hasJustFailed = state === 'failed' && Date.parse(own.createdAt) - Date.parse(finishedAt) < JUST_FAILED_MS;
  return hasJustFailed && !containers.some((container) => isServing(container) || container.wanted === 'stopped');
}
