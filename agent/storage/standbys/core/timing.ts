/**
 * The times of automatic failover, all on monotonic clocks. A lease counts from before its request was sent, and a member's silence
 * from when it last received one. A cut-off host has therefore killed its writers after at most
 * `leaseMs + renewMs + callMs + stopMs` = 23 s, and no member agrees to a promotion before 30 s.
 */
export const timing = {
  /** The time between two renewals of a host's leases. */
  renewMs: 2_000,
  callMs: 3_000,
  leaseMs: 15_000,
  /** How long a writer without a lease gets to exit before it is killed. */
  stopMs: 3_000,
  /** How long a member must have had no request for a lease from a host before it votes that the host is lost. */
  silenceMs: 30_000,
  /** How long the host's tunnel must have been silent. */
  tunnelSilenceMs: 10_000,
  /** After its vote, a member grants that host no lease for this long. By then it has the records of the promotion. */
  promiseMs: 15_000,
  /** Votes that are older than this are not used. */
  voteMs: 8_000,
} as const;

/** How long a cut-off host may go on writing. */
export const FENCE_MS = timing.leaseMs + timing.renewMs + timing.callMs + timing.stopMs;
