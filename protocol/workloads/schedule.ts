import { Cron } from 'croner';
import { type Message, msg } from '../messages/message.ts';
import type { CronPolicy } from '../schemas/workloads/cron.ts';
import type { Schedule } from '../schemas/workloads/schedule.ts';

/*
 * Evaluates cron schedules. A tick is a time that matches a schedule, in milliseconds since the epoch. All functions are pure.
 * Daylight saving time is handled as in Vixie cron: a fixed time that is skipped or repeated still has exactly one tick.
 */

export interface ScheduleProblem {
  readonly field: keyof Schedule;
  readonly message: Message;
}

/** Returns why a schedule is invalid or has no tick after `nowMs`, or undefined if it can be used. */
export function checkSchedule(schedule: Schedule, nowMs: number): ScheduleProblem | undefined {
  const { expression, timeZone } = schedule;
  if (timeZone !== undefined && !isTimeZone(timeZone)) {
    return { field: 'timeZone', message: msg('common.time-zone-unknown', { timeZone }) };
  }
  const invalid = (message: Message): ScheduleProblem => ({ field: 'expression', message });
  // Croner would read text with a colon as a single date.
  if (!/^(@\w+|([^\s:]+\s+){4}[^\s:]+)$/.test(expression.trim())) {
    return invalid(msg('common.schedule-fields', { expression }));
  }
  try {
    if (parse(schedule).nextRun(new Date(nowMs)) !== null) return undefined;
    return invalid(msg('common.schedule-never', { expression }));
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/^CronPattern: |\.$/g, '') : '';
    return invalid(msg('common.schedule-invalid', { expression, reason }));
  }
}

/** Returns the first tick after `afterMs`, or undefined if there is none or the schedule is invalid. */
export const nextTick = (schedule: Schedule, afterMs: number): number | undefined =>
  evaluate(schedule, (cron) => cron.nextRun(new Date(afterMs)));

/** Returns the last tick at or before `atMs`, or undefined if there is none or the schedule is invalid. */
export const previousTick = (schedule: Schedule, atMs: number): number | undefined =>
  // Croner looks strictly before the reference time, in whole seconds.
  evaluate(schedule, (cron) => cron.previousRuns(1, new Date(Math.floor(atMs / 1_000) * 1_000 + 1_000))[0]);

/** Returns when a cron job runs next, in RFC 3339, or undefined if it is suspended. */
export function upcomingTick({ schedule, timeZone, suspended }: CronPolicy, nowMs: number): string | undefined {
  const tickMs = suspended ? undefined : nextTick({ expression: schedule, timeZone }, nowMs);
  return tickMs === undefined ? undefined : new Date(tickMs).toISOString();
}

/** Without a callback, Croner starts no timer. An offset saves loading the time zone data. */
const parse = ({ expression, timeZone = 'UTC' }: Schedule) =>
  new Cron(expression.trim(), { ...(timeZone === 'UTC' ? { utcOffset: 0 } : { timezone: timeZone }), mode: '5-part' });

function evaluate(schedule: Schedule, find: (cron: Cron) => Date | null | undefined): number | undefined {
  try {
    return find(parse(schedule))?.getTime();
  } catch {
    // A record from another member may name a time zone that this one does not know.
    return undefined;
  }
}

export function isTimeZone(timeZone: string): boolean {
  try {
    new Intl.DateTimeFormat('en', { timeZone });
    return true;
  } catch {
    return false;
  }
}
