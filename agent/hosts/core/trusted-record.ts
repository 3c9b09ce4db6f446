import type { ContainerState, HostRecord } from '../../../protocol/schemas/host.ts';
import type { WorkerAssignment } from '../../../protocol/schemas/worker.ts';

/** What the catalog says about a worker. */
export interface WorkerFacts {
  readonly name: string;
  /** The labels from the join token and from admins. */
  readonly labels: Readonly<Record<string, string>>;
  readonly assignments: readonly WorkerAssignment[];
}

/** The labels that only the machine can know. A false one harms only the worker's own replicas. */
const MACHINE_LABELS = ['arch', 'os', 'distro', 'kernel', 'cores', 'memory', 'virtual', 'engine'];

/** Returns the part of a worker's record that members believe. A field that is not named here is dropped. */
export function trustedRecord(record: HostRecord, { name, labels, assignments }: WorkerFacts): HostRecord {
  const zone = labels.zone ?? '';
  const detected = Object.entries(record.labels).filter(([label]) => MACHINE_LABELS.includes(label));
  const { tasks, inventory, isShuttingDown, network, paths, volumePlugins } = record;
  return {
    hostId: record.hostId,
    name,
    zone,
    labels: { ...Object.fromEntries(detected), host: name, ...(zone && { zone }) },
    addresses: record.addresses,
    agentVersion: record.agentVersion,
    protocolVersion: record.protocolVersion,
    engine: record.engine,
    capacity: record.capacity,
    containers: trustedContainers(record.containers, assignments),
    unmanaged: record.unmanaged,
    images: record.images,
    ...(tasks && { tasks }),
    ...(inventory && { inventory }),
    ...(isShuttingDown && { isShuttingDown }),
    ...(network && { network }),
    ...(paths && { paths }),
    ...(volumePlugins && { volumePlugins }),
  };
}

function trustedContainers(
  reported: readonly ContainerState[],
  assignments: readonly WorkerAssignment[],
): ContainerState[] {
  const left = new Map(assignments.map((assignment) => [assignment.containerId, assignment]));
  return reported.flatMap((container) => {
    const assignment = left.get(container.id);
    if (assignment === undefined) return [];
    left.delete(container.id);
    const { group, app, appUid, cluster, version, specHash, replica, operationId } = assignment;
    return { ...container, group, app, appUid, cluster, version, specHash, replica, operationId };
  });
}
