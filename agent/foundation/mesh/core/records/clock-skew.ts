import { limits } from '../../../../../protocol/limits.ts';

/** Two members that are each within half the limit of the agreed time accept each other's writes. */
export const isSkewed = (aMs: number, bMs: number): boolean => Math.abs(aMs - bMs) > limits.clockAheadMs / 2;

/** A member's wall clock, its catalog time, and the latest time that its catalog has reached. */
export type ClockReading = Readonly<Record<'wallMs' | 'catalogMs' | 'latestMs', number>>;

/**
 * Returns the median of some members' wall clocks. A catalog time breaks a tie, because it has not followed a step. A time that is too
 * late would expire records, so the earliest is taken, unless it lies before that member's own records.
 */
export function agreedTimeMs(readings: readonly ClockReading[]): number {
  const votes = readings.map(({ wallMs }) => wallMs);
  const plausible = readings.filter(({ catalogMs, latestMs }) => !isSkewed(catalogMs, latestMs));
  const tieBreakers = (plausible.length > 0 ? plausible : readings).map(({ catalogMs }) => catalogMs);
  if (votes.length % 2 === 0) votes.push(Math.min(...tieBreakers));
  return Math.max(...votes.sort((a, b) => a - b).slice(0, Math.ceil(votes.length / 2)));
}
