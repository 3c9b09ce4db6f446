import type { CronChange, Overlap } from '../../../../protocol/schemas/workloads/cron.ts';

export const overlaps: readonly Overlap[] = ['skip', 'allow', 'replace'];

/** The form values of a cron job's schedule. An empty one keeps the current setting. */
export interface ScheduleDraft {
  readonly schedule: string;
  readonly timeZone: string;
  readonly overlap: '' | Overlap;
}

export const scheduleDraftOf = ({ schedule = '', timeZone = '', overlap }: CronChange): ScheduleDraft => ({
  schedule,
  timeZone,
  overlap: overlap ?? '',
});

/** Replaces the schedule fields of a request with those of the form. */
export function withSchedule<T extends CronChange>(request: T, { schedule, timeZone, overlap }: ScheduleDraft) {
  const { schedule: _schedule, timeZone: _timeZone, overlap: _overlap, ...rest } = request;
  return {
    ...rest,
    ...(schedule.trim() === '' ? {} : { schedule: schedule.trim() }),
    ...(timeZone.trim() === '' ? {} : { timeZone: timeZone.trim() }),
    ...(overlap === '' ? {} : { overlap }),
  };
}
