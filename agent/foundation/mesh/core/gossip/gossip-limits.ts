/** Intervals and limits of the Plumtree broadcast. Durations are milliseconds of tick time. */
export const gossipLimits = {
  /** The number of lazy peers that get an `ihave` for each delta. More peers repair the tree sooner but add traffic. */
  lazyFanout: 6,
  /** How long to wait for an announced delta to arrive through the tree before sending `graft`. */
  missingMs: 300,
  /** How long to wait before sending `graft` to the next announcer. */
  graftAgainMs: 200,
  /** The number of announcers remembered per missing delta. Each is asked once, then anti-entropy takes over. */
  announcers: 6,
  missing: 4_096,
  /**
   * The minimum interval between prunes. It applies per peer, because more duplicates may already be in flight, and
   * across peers, so that a member loses one tree link at a time.
   */
  pruneAgainMs: 200,
  /** The maximum number of ids in one message. */
  idsPerMessage: 256,
  /** The maximum number of ids queued for one peer until the next tick. The oldest are dropped first. */
  announcements: 1_024,
  /** How long, and how many, delta ids are remembered for deduplication. */
  seenMs: 60_000,
  seen: 16_384,
  /** How long, and up to what total size, deltas are cached to serve `graft` requests. */
  keptMs: 10_000,
  keptBytes: 8 * 1024 * 1024,
} as const;
