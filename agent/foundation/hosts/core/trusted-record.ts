import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { WORKER_MEMORY_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Capacity, ContainerState, HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { inventoryLimits } from '../../../../protocol/schemas/foundation/host-inventory.ts';
import type { WorkerAssignment } from '../../../../protocol/schemas/foundation/worker.ts';
import { withTrustedNetwork } from './trusted-network.ts';

/** What the catalog says about a worker. */
export interface WorkerFacts {
  readonly name: string;
  /** The labels from the join token and from admins. */
  readonly labels: Readonly<Record<string, string>>;
  readonly assignments: readonly WorkerAssignment[];
  /** Without it, its containers have no address. */
  readonly subnet?: string | undefined;
}

/** The labels that only the machine can know. A false one harms only the worker's own replicas. */
const MACHINE_LABELS = ['arch', 'os', 'distro', 'kernel', 'cores', 'memory', 'gpus', 'virtual', 'engine'];

/** What a worker can claim in vain. */
export type FalseClaim = 'name' | 'zone' | 'labels' | 'memory' | 'containers' | 'bid';

/** The size of a host is the worker's claim too, so it has a bound that no real machine reaches. */
export const LARGEST_DISK_BYTES = 1024 ** 5;

/** The memory that the kernel reports differs a little between boots. */
const MEMORY_TOLERANCE = 1.05;

const memoryLimitOf = (labels: WorkerFacts['labels']): number =>
  Math.min(
    Math.floor(Number(labels[WORKER_MEMORY_LABEL]) * 1024 ** 2 * MEMORY_TOLERANCE) || Number.POSITIVE_INFINITY,
    limits.memoryBytesMax,
  );

/** Returns the most data that a worker can have: the size of its disks, if it has listed them all. */
export function diskCapacityOf(record: HostRecord | undefined): number {
  const disks = record?.inventory?.disks ?? [];
  const listedBytes = disks.length < inventoryLimits.disks ? disks.reduce((sum, disk) => sum + disk.sizeBytes, 0) : 0;
  return Math.min(listedBytes || Number.POSITIVE_INFINITY, LARGEST_DISK_BYTES);
}

/** Lists the claims about the host itself that {@link trustedRecord} overrules. */
export function falseClaimsIn(record: HostRecord, { name, labels }: WorkerFacts): FalseClaim[] {
  const isMadeUp = ([label, value]: [string, string]) =>
    !['host', 'zone', ...MACHINE_LABELS].includes(label) && labels[label] !== value;
  const claims = {
    name: record.name !== name,
    zone: !['', labels.zone].includes(record.zone),
    labels: Object.entries(record.labels).some(isMadeUp),
    memory: record.capacity.memoryBytes > memoryLimitOf(labels),
  };
  return (['name', 'zone', 'labels', 'memory'] as const).filter((claim) => claims[claim]);
}

/** Returns the part of a worker's record that members believe. A field that is not named here is dropped. */
export function trustedRecord(record: HostRecord, { name, labels, assignments, subnet }: WorkerFacts): HostRecord {
  const zone = labels.zone ?? '';
  const detected = Object.entries(record.labels).filter(([label]) => MACHINE_LABELS.includes(label));
  const { inventory, isShuttingDown, network, paths, volumePlugins, unlistedVolumes } = record;
  const capacity = trustedCapacity(record.capacity, memoryLimitOf(labels));
  return {
    hostId: record.hostId,
    name,
    zone,
    labels: { ...Object.fromEntries(detected), host: name, zone },
    addresses: record.addresses,
    agentVersion: record.agentVersion,
    protocolVersion: record.protocolVersion,
    engine: record.engine,
    capacity,
    containers: trustedContainers(record.containers, assignments, {
      hostId: record.hostId,
      hostName: name,
      labels: record.labels,
      subnet,
    }),
    unmanaged: record.unmanaged.map((each) => ({
      ...each,
      memoryBytes: Math.min(each.memoryBytes, capacity.memoryBytes),
    })),
    images: record.images,
    ...(inventory && { inventory }),
    ...(isShuttingDown && { isShuttingDown }),
    ...(network && { network }),
    ...(paths && { paths }),
    ...(volumePlugins && { volumePlugins }),
    ...(unlistedVolumes && { unlistedVolumes }),
  };
}

/** The fields of a container that come from the worker, or from `withTrustedNetwork`. A field that is not named here is dropped. */
const REPORTED_FIELDS: ReadonlySet<string> = new Set([
  ...(['engineId', 'ports', 'createdAt', 'startedAt'] as const),
  ...(['phase', 'wanted', 'suspendedAt', 'health', 'ready'] as const),
  ...(['isLeftUnhealthy', 'isOverdue', 'wrongPort', 'changedFiles', 'pull'] as const),
  ...(['attempts', 'restarts', 'exitCode', 'lastCrash', 'reason', 'extras'] as const),
  ...(['address', 'hostname', 'roles', 'networks', 'networkMode'] as const),
] satisfies (keyof ContainerState)[]);

const NOTHING_HELD = { memoryBytes: 0, cpuMilli: 0 };

function trustedContainers(
  reported: readonly ContainerState[],
  assignments: readonly WorkerAssignment[],
  host: Parameters<typeof withTrustedNetwork>[2],
): ContainerState[] {
  const left = new Map(assignments.map((assignment) => [assignment.containerId, assignment]));
  return reported.flatMap((container) => {
    const assignment = left.get(container.id);
    if (assignment === undefined) return [];
    left.delete(container.id);
    const fields = Object.entries(withTrustedNetwork(container, assignment, host));
    const state = Object.fromEntries(fields.filter(([name]) => REPORTED_FIELDS.has(name))) as ContainerState;
    const hasEnded = container.phase === 'completed' || container.phase === 'failed';
    return { ...state, ...assignedFields(assignment), ...(hasEnded ? NOTHING_HELD : heldBy(assignment)) };
  });
}

/** No part of a host's memory or CPU is larger than the whole. */
function trustedCapacity(capacity: Capacity, limitBytes: number): Capacity {
  const memoryBytes = Math.min(capacity.memoryBytes, limitBytes);
  const withinMemory = (sizeBytes: number) => Math.min(sizeBytes, memoryBytes);
  return {
    ...capacity,
    memoryBytes,
    reserveBytes: withinMemory(capacity.reserveBytes),
    unmanagedBytes: withinMemory(capacity.unmanagedBytes),
    allocatableBytes: withinMemory(capacity.allocatableBytes),
    promisedBytes: withinMemory(capacity.promisedBytes),
    heldBytes: withinMemory(capacity.heldBytes),
    promisedCpuMilli: Math.min(capacity.promisedCpuMilli, capacity.cpuMilli),
  };
}

function assignedFields(assignment: WorkerAssignment) {
  const { containerId: id, name, stack, app, appUid, cluster, version, specHash, replica, operationId } = assignment;
  const { image, resolvedImage, priority } = assignment;
  const identity = { id, name, stack, app, appUid, cluster, version, specHash, replica, operationId };
  return { ...identity, image, ...withoutUndefined({ resolvedImage, priority }) };
}

function heldBy({ memoryReservationBytes, cpuMilli, memoryLimitBytes, cpuLimitMilli }: WorkerAssignment) {
  return { memoryBytes: memoryReservationBytes, cpuMilli, ...withoutUndefined({ memoryLimitBytes, cpuLimitMilli }) };
}

/** Returns the container that a worker is taken to run while no member has its record. */
export function assumedContainer(assignment: WorkerAssignment): ContainerState[] {
  if (assignment.endsAt !== undefined) return [];
  const state = { phase: 'running', wanted: 'running', health: 'none', ready: false, restarts: 0 } as const;
  return [
    { ...assignedFields(assignment), ...heldBy(assignment), ...state, ports: [], createdAt: assignment.awardedAt },
  ];
}
