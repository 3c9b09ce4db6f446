import Type from 'typebox';
import { AppName, Name, Timestamp } from '../foundation/common.ts';
import { CronExpression, TimeZone } from './schedule.ts';

export const Overlap = Type.Union([Type.Literal('skip'), Type.Literal('allow'), Type.Literal('replace')], {
  description:
    'What a tick does while an earlier run is active: `skip` starts nothing, `allow` starts another run, and `replace` stops the ' +
    'earlier run first. Default: skip.',
});
export type Overlap = Type.Static<typeof Overlap>;

/** The fields of a request that change when a cron job runs. Omitted fields keep their value. */
export const CronChange = Type.Object({
  schedule: Type.Optional(CronExpression),
  timeZone: Type.Optional(TimeZone),
  overlap: Type.Optional(Overlap),
  suspended: Type.Optional(Type.Boolean({ description: 'A suspended cron job has no ticks. Active runs continue.' })),
});
export type CronChange = Type.Static<typeof CronChange>;

/** When a cron job runs. It is not part of a version. */
export const CronPolicy = Type.Object(
  {
    schedule: CronExpression,
    timeZone: TimeZone,
    overlap: Overlap,
    suspended: Type.Boolean(),
    /** When the schedule was set or resumed. Earlier ticks neither run nor count as missed. */
    since: Timestamp,
  },
  { $id: 'CronPolicy' },
);
export type CronPolicy = Type.Static<typeof CronPolicy>;

/** The last tick of a cron job that was run, skipped or missed. It is kept apart from the runs, which are pruned. */
export const LastTick = Type.Object({
  stack: Name,
  app: AppName,
  tickMs: Type.Integer({ minimum: 0, maximum: 8.64e15 }),
});
