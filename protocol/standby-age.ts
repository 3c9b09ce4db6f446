const STALE_INTERVALS = 3;

/** Checks whether a standby of this age is stale. */
export const isStaleStandby = (ageMs: number, intervalMs: number): boolean => ageMs > STALE_INTERVALS * intervalMs;
