import { limits } from '../../../protocol/limits.ts';
import type { CronChange, Overlap } from '../../../protocol/schemas/workloads/cron.ts';
import { forFlag, usageError } from '../cli-error.ts';
import { wholeNumber } from './values.ts';

/** The settings of a cron job that flags or a spec file can give. The server validates the schedule and the time zone. */
export type CronSettings = CronChange & { readonly history?: number };

export const parseHistory = wholeNumber('number of runs', 1, limits.runHistoryMax);

export function parseOverlap(text: string): Overlap {
  if (text === 'skip' || text === 'allow' || text === 'replace') return text;
  throw usageError(`invalid overlap policy '${text}': expected skip, allow or replace`);
}

/** Separates the cron settings of a spec file from its other fields. */
export function splitCronSettings(document: Readonly<Record<string, unknown>>, name: string) {
  const { schedule, timeZone, overlap, suspended, history, ...rest } = document;
  if (suspended !== undefined && typeof suspended !== 'boolean')
    throw usageError(`${name}: suspended must be true or false`);
  const cron: CronSettings = {
    ...(schedule === undefined ? {} : { schedule: String(schedule) }),
    ...(timeZone === undefined ? {} : { timeZone: String(timeZone) }),
    ...(overlap === undefined ? {} : { overlap: forFlag(`${name}: overlap`, parseOverlap)(String(overlap)) }),
    ...(suspended === undefined ? {} : { suspended }),
    ...(history === undefined ? {} : { history: forFlag(`${name}: history`, parseHistory)(String(history)) }),
  };
  return { cron, rest };
}
