import type { Constraint } from '../schemas/foundation/common.ts';
import { PRIVATE_CLUSTER_LABEL } from './private-cluster.ts';

/** Labels that a host reports about itself. Overriding one could place containers on a host where they cannot run. */
export const DETECTED_LABELS: ReadonlySet<string> = new Set(
  'host arch os distro kernel cores memory virtual engine behind-nat was-reachable worker-host'.split(' '),
);

/** The label with the number of a host's NVIDIA GPUs. The host reports it if it detects any, and an admin can override it. */
export const GPUS_LABEL = 'gpus';

/** Checks whether a value of that label is a number of GPUs. */
export const isGpuCount = (value = ''): boolean => /^\d{1,3}$/.test(value);

/** The label that the mesh gives every worker. */
export const WORKER_LABEL = 'worker-host';

/** The label that names the public cluster whose apps may run on a worker. It comes from the join token or a mesh admin. */
export const WORKER_CLUSTER_LABEL = 'worker-cluster';

/** The label with the memory in MiB that a worker first reported. Members believe no more than that, until an admin removes it. */
export const WORKER_MEMORY_LABEL = 'worker-memory-mib';

/** Checks whether a host is a worker that an app has asked for neither by its cluster nor with `allowWorkers`. */
export function isUnwantedWorker(
  labels: Readonly<Record<string, string>>,
  { cluster, allowWorkers }: { readonly cluster: string; readonly allowWorkers?: boolean | undefined },
): boolean {
  if (labels[WORKER_LABEL] === undefined || allowWorkers === true) return false;
  return cluster === 'default' || cluster !== (labels[PRIVATE_CLUSTER_LABEL] ?? labels[WORKER_CLUSTER_LABEL]);
}

/** Checks whether a host is a worker that takes the apps of a cluster, even those without `allowWorkers`. */
export const servesAsWorker = (labels: Readonly<Record<string, string>>, cluster: string): boolean =>
  labels[WORKER_LABEL] !== undefined && !isUnwantedWorker(labels, { cluster });

/** Checks whether an app's constraints allow only workers. */
export const needsWorker = ({ constraints = [] }: { readonly constraints?: readonly Constraint[] }): boolean =>
  constraints.some(({ label, op }) => label === WORKER_LABEL && op === '==');
