import { backoffMs } from '../../../foundation/lib/core/backoff.ts';

/** Delay before the first restart. */
const BACKOFF_FIRST_MS = 100;
export const BACKOFF_CAP_MS = 60_000;
/** A run of at least this length resets the restart delay. */
export const BACKOFF_RESET_MS = 10_000;
/** Delays vary by this fraction in both directions, so that containers that crash together do not restart together. */
const JITTER = 0.2;

/**
 * Returns the delay before a restart in milliseconds: `min(cap, first * 2^steps)` with 20 % jitter.
 *
 * @param steps restarts since the last run that lasted {@link BACKOFF_RESET_MS}
 * @param rng returns a number in [0, 1)
 */
export function restartDelayMs(steps: number, rng: () => number): number {
  const delayMs = backoffMs(steps + 1, BACKOFF_FIRST_MS, BACKOFF_CAP_MS);
  return Math.round(delayMs * (1 - JITTER + 2 * JITTER * rng()));
}
