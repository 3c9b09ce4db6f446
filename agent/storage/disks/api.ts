import type { DiskUsage } from '../../../protocol/schemas/storage/disk-usage.ts';

/** What routes use of the disks module. */
export interface DisksApi {
  /** Measures the disks of one host, given by id or name, or of all. @throws ShoalError not-found */
  diskUsage(host: string | undefined, signal: AbortSignal): Promise<DiskUsage>;
}
