import { WORKER_LABEL } from '../../../../protocol/foundation/worker-labels.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { PoolRecord } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import type { Constraint } from '../../../../protocol/schemas/foundation/common.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { defaultReserveBytes } from '../../../workloads/placement/core/capacity.ts';
import type { HostView } from '../../../workloads/placement/core/filter.ts';
import { freeCapacity, type HostFreeCapacity } from '../../../workloads/placement/core/free-capacity.ts';
import type { Requirement } from '../../../workloads/placement/core/types.ts';

export interface Replica {
  readonly requirement: Requirement;
  readonly selector: readonly Constraint[];
}

/** A copy of a host, on which replicas can be placed for a trial. */
export interface TrialHost {
  host: HostView;
  /** The `stack/app` of each container. */
  readonly apps: string[];
  readonly ports: Set<string>;
}

export const trialHostOf = (host: HostView, containers: readonly ContainerState[]): TrialHost => ({
  host,
  apps: containers.map(({ stack, app }) => `${stack}/${app}`),
  ports: new Set(containers.flatMap(({ ports }) => ports.map((port) => `${port.host}/${port.protocol}`))),
});

/** Returns the host that a new machine of a pool would be. It comes from the pool alone, because a worker can lie about its size. */
export function templateOf(
  pool: PoolRecord,
  labels: Readonly<Record<string, string>>,
  cpuOvercommit: number,
): HostView {
  const { name, memoryCapacityBytes: memoryBytes, cpuMilli, arch, zone = '' } = pool;
  const reserveBytes = defaultReserveBytes(memoryBytes);
  return {
    id: name as HostId,
    name,
    status: 'alive',
    zone,
    cordoned: false,
    labels: { ...labels, [WORKER_LABEL]: 'true', os: 'linux', arch, cores: String(Math.ceil(cpuMilli / 1_000)) },
    engine: { state: 'ready', version: '' },
    containers: 0,
    capacity: {
      memoryBytes,
      reserveBytes,
      allocatableBytes: memoryBytes - reserveBytes,
      cpuMilli: Math.floor(cpuMilli * cpuOvercommit),
      unmanagedBytes: 0,
      promisedBytes: 0,
      heldBytes: 0,
      promisedCpuMilli: 0,
    },
  };
}

/** Estimates how many of these replicas a host can take, and what limits it. */
export function slotsOn(
  { host, apps, ports }: TrialHost,
  { requirement, selector }: Replica,
): HostFreeCapacity | undefined {
  const countOf = (app: string) => apps.filter((each) => each === app).length;
  const contents = { appReplicas: countOf(`${requirement.stack}/${requirement.app}`), countOf, ports };
  return freeCapacity([host], requirement, { selector }, () => contents, limits.containersPerHost)[0];
}

/** Places a replica on the first host that can take it. Returns false if none can. */
export function placeOn(hosts: readonly TrialHost[], replica: Replica): boolean {
  const { stack, app, memoryReservationBytes, cpuMilli, ports } = replica.requirement;
  const hasMemory = ({ capacity }: HostView) =>
    capacity.allocatableBytes - capacity.promisedBytes >= memoryReservationBytes;
  const trial = hosts.find((each) => hasMemory(each.host) && (slotsOn(each, replica)?.replicas ?? 0) > 0);
  if (trial === undefined) return false;
  const { capacity, containers } = trial.host;
  const promisedBytes = capacity.promisedBytes + memoryReservationBytes;
  const promisedCpuMilli = capacity.promisedCpuMilli + cpuMilli;
  trial.host = {
    ...trial.host,
    containers: containers + 1,
    capacity: { ...capacity, promisedBytes, promisedCpuMilli },
  };
  trial.apps.push(`${stack}/${app}`);
  for (const { host, protocol = 'tcp' } of ports) if (host !== undefined) trial.ports.add(`${host}/${protocol}`);
  return true;
}
