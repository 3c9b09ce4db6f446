/**
 * Intervals and limits of failure detection, based on SWIM (Das et al. 2002) and Lifeguard (Dadgar et al. 2018).
 * Durations are milliseconds of tick time (see `TickClock`).
 */
export const timing = {
  /**
   * At most one neighbour is probed per interval. A shorter interval detects failures sooner but sends more messages.
   * Unlike in Lifeguard, poor local health does not lengthen it, because a member needs acks to recover its health.
   */
  probeIntervalMs: 500,
  /** The base ack timeout, multiplied by (health + 1). It applies to the direct probe and again to the indirect one. */
  probeTimeoutMs: 500,
  /**
   * Adapts the ack timeout to congested links and busy hosts. The timeout is at least `timeoutFactor` times the
   * second-slowest of the last `samples` round-trip times. Samples above `maxMs` indicate an outage and are ignored. A
   * member with event loop lag assumes that its peers lag too, and adds `lagFactor` times its lag to the base timeout:
   * a ping and its ack take about that many event loop iterations.
   */
  rtt: { timeoutFactor: 2, samples: 9, maxMs: 3_000, lagFactor: 8 },
  /** The number of failed probes remembered in case their acks arrive late. */
  overdueMax: 32,
  /** The number of members that receive a `ping-req`. */
  indirectProbes: 3,
  /** The maximum number of concurrent probes. */
  probesAtOnceMax: 8,
  /** The average number of neighbours that probe a member after a hint (a broken connection or a new suspicion). */
  hintProbes: 6,
  /** The minimum suspicion timeout is this value times max(1, log10 N). */
  suspicionBaseMs: 3_000,
  /** Without confirmations, the suspicion timeout is this many times the minimum. */
  suspicionMaxFactor: 6,
  /** The number of confirmations that reduce the suspicion timeout to its minimum (K in Lifeguard). */
  confirmations: 3,
  /** Members that are not accusers wait this much longer before they declare a suspect dead. */
  bystanderMs: 1_500,
  /** The maximum local health score. At 8, the ack timeout is nine times the base timeout. */
  healthMax: 8,
  /** The interval between pings to a random dead member. They never stop, so that any partition can heal. */
  deadProbeMs: 2_000,
  /** The minimum interval between notifications to a member that it is suspect, dead or left. */
  notifyIntervalMs: 300,
  /** The timeout of a roll call. Members that have not responded are pinged again halfway through. */
  rollCallMs: 1_000,
  /** The minimum interval between roll calls, and the timeout of a wide roll call. */
  rollCallEveryMs: 2_000,
  /** The sample size of a wide roll call. It is large enough that a third of the mesh rarely looks like a majority. */
  rollCallMembers: 128,
  /** Members that have been dead for longer than this are ignored by the isolation check. */
  isolationMs: 30_000,
  /** Up to this mesh size, all members are neighbours. */
  fullMeshMembers: 32,
  /** The number of rings in a larger mesh. Each ring provides two neighbours. */
  rings: 4,
  /** The number of rings whose links form the initial broadcast tree. */
  treeRings: 2,
  /** The maximum number of concurrent probes on behalf of other members. */
  relaysMax: 256,
} as const;
