const FIRST_DELAY_MS = 500;
const MAX_DELAY_MS = 5_000;

/**
 * Returns the delay before the next attempt: exponential backoff up to 5 s, with jitter so that tabs do not reconnect together.
 *
 * @param random a random number from 0 to 1
 */
export function retryDelayMs(tries: number, random: number): number {
  const fullMs = Math.min(MAX_DELAY_MS, FIRST_DELAY_MS * 2 ** Math.min(tries, 10));
  return fullMs / 2 + (fullMs / 2) * random;
}
