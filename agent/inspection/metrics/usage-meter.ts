/** The cumulative usage counters of a host or container, and its current memory usage. */
export interface UsageCounters {
  readonly cpuMicros: number;
  /** Excludes the page cache that the kernel can reclaim. */
  readonly memoryUsedBytes: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
  /** A container's process limit, if the kernel has refused it a process or thread since it started. */
  readonly reachedPidsLimit?: number | undefined;
}

/** Reads the resource usage of the host and of individual containers. */
export interface UsageMeter {
  host(): Promise<UsageCounters>;
  /** Reads a container's usage by the pid of its main process, as reported by Docker. Returns undefined if the process is gone. */
  container(pid: number): Promise<UsageCounters | undefined>;
}
