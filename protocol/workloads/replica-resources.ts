import { type CpuSpec, cpuReservationOf } from './cpu.ts';
import { type MemorySpec, reservationOf } from './memory.ts';

type Resources = MemorySpec & CpuSpec;

interface ReplicaResources extends Resources {
  readonly initContainers?: readonly Resources[];
  readonly sidecars?: readonly Resources[];
}

/** Adds up the main container and the sidecars. Init containers run alone, so one counts only if it needs more than that sum. */
export function peakOf(spec: ReplicaResources, amountOf: (container: Resources) => number): number {
  const { initContainers = [], sidecars = [] } = spec;
  const together = sidecars.reduce((sum, sidecar) => sum + amountOf(sidecar), amountOf(spec));
  return Math.max(together, ...initContainers.map(amountOf));
}

/** Returns the memory and CPU that a host reserves for a replica, given its resolved spec. */
export const replicaReservationOf = (spec: ReplicaResources): { memoryReservationBytes: number; cpuMilli: number } => ({
  memoryReservationBytes: peakOf(spec, reservationOf),
  cpuMilli: peakOf(spec, cpuReservationOf),
});

/** Adds up the CPU limits of a replica. A container without one counts with its reservation. */
export const replicaCpuLimitOf = (spec: ReplicaResources): number =>
  peakOf(spec, (container) => container.cpuMilli || cpuReservationOf(container));

/** Returns the memory limit of a running replica, or undefined if its main container or a sidecar has none. */
export function replicaLimitOf({ initContainers: _ended, ...spec }: ReplicaResources): number | undefined {
  const limitBytes = peakOf(spec, ({ memoryBytes = Number.POSITIVE_INFINITY }) => memoryBytes);
  return Number.isFinite(limitBytes) ? limitBytes : undefined;
}

/** Returns the limits of a replica, as its state has them. The CPU limit is absent if it equals the reservation, and zero if there is none. */
export function replicaLimitsOf(spec: ReplicaResources): { memoryLimitBytes?: number; cpuLimitMilli?: number } {
  const memoryLimitBytes = replicaLimitOf(spec);
  const cpuLimitMilli = spec.cpuMilli || spec.cpuReservationMilli === undefined ? replicaCpuLimitOf(spec) : 0;
  return {
    ...(memoryLimitBytes === undefined ? {} : { memoryLimitBytes }),
    ...(cpuLimitMilli === replicaReservationOf(spec).cpuMilli ? {} : { cpuLimitMilli }),
  };
}
