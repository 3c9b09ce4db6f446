import type { Capacity, ContainerState } from '../../../../protocol/schemas/foundation/host.ts';

type Reserved = Pick<ContainerState, 'memoryBytes' | 'cpuMilli'>;

/**
 * Returns what each running replica of a host costs, in millionths per second. A replica pays for its share of the host's memory
 * or CPU, whichever is larger. Together they never pay more than the price, whatever size the host reports.
 */
export function hostCosts(
  pricePerHour: number,
  capacity: Capacity,
  running: readonly Reserved[],
): (replica: Reserved) => number {
  const shareOf = ({ memoryBytes, cpuMilli }: Reserved) =>
    Math.max(memoryBytes / Math.max(1, capacity.allocatableBytes), cpuMilli / Math.max(1, capacity.cpuMilli));
  const total = running.reduce((sum, replica) => sum + shareOf(replica), 0);
  return (replica) => ((shareOf(replica) / Math.max(1, total)) * pricePerHour * 1e6) / 3_600;
}
