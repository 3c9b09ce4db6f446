import { parseDuration } from '../units.ts';

/** The range of the time without requests after which an app sleeps, and its default in a preview. */
export const SLEEP_AFTER_MS = { min: 10_000, max: 7 * 86_400_000, ofPreviews: 30 * 60_000 } as const;

interface WithSleep {
  readonly sleep?: { readonly phase: 'closing' | 'asleep' | 'waking' };
}

/** Checks whether an app wants no containers, although its deployments have replicas. */
export const isAsleep = ({ sleep }: WithSleep): boolean => sleep?.phase === 'asleep';

/** Parses a duration, or `off` as 0. Returns undefined if the text is neither, or is out of range. */
export function parseSleepAfter(text: string): number | undefined {
  const ms = text === 'off' ? 0 : parseDuration(text);
  return ms === 0 || (ms !== undefined && ms >= SLEEP_AFTER_MS.min && ms <= SLEEP_AFTER_MS.max) ? ms : undefined;
}
