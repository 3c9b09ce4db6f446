import type { ContainerState } from '../schemas/foundation/host.ts';
import type { Deployment } from '../schemas/workloads/app.ts';

/** Returns the numbers of a version's replicas that users have stopped. */
export const stoppedOf = (deployment: Deployment, version = deployment.version): readonly number[] =>
  deployment.stopped?.find((each) => each.version === version)?.replicas ?? [];

/** Checks whether a user has stopped a container, as opposed to Shoal, which suspends it to copy or protect its volumes. */
export const isStoppedByUser = ({ wanted, suspendedAt }: Pick<ContainerState, 'wanted' | 'suspendedAt'>): boolean =>
  wanted === 'stopped' && suspendedAt === undefined;
