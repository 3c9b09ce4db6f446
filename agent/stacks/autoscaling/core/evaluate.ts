import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type {
  AutoscalePolicy,
  AutoscaleSchedule,
  AutoscaleStatus,
} from '../../../../protocol/schemas/stacks/autoscale.ts';
import { formatMetric, settingOf } from '../../../../protocol/stacks/autoscale-settings.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import type { ReplicaCap } from '../../../workloads/apps/core/team-quota.ts';
import {
  type Measurement,
  type Recommendation,
  recommend,
  SCALE_UP_PERIOD_MS,
  scaleUpLimit,
  stabilize,
} from './recommend.ts';
import type { Restriction } from './restriction.ts';

const SCALE_DOWN_WINDOW_MS = 5 * 60_000;

/** What a steward remembers about one deployment between evaluations. */
export interface History {
  /** The replica count after the last evaluation. */
  readonly replicas: number;
  readonly changedAtMs: number;
  readonly recommendations: readonly Recommendation[];
}

export interface EvaluateInput {
  readonly policy: AutoscalePolicy;
  /** The deployment's replica count. */
  readonly current: number;
  readonly schedule: AutoscaleSchedule | undefined;
  readonly measurements: readonly Measurement[];
  /** True while a replica is ready, but its usage does not count yet. */
  readonly isWarmingUp: boolean;
  readonly restriction: Restriction | undefined;
  /** Returns how many replicas fit in total. It is costly, and only called before a scale-up. */
  readonly capacity: () => number;
  /** Returns the limit that the team's quota sets, if it does not allow that many replicas. */
  readonly quotaCap?: (wanted: number) => ReplicaCap | undefined;
  /** Undefined on a new steward. */
  readonly history: History | undefined;
  /** On the monotonic clock. */
  readonly nowMs: number;
}

export interface Evaluation {
  readonly replicas: number;
  /** The numbers behind `replicas`. */
  readonly reasons: readonly Message[];
  readonly state: AutoscaleStatus['state'];
  /** Explains the state. */
  readonly message: Message;
  readonly history: History;
}

/** Decides the replica count of one deployment. */
export function evaluate(input: EvaluateInput): Evaluation {
  const { policy, current, schedule, measurements, restriction, history, nowMs } = input;
  const { max, scaleUpWindowMs: upMs = 0, scaleDownWindowMs: downMs = SCALE_DOWN_WINDOW_MS } = policy;
  const min = schedule?.min ?? policy.min ?? 1;
  const inRange = (replicas: number) => Math.min(max, Math.max(min, replicas));
  const byLoad = Math.max(0, ...measurements.map((measurement) => recommend(measurement, current)));

  // A count that this steward did not choose is held for both windows, because the earlier load is unknown or a user knows better.
  const isOwnCount = history?.replicas === current;
  const recommendations = [
    ...(isOwnCount ? history.recommendations : [{ atMs: nowMs, replicas: current }]),
    { atMs: nowMs, replicas: restriction === undefined ? byLoad : Math.max(byLoad, current) },
  ].filter(({ atMs }) => nowMs - atMs <= Math.max(upMs, downMs));
  const changedAtMs = isOwnCount ? history.changedAtMs : Number.NEGATIVE_INFINITY;
  const stable = stabilize(recommendations, current, { upMs, downMs, nowMs });
  const wanted = inRange(Math.min(stable, nowMs - changedAtMs < SCALE_UP_PERIOD_MS ? current : scaleUpLimit(current)));

  const isAllowed = restriction === undefined || (restriction.canScaleUp && wanted >= current);
  const fitting = isAllowed && wanted > current ? Math.min(wanted, Math.max(current, input.capacity())) : wanted;
  const cap = isAllowed ? input.quotaCap?.(fitting) : undefined;
  const replicas = isAllowed ? (cap?.replicas ?? fitting) : current;

  const status = (): readonly [Evaluation['state'], Message] => {
    if (cap !== undefined) return ['no-capacity', cap.reason];
    if (fitting < wanted) return ['no-capacity', msg('autoscaling.no-capacity', { wanted, replicas })];
    if (restriction !== undefined) return ['paused', restriction.reason];
    if (byLoad > max && replicas === max) return ['at-max', msg('autoscaling.at-max', { wanted: byLoad, max })];
    const missing = measurements.find(({ isComplete }) => !isComplete);
    if (missing !== undefined && input.isWarmingUp) return ['stabilizing', msg('autoscaling.warming-up')];
    if (missing?.metric === 'requestsPerSecond') return ['no-metrics', msg('autoscaling.no-traffic-metrics')];
    if (missing !== undefined) return ['no-metrics', msg('autoscaling.no-usage-metrics')];
    if (inRange(byLoad) === replicas) return ['active', msg('autoscaling.active', { min, max })];
    const window = writeDuration(byLoad < replicas ? downMs : Math.max(upMs, SCALE_UP_PERIOD_MS));
    return ['stabilizing', msg('autoscaling.stabilizing', { wanted: inRange(byLoad), window })];
  };
  const [state, message] = status();
  const reasons = [
    ...measurements.filter(({ count }) => count > 0).map(describe),
    ...(schedule === undefined ? [] : [msg('autoscaling.reason-schedule', { cron: schedule.cron })]),
    msg('autoscaling.reason-range', { min, max }),
  ];
  const next = { replicas, recommendations, changedAtMs: replicas === current ? changedAtMs : nowMs };
  return { replicas, reasons, state, message, history: next };
}

const reasonCodes = {
  cpu: 'autoscaling.reason-cpu',
  memory: 'autoscaling.reason-memory',
  rps: 'autoscaling.reason-rps',
} as const;

const describe = ({ metric, target, total, count }: Measurement): Message =>
  msg(reasonCodes[settingOf(metric)], {
    value: formatMetric(metric, total / count),
    target: formatMetric(metric, target),
  });
