import type { UnmanagedContainer } from '../../../../protocol/schemas/foundation/host.ts';

export interface MemoryFacts {
  /** The physical memory of the host. */
  readonly totalBytes: number;
  /** The memory set aside for the operating system, Docker and the agent. */
  readonly reserveBytes: number;
  readonly unmanaged: readonly Pick<UnmanagedContainer, 'running' | 'memoryBytes'>[];
  /** The memory assumed for a running unmanaged container that has no limit. */
  readonly unlimitedBytes: number;
}

export interface MemoryCapacity {
  /** The memory that unmanaged containers may use. */
  readonly unmanagedBytes: number;
  /** The memory that the host can reserve for Shoal's containers. It is never negative. */
  readonly allocatableBytes: number;
}

/** Computes allocatable memory: total - reserve - the limits of running unmanaged containers. */
export function memoryCapacity(facts: MemoryFacts): MemoryCapacity {
  let unmanagedBytes = 0;
  for (const container of facts.unmanaged) {
    if (container.running) unmanagedBytes += container.memoryBytes > 0 ? container.memoryBytes : facts.unlimitedBytes;
  }
  return { unmanagedBytes, allocatableBytes: Math.max(0, facts.totalBytes - facts.reserveBytes - unmanagedBytes) };
}

/** Returns the memory to keep for the system, Docker and the agent: 5 % of the total, between 256 MiB and 1 GiB. */
export const defaultReserveBytes = (memoryCapacityBytes: number): number =>
  Math.round(Math.min(1024 ** 3, Math.max(256 * 1024 ** 2, memoryCapacityBytes / 20)));
