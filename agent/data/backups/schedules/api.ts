import type { BackupSchedule } from '../../../../protocol/schemas/data/backups/schedule.ts';

export interface SchedulesApi {
  readonly backupSchedules: {
    /** Lists the stacks that have volumes, a schedule of their own or drills. */
    stacks(): string[];
    /** Returns the schedule of a stack, or of the mesh. */
    of(stack?: string): BackupSchedule;
  };
}
