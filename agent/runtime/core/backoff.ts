/** Delay before the first restart. */
const BACKOFF_FIRST_MS = 100;
export const BACKOFF_CAP_MS = 60_000;
/** A run of at least this length resets the restart delay. */
export const BACKOFF_RESET_MS = 10_000;
/** Delays vary by this fraction in both directions, so that containers that crash together do not restart together. */
const JITTER = 0.2;

/** The number of doublings after which the delay reaches its cap. */
const STEPS_MAX = Math.ceil(Math.log2(BACKOFF_CAP_MS / BACKOFF_FIRST_MS));

/**
 * Returns the delay before a restart in milliseconds: `min(cap, first * 2^steps)` with 20 % jitter.
 *
 * @param steps restarts since the last run that lasted {@link BACKOFF_RESET_MS}
 * @param rng returns a number in [0, 1)
 */
export function backoffMs(steps: number, rng: () => number): number {
  const delayMs = Math.min(BACKOFF_CAP_MS, BACKOFF_FIRST_MS * 2 ** Math.min(steps, STEPS_MAX));
  return Math.round(delayMs * (1 - JITTER + 2 * JITTER * rng()));
}
