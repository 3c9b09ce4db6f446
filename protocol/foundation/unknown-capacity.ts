import type { Capacity } from '../schemas/foundation/host.ts';

/** Stands in for the capacity of a host that has not reported one, or that a worker must not learn. */
export const unknownCapacity: Capacity = {
  memoryBytes: 0,
  reserveBytes: 0,
  unmanagedBytes: 0,
  allocatableBytes: 0,
  promisedBytes: 0,
  heldBytes: 0,
  cpuMilli: 0,
  promisedCpuMilli: 0,
};
