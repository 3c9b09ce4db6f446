import type { AutoscaleMetric } from '../../../../protocol/schemas/stacks/autoscale.ts';

/*
 * The formulas of the Kubernetes Horizontal Pod Autoscaler (HPA), with its default constants:
 * https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#algorithm-details
 */

/** A load within this fraction of the target changes nothing. */
const TOLERANCE = 0.1;
/** Keeps a sum such as 3.0000000000000004 from being rounded up to 4. */
const EPSILON = 1e-9;

/** One metric of a deployment, in the unit of its target. */
export interface Measurement {
  readonly metric: AutoscaleMetric;
  readonly target: number;
  /** The sum over the replicas that were measured. */
  readonly total: number;
  /** The number of those replicas. */
  readonly count: number;
  /** False if some of the load may not be in `total`. */
  readonly isComplete: boolean;
}

/**
 * Returns the replica count that brings a metric to its target: `ceil(replicas * average / target)`. As in the HPA, replicas
 * that were not measured count as idle when scaling up. Unlike in the HPA, an incomplete measurement never scales down.
 */
export function recommend({ target, total, count, isComplete }: Measurement, current: number): number {
  const needed = total / target;
  const isHigh = needed > current * (1 + TOLERANCE) + EPSILON;
  const isLow = isComplete && needed < Math.min(count, current) * (1 - TOLERANCE) - EPSILON;
  return isHigh || isLow ? Math.max(0, Math.ceil(needed - EPSILON)) : current;
}

/** A past recommendation. The time is on the steward's monotonic clock. */
export interface Recommendation {
  readonly atMs: number;
  readonly replicas: number;
}

/**
 * Scales up only to the lowest recommendation of the scale-up window, and down only to the highest of the scale-down window.
 *
 * @param history ends with the recommendation for `nowMs`
 */
export function stabilize(
  history: readonly Recommendation[],
  current: number,
  { upMs, downMs, nowMs }: { readonly upMs: number; readonly downMs: number; readonly nowMs: number },
): number {
  const within = (windowMs: number) => history.filter(({ atMs }) => nowMs - atMs <= windowMs).map((r) => r.replicas);
  return Math.min(Math.max(current, Math.min(...within(upMs))), Math.max(...within(downMs)));
}

/** The time between two scale-ups by load. */
export const SCALE_UP_PERIOD_MS = 15_000;

/** Returns the most replicas after one scale-up by load: twice as many or 4 more, whichever is greater. */
export const scaleUpLimit = (current: number): number => Math.max(2 * current, current + 4);
