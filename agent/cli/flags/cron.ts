import type { Command } from 'commander';
import type { CronSettings } from '../parse/cron.ts';
import { parseHistory, parseOverlap } from '../parse/cron.ts';
import { option } from './option.ts';

/** Adds the flags that set when a cron job runs. */
export const withCronFlags = (command: Command): Command =>
  command
    .option('--schedule <expression>', "Run as a cron job, such as '0 3 * * *' or @hourly")
    .option('--time-zone <time-zone>', 'Time zone of the schedule, such as Europe/Berlin (default: UTC)')
    .addOption(
      option(
        '--overlap <policy>',
        'If a run is still active at the next tick: skip (default), allow or replace',
        parseOverlap,
      ),
    )
    .addOption(
      option('--history <number>', 'Number of finished runs that a job or cron job keeps (default: 10)', parseHistory),
    );

/** Picks the cron settings from the flags, which override those of a spec file. */
export const cronSettingsOf = (flags: CronSettings, file: CronSettings = {}) => ({
  schedule: flags.schedule ?? file.schedule,
  timeZone: flags.timeZone ?? file.timeZone,
  overlap: flags.overlap ?? file.overlap,
  history: flags.history ?? file.history,
  suspended: file.suspended,
});
