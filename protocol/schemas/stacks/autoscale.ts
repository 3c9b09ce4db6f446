import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, Name } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command } from '../foundation/request.ts';
import { CronExpression, TimeZone } from '../workloads/schedule.ts';

const closed = { additionalProperties: false } as const;
const count = (description: string) => Type.Integer({ minimum: 1, maximum: limits.replicas, description });
const target = (maximum: number, description: string) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum, description }));
const window = (description: string) => Type.Optional(Type.Integer({ minimum: 0, maximum: 3_600_000, description }));

/** Raises the minimum for a period that begins at each tick of a cron expression. */
export const AutoscaleSchedule = Type.Object(
  {
    cron: CronExpression,
    timeZone: Type.Optional(TimeZone),
    durationMs: Type.Integer({ minimum: 60_000, maximum: 31 * 86_400_000 }),
    min: count('The minimum number of replicas during the period.'),
  },
  closed,
);
export type AutoscaleSchedule = Type.Static<typeof AutoscaleSchedule>;

/** Each target is an average per replica. */
const targets = {
  cpuPercent: target(409_600, 'A percentage of the CPU limit, or else of the reservation, or else of one core.'),
  cpuMilli: target(4_096_000, 'Thousandths of a core.'),
  memoryPercent: target(1_000, 'A percentage of the memory limit, or of the reservation if there is no limit.'),
  memoryBytes: target(limits.memoryBytesMax, 'Bytes.'),
  requestsPerSecond: Type.Optional(
    Type.Number({ minimum: 0.01, maximum: 1_000_000, description: "Requests through the app's HTTP routes." }),
  ),
};
export const AutoscaleMetric = Type.KeyOf(Type.Object(targets));
export type AutoscaleMetric = Type.Static<typeof AutoscaleMetric>;

export const AutoscalePolicy = Type.Object(
  {
    min: Type.Optional(count('Default: 1.')),
    max: count('The maximum number of replicas.'),
    ...targets,
    scaleUpWindowMs: window('How long the load must stay high before replicas are added. Default: 0.'),
    scaleDownWindowMs: window('How long the load must stay low before replicas are removed. Default: 5 minutes.'),
    schedules: Type.Optional(Type.Array(AutoscaleSchedule, { maxItems: 16 })),
  },
  {
    ...closed,
    $id: 'AutoscalePolicy',
    description:
      'Targets are averages per replica. The target or schedule that needs the most replicas wins. With neither, the target is 80% CPU.',
  },
);
export type AutoscalePolicy = Type.Static<typeof AutoscalePolicy>;

/** The result of the latest evaluation of a policy. */
export const AutoscaleStatus = Type.Object({
  state: Type.Union([
    Type.Literal('active'),
    Type.Literal('stabilizing'),
    Type.Literal('paused'),
    Type.Literal('at-max'),
    Type.Literal('no-capacity'),
    Type.Literal('no-metrics'),
  ]),
  detail: Type.String({ maxLength: 1_024 }),
  codedDetail,
  /** The average per replica of each target, in the target's unit. Metrics that could not be measured are absent. */
  metrics: Type.Array(Type.Object({ metric: AutoscaleMetric, value: Type.Number({ minimum: 0 }) }), { maxItems: 5 }),
});
export type AutoscaleStatus = Type.Static<typeof AutoscaleStatus>;

const deployment = { stack: Name, app: AppName, cluster: Name };

/** The autoscaling policy of one deployment. */
export const Autoscaler = Type.Object(
  {
    ...deployment,
    policy: AutoscalePolicy,
    replicas: Type.Integer({ minimum: 0 }),
    /** Absent before the first evaluation, and if the app's steward does not respond. */
    status: Type.Optional(AutoscaleStatus),
  },
  { $id: 'Autoscaler' },
);
export type Autoscaler = Type.Static<typeof Autoscaler>;

export const autoscaleCommands = [
  command('autoscale.set', { ...deployment, policy: AutoscalePolicy }),
  command('autoscale.delete', deployment),
] as const;
