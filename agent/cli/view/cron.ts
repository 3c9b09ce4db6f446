import type { CronPolicy } from '../../../protocol/schemas/workloads/cron.ts';
import { upcomingTick } from '../../../protocol/workloads/schedule.ts';
import { formatDuration } from './format.ts';

/** Describes when a cron job runs next, such as `2027-01-31T03:00Z (in 5h)`. */
export function nextTickText(cron: CronPolicy, nowMs = Date.now()): string {
  const at = upcomingTick(cron, nowMs);
  if (at === undefined) return cron.suspended ? 'suspended' : 'never';
  return `${at.replace(':00.000', '')} (in ${formatDuration(Date.parse(at) - nowMs)})`;
}
