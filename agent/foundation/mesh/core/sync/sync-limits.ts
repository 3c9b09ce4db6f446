const KiB = 1024;
const MiB = 1024 * KiB;

/** Intervals and size limits of anti-entropy. */
export const syncLimits = {
  /** The interval between syncs with a neighbour. A shorter one repairs lost deltas sooner but sends more summaries. */
  periodMs: 1_000,
  /** At this interval a random member is chosen instead of a neighbour, so that a split overlay still converges. */
  randomPeerPeriodMs: 10_000,
  /** The interval at which a member asks a peer for its version vector. A large mesh has a long vector, and asks less often. */
  vectorPeriodMs: 30_000,
  vectorPeriodPerMemberMs: 2_000,
  /** The same while its vector lacks a member, as after a join. */
  newVectorPeriodPerMemberMs: 200,
  /** The delay before a differing catalog is compared again, to fetch what did not fit into the last round. */
  followUpMs: 250,
  /** A host record newer than this is not pushed, because the broadcast is probably still delivering it. */
  settleMs: 1_000,
  /** A peer that is more than this many versions behind is missing broadcasts, so it gets even a new record. */
  settleSequences: 3,
  /** The maximum backoff for a peer with which syncing makes no progress. */
  backoffMaxMs: 60_000,
  /** The approximate maximum size of a message. */
  messageBytes: 256 * KiB,
  /** The maximum total size of the responses to one message. The next round sends the rest. */
  responseBytes: 1 * MiB,
  /** The capacity and refill rate of the token bucket that limits the responses to each peer. */
  budgetBytes: 4 * MiB,
  budgetBytesPerS: 2 * MiB,
  /** The maximum number of keys processed per message. Further keys are ignored. */
  keysPerMessage: 16_384,
} as const;
