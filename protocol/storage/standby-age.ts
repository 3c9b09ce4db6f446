const STALE_INTERVALS = 3;

/** How long a host must be lost before an automatic failover. The default outlasts a reboot, and the minimum outlasts a lease. */
export const failoverDelaysMs = { min: 30_000, default: 120_000, max: 86_400_000 } as const;

/** Checks whether a standby of this age is stale. */
export const isStaleStandby = (ageMs: number, intervalMs: number): boolean => ageMs > STALE_INTERVALS * intervalMs;
