import { hasLeft, isDown } from '../foundation/host-status.ts';
import type { HostFault } from '../schemas/foundation/health.ts';
import type { Container } from '../schemas/foundation/host.ts';

/** Returns why a container's reported state may be stale, or undefined if its host and its Docker engine are reachable. */
export function staleReason({
  hostStatus,
  hostEngine,
}: Pick<Container, 'hostStatus' | 'hostEngine'>): 'host-lost' | 'engine-silent' | undefined {
  if (isDown(hostStatus)) return 'host-lost';
  return hostEngine === 'unreachable' ? 'engine-silent' : undefined;
}

/** Checks that the reported phase still holds. Nothing starts on a host that has shut down. */
export const isPhaseKnown = (container: Pick<Container, 'phase' | 'hostStatus' | 'hostEngine'>): boolean =>
  staleReason(container) === undefined ||
  (hasLeft(container.hostStatus) && ['stopped', 'completed', 'failed'].includes(container.phase));

/** Checks that a container is ready and that its state is current. */
const isReady = (container: Pick<Container, 'ready' | 'hostStatus' | 'hostEngine'>): boolean =>
  container.ready && staleReason(container) === undefined;

/** Counts the replicas that are ready. A replica counts once, even if a rollout runs an old and a new container for it. */
export const countReadyReplicas = (
  containers: readonly Pick<Container, 'appUid' | 'cluster' | 'replica' | 'ready' | 'hostStatus' | 'hostEngine'>[],
): number =>
  new Set(containers.filter(isReady).map(({ appUid, cluster, replica }) => `${appUid} ${cluster} ${replica}`)).size;

/** Checks whether a host is known to be running although it does not report its containers. They may still take writes. */
export const isStillResponding = (fault: HostFault | undefined) => fault === 'agent-down' || fault === 'docker-down';
