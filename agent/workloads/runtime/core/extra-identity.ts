import type { StoredExtra } from '../../../../protocol/schemas/workloads/version.ts';
import { extraName, extrasOf, pinnedImageOf } from '../../../../protocol/workloads/extra-containers.ts';
import type { ContainerIdentity } from './container.ts';

/** Describes a sidecar or init container like a main container, so that the same code fetches its image and mounts its files. */
export function identityOfExtra(replica: ContainerIdentity, { name, ...spec }: StoredExtra): ContainerIdentity {
  const resolvedImage = pinnedImageOf(replica.spec, name);
  return {
    ...replica,
    name: extraName(replica.name, name),
    ports: [],
    spec: {
      ...spec,
      health: { none: true },
      ...(replica.spec.priority && { priority: replica.spec.priority }),
      ...(replica.spec.confinedTo && { confinedTo: replica.spec.confinedTo }),
      ...(resolvedImage === undefined ? {} : { resolvedImage }),
    },
  };
}

/** Lists the identities of a replica's init containers and sidecars. */
export const extraIdentities = (replica: ContainerIdentity): readonly ContainerIdentity[] =>
  extrasOf(replica.spec).map((extra) => identityOfExtra(replica, extra));
