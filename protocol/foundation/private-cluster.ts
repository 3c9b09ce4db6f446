import type { Cluster } from '../schemas/foundation/cluster.ts';
import { fitsConstraint } from './fits-constraint.ts';

/** The host label that names the private cluster to which a mesh admin has added the host. */
export const PRIVATE_CLUSTER_LABEL = 'private-cluster';

type Labels = Readonly<Record<string, string>>;

/** Returns the only selector that a private cluster can have. */
export const privateSelector = (cluster: string): Cluster['selector'] => [
  { label: PRIVATE_CLUSTER_LABEL, op: '==', values: [cluster] },
];

/** Checks whether a host is in a private cluster other than this one. It then runs nothing of this cluster. */
export const isReservedForOther = (labels: Labels, cluster: string): boolean =>
  (labels[PRIVATE_CLUSTER_LABEL] ?? cluster) !== cluster;

/** Checks whether a host with these labels belongs to a cluster. */
export const isInCluster = (labels: Labels, { name, selector }: Pick<Cluster, 'name' | 'selector'>): boolean =>
  !isReservedForOther(labels, name) && selector.every((rule) => fitsConstraint(labels, rule));

/** Returns a host's CPU overcommit ratio: the lowest that one of its clusters sets, or 1. */
export function cpuOvercommitOf(labels: Labels, clusters: readonly Cluster[]): number {
  const ratios = clusters.flatMap((cluster) =>
    cluster.cpuOvercommit && isInCluster(labels, cluster) ? cluster.cpuOvercommit : [],
  );
  return ratios.length === 0 ? 1 : Math.min(...ratios);
}
