import type { HealthSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import type { CheckState, Health } from './container.ts';

/** Default health check settings. They are short, because deployments wait for the first healthy result. */
export const healthDefaults = { intervalMs: 2_000, timeoutMs: 5_000, retries: 3, startPeriodMs: 0 } as const;

/** While a container starts, the pause between checks is half of its age, within these limits. */
const STARTING_EVERY_MS = { min: 50, max: 250 } as const;
/** Intervals vary by this fraction in both directions, so that containers that start together are not always checked together. */
const JITTER = 0.1;

/** Returns the check state at the start of a run. */
export const firstCheck = (_spec: HealthSpec, { nowMs, rng }: Context): CheckState => ({
  dueMs: nowMs + spread(STARTING_EVERY_MS.min, rng),
  failures: 0,
  countedMs: nowMs,
});

/**
 * Evaluates the result of one check. Checks run more often while the container is starting. To keep the meaning of `retries`,
 * at most one failure per interval counts during that time, and none counts during the start period.
 *
 * @param isHealthy undefined if the check was inconclusive, which counts as neither a pass nor a failure
 * @param run the container's current health, and how long it has been running
 * @returns the new check state, and the new health or undefined if it is unchanged
 */
export function afterCheck(
  state: CheckState,
  isHealthy: boolean | undefined,
  spec: HealthSpec,
  run: { readonly health: Health; readonly sinceStartMs: number },
  { nowMs, rng }: Context,
): { readonly check: CheckState; readonly health: Health | undefined } {
  const { intervalMs, retries, startPeriodMs } = { ...healthDefaults, ...spec };
  const isStarting = run.health === 'starting';
  if (isHealthy) {
    return { check: { dueMs: nowMs + spread(intervalMs, rng), failures: 0, countedMs: nowMs }, health: 'healthy' };
  }
  const isCounted =
    isHealthy === false &&
    (!isStarting || (run.sinceStartMs >= startPeriodMs && nowMs - state.countedMs >= intervalMs));
  const failures = state.failures + Number(isCounted);
  const startingMs = Math.min(STARTING_EVERY_MS.max, Math.max(STARTING_EVERY_MS.min, run.sinceStartMs / 2));
  const everyMs = isStarting ? Math.min(intervalMs, startingMs) : intervalMs;
  return {
    check: { dueMs: nowMs + spread(everyMs, rng), failures, countedMs: isCounted ? nowMs : state.countedMs },
    health: failures >= retries ? 'unhealthy' : undefined,
  };
}

const spread = (ms: number, rng: () => number): number => Math.round(ms * (1 - JITTER + 2 * JITTER * rng()));
