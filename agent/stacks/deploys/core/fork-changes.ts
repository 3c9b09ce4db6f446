import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { RestoreTarget } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { RestoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';

/** A volume of a fork, and the host that gets it. */
export interface ForkVolume extends Pick<RestoreTarget, 'stack' | 'volume' | 'hostId' | 'settings'> {
  /** The volume of the source, as `STACK/VOLUME`. */
  readonly from: string;
  /** Absent if the data comes from a backup that the fork takes of its source. */
  readonly data?: RestoredData;
}

/** What the first deploy of a fork does besides deploying its apps, in this order. */
export interface ForkChanges {
  /** Creates the secrets that no file defines, and the records of databases. */
  readonly objects: readonly Command[];
  readonly volumes: readonly ForkVolume[];
  /** The disk space that must stay free on their hosts. */
  readonly spareBytes?: number;
  /** Starts and links the databases. */
  readonly databases: readonly Command[];
  /** Without it, a database may take any time to start. */
  readonly healthyDeadlineMs?: number;
  /** Runs after the apps are deployed. */
  readonly settings: readonly Command[];
}
