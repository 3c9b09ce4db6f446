/** The CPU settings of a container, in thousandths of a core. */
export interface CpuSpec {
  /** The limit. Zero means none. */
  readonly cpuMilli?: number | undefined;
  readonly cpuReservationMilli?: number | undefined;
}

/** Returns the CPU that a host reserves for a container. A limit without a reservation is reserved in full. */
export const cpuReservationOf = (spec: CpuSpec): number => spec.cpuReservationMilli ?? spec.cpuMilli ?? 0;

/** Returns the CPU limit of a replica in a host record, or 0 if it has none. */
export const cpuLimitOf = (container: { readonly cpuMilli: number; readonly cpuLimitMilli?: number }): number =>
  container.cpuLimitMilli ?? container.cpuMilli;

/** Under cgroup v2, runc 1.1 converts fewer shares than this to less than the default weight of 100. */
const BASE_SHARES = 2_600;
const KERNEL_SHARES = 262_144;

/** Converts a reservation to Docker's CPU shares. The base ensures that a reservation never lowers a container's weight. */
export const cpuSharesOf = (reservationMilli: number): number =>
  Math.min(KERNEL_SHARES, Math.round(BASE_SHARES * (1 + reservationMilli / 1_000)));
