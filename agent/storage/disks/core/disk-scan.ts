import type { FileSystemUsage } from '../../../../protocol/schemas/storage/disk-usage.ts';
import type { EngineUsage } from '../../../foundation/docker/core/engine-usage.ts';

/** A directory tree. `disk` is the `path` of its file system. */
export interface Measured {
  readonly disk: string;
  readonly name: string;
  readonly sizeBytes: number;
}

/** The raw measurements of one host. */
export interface DiskScan {
  readonly fileSystems: readonly Omit<FileSystemUsage, 'parts' | 'isEstimate'>[];
  /** The folders of the agent's data directory, named by their paths. */
  readonly folders: readonly Measured[];
  /** Docker's local volumes. */
  readonly volumes: readonly Measured[];
  /** Docker's folder for each container, named by its engine id. */
  readonly logs: readonly Measured[];
  /** Absent if Docker did not respond in time. */
  readonly engine?: EngineUsage & { readonly disk: string };
  readonly unmeasured: readonly string[];
}
