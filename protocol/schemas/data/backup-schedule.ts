import Type from 'typebox';
import { field } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { Name, Timestamp } from '../foundation/common.ts';
import { CronExpression, TimeZone } from '../workloads/schedule.ts';
import { LeftOut } from './backup-manifest.ts';

/** What all rules keep together must fit in the catalog's list of backups. */
const KEEP_MAX = 48;
const HOST_PATHS_MAX = 64;

const KEPT = { keepLast: 3, keepDaily: 7, keepWeekly: 4, keepMonthly: 6 };
const kept = (minimum: number) => Type.Integer({ minimum, maximum: KEEP_MAX });

const HostAndPath = Type.String({
  pattern: '^[^:/]+:(/(?!\\.\\.?(/|$))[^/\\u0000-\\u001f]+)+/?$',
  maxLength: 1_024,
  examples: ['h1:/srv/uploads'],
});

export const backupSchedule = resource('backup-schedule', {
  noun: 'backup schedule',
  purpose:
    'Backs up the catalog, the volumes and the deployed images to a backup target, and deletes the backups that it no longer keeps.',
  deletion: 'No more backups are made or deleted. The existing ones are kept.',
  examples: ["shoal setting set backup-schedule --schedule '0 3 * * *' --time-zone Europe/Berlin"],
  fields: {
    target: field(Name, { label: 'Target', help: 'By default, it is the only backup target.', example: 'main' }),
    schedule: field(CronExpression, {
      label: 'Schedule',
      help: 'A cron expression, such as 0 3 * * * or @daily.',
      isRequired: true,
      example: '0 3 * * *',
    }),
    timeZone: field(TimeZone, { label: 'Time zone', default: 'UTC' }),
    keepLast: field(kept(1), { label: 'Newest backups to keep', default: KEPT.keepLast }),
    keepDaily: field(kept(0), {
      label: 'Days to keep',
      help: 'One backup of each day (UTC) is kept.',
      default: KEPT.keepDaily,
    }),
    keepWeekly: field(kept(0), { label: 'Weeks to keep', default: KEPT.keepWeekly }),
    keepMonthly: field(kept(0), { label: 'Months to keep', default: KEPT.keepMonthly }),
    hostPaths: field(Type.Array(HostAndPath, { maxItems: HOST_PATHS_MAX }), {
      label: 'Host paths',
      help: 'All paths to back up too, as HOST:/PATH. They are read while their apps run.',
      flag: 'host-path',
      example: ['h1:/srv/uploads'],
    }),
  },
  lossOf: (before, change) =>
    (['keepLast', 'keepDaily', 'keepWeekly', 'keepMonthly'] as const).some(
      (name) => change[name] !== undefined && (change[name] ?? KEPT[name]) < before[name],
    )
      ? 'This permanently deletes the backups that are no longer kept.'
      : undefined,
  status: { nextAt: Type.Optional(Timestamp), leftOut: Type.Array(LeftOut) },
  computed: { next: { label: 'Next backup', value: ({ nextAt }) => nextAt } },
  columns: ['schedule', 'target', 'next'],
  tables: {
    leftOut: {
      label: 'Not backed up',
      columns: [
        { label: 'Stack', value: ({ stack }) => stack },
        { label: 'Volume or path', value: ({ name }) => name },
        {
          label: 'Reason',
          value: ({ reason }) => reason,
          states: {
            'opted-out': ['idle', 'opted out'],
            nfs: ['warn', 'NFS volume'],
            plugin: ['warn', 'plugin volume'],
            'host-path': ['warn', 'not among the host paths'],
          },
        },
      ],
    },
  },
});

export type BackupScheduleRecord = TypeOf<typeof backupSchedule, 'record'>;
