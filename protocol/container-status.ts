import type { Container } from './schemas/host.ts';

/** Why what is said of a container may not be true any more; undefined while its host and its engine tell of it. */
export function staleReason({
  hostStatus,
  hostEngine,
}: Pick<Container, 'hostStatus' | 'hostEngine'>): 'host-lost' | 'engine-silent' | undefined {
  if (hostStatus === 'dead' || hostStatus === 'left') return 'host-lost';
  return hostEngine === 'unreachable' ? 'engine-silent' : undefined;
}

/** Whether a container does what it is there for, as far as anybody sees; one that has done its work counts. */
const isWorking = (container: Pick<Container, 'ready' | 'hostStatus' | 'hostEngine'>): boolean =>
  container.ready && staleReason(container) === undefined;

/** How many replicas work. A rollout may have a new container of one beside the old one. */
export const countReadyReplicas = (
  containers: readonly Pick<Container, 'appUid' | 'cluster' | 'replica' | 'ready' | 'hostStatus' | 'hostEngine'>[],
): number =>
  new Set(containers.filter(isWorking).map(({ appUid, cluster, replica }) => `${appUid} ${cluster} ${replica}`)).size;
