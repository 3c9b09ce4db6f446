import type { Command } from '../../../../protocol/schemas/commands.ts';
import type {
  RestorableTables,
  RestorePlan,
  RestoreRequest,
} from '../../../../protocol/schemas/data/backups/restore.ts';
import type { ForkOrigin } from '../../../../protocol/schemas/data/fork-origin.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';

/** A request, with the marks that a temporary fork gets. */
export type RestoreOptions = RestoreRequest & Pick<ForkOrigin, 'drill' | 'isTrial'>;

/** Names a database, and a backup or a time. */
export interface TableSource {
  readonly database?: string;
  readonly backup?: string;
  readonly at?: string;
}

/** The caller must have checked the actor's rights in the stack. A backup of another owner looks like a missing one. */
export interface RestoresApi {
  readonly restores: {
    /** Says what a restore would do, and changes nothing. @throws ShoalError not-found, invalid-request, and the errors of places */
    plan(stack: string, request: RestoreOptions, context: PlanContext): Promise<RestorePlan>;
    /** Returns the command that starts the restore. @throws ShoalError conflict with all errors of the plan */
    command(stack: string, request: RestoreOptions, context: PlanContext): Promise<Command>;
    /** Lists the tables that a restore from this source can be asked for. @throws ShoalError invalid-request, conflict */
    tables(stack: string, source: TableSource, context: PlanContext): Promise<RestorableTables>;
  };
}
