import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { BackupRecord } from '../../../../protocol/schemas/data/offsite-backup.ts';
import type { StackBackupPlan, StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';

/** The caller must have checked the actor's rights in the stack. A backup of another owner looks like a missing one. */
export interface StackBackupsApi {
  readonly stackBackups: {
    /** Lists the backups that have a stack, newest first. */
    list(stack: string, actor: Actor): Pick<BackupRecord, 'id' | 'target'>[];
    /** Reads the stack from its backup, and changes nothing. @throws ShoalError not-found, and the errors of `Restic` */
    plan(stack: string, request: StackBackupRequest, context: PlanContext): Promise<StackBackupPlan>;
    /** Returns the command that starts the restore. @throws ShoalError conflict with all errors of the plan */
    command(stack: string, request: StackBackupRequest, context: PlanContext): Promise<Command>;
  };
}
