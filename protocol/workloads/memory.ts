/** The reservation of a container without memory settings, unless its stack or the mesh has another default. */
export const DEFAULT_RESERVATION_BYTES = 64 * 1024 ** 2;

/** The memory settings of a container, as a spec has them. */
export interface MemorySpec {
  /** The limit. */
  readonly memoryBytes?: number | undefined;
  readonly memoryReservationBytes?: number | undefined;
}

/** Returns the memory that a host reserves for a container. A limit without a reservation is reserved in full. */
export const reservationOf = (spec: MemorySpec): number =>
  spec.memoryReservationBytes ?? spec.memoryBytes ?? DEFAULT_RESERVATION_BYTES;

/** The memory of a version or a container, with the defaults applied. */
export interface Memory {
  /** The reservation. */
  readonly memoryBytes: number;
  /** Absent if there is no limit. */
  readonly memoryLimitBytes?: number;
}
