import type { DiskScan } from './core/disk-scan.ts';

/** Measures the file systems that Docker and the agent use on this host. */
export interface DiskScanner {
  /** Returns what it has measured after `timeoutMs` at the latest. It writes nothing, so it works on a full disk. */
  scan(timeoutMs: number): Promise<DiskScan>;
}
