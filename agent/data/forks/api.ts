import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { BackupRecord } from '../../../protocol/schemas/data/backups/backup.ts';
import type { RestorePlan, RestoreRequest } from '../../../protocol/schemas/data/backups/restore.ts';
import type { ForkOrigin } from '../../../protocol/schemas/data/fork-origin.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';

/** A stack as it was at an earlier time, such as in a backup. */
export interface StoredStack {
  /** The catalog of that time. It is read only while the fork is planned. */
  readonly records: CatalogView;
  readonly backup: BackupRecord;
  /** Bring back what the stack needs and the mesh no longer has, such as images. They run first. */
  readonly objects?: readonly Command[];
  /** The fork gets the databases whose data is in `backup`, and nothing else of the stack. */
  readonly hasOnlyDatabases?: boolean;
}

/** A request, with what only the agent itself can give. */
export interface ForkOptions
  extends Pick<RestoreRequest, 'secrets' | 'allowMissing' | 'lift' | 'ttlMs' | 'healthyDeadlineMs'>,
    Pick<ForkOrigin, 'drill' | 'isTrial'> {
  readonly name: string;
  /** How much of a host's disk must stay free after the data is copied. */
  readonly spareBytes?: number;
  /** Replaces the running stack as the source of both the definition and the data. */
  readonly stored?: StoredStack;
  /** Deploys no app. The fork gets only the data, the databases and the secrets that open them. */
  readonly isDataOnly?: boolean;
}

export interface PlannedFork {
  readonly plan: Omit<RestorePlan, 'backup' | 'takenAt'>;
  /** Call it only if the plan has no errors. */
  command(): Promise<CommandOf<'stack.fork'>>;
}

/** What later modules use of the forks module. The caller must have checked `backup.restore` on the source. */
export interface ForksApi {
  readonly forks: {
    /** Computes what a fork would get, and changes nothing. @throws ShoalError not-found, conflict */
    prepare(source: string, options: ForkOptions, context: PlanContext): Promise<PlannedFork>;
    /**
     * Plans a fork and returns its command. Its operation succeeds once all apps are healthy, and removes the fork if it fails.
     *
     * @throws ShoalError not-found, or conflict with all errors of the plan
     */
    command(source: string, options: ForkOptions, context: PlanContext): Promise<CommandOf<'stack.fork'>>;
  };
}
