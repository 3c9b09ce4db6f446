import { pieceBytesOf } from '../pieces.ts';

/** The tick interval of the peer and tracker state machines. They measure time by counting ticks. */
export const SWARM_TICK_MS = 100;
/** How often a host that lacks pieces rejoins at the tracker, unless the tracker asks for a longer interval. */
export const REJOIN_MS = 2_000;

/** The slowest transfer rate that counts as healthy: 1 Mbit/s, in bytes per millisecond. */
const SLOWEST_RATE = 125;

/** Returns the longest expected time for one piece of a blob of this size, on an otherwise idle link. */
export const slowestPieceMs = (sizeBytes: number): number => Math.ceil(pieceBytesOf(sizeBytes) / SLOWEST_RATE);

/** Returns the longest expected time for one piece when all upload slots share the link. */
export const slowestSharedMs = (sizeBytes: number): number => peerLimits.uploadSlots.max * slowestPieceMs(sizeBytes);

/**
 * Returns how long a host waits for its first piece before it looks for other peers. On slow links the first piece takes
 * long for every host, and looking sooner would only open connections to peers that have nothing to send either.
 */
export const firstPieceMs = (sizeBytes: number): number =>
  Math.min(peerLimits.firstPieceMsMax, peerLimits.uploadSlots.min * slowestPieceMs(sizeBytes));

/**
 * Limits and timeouts of a peer. Times are in tick time. The values were tuned with `scripts/bench/swarm-sim.ts`, and the
 * comments describe the trade-offs.
 */
export const peerLimits = {
  // Uploads
  /**
   * Concurrent uploads from this host, across all blobs. More slots keep the link busy while offers and requests are in
   * flight. But each piece then takes longer, a peer cannot forward a piece until it is complete, and on a slow link some
   * transfers stall. So a slot is added after a piece that took less than `fastMs`, and removed after one that took more
   * than `slowMs`. The higher limit `maxInSmallSwarm` applies only where a piece needs about two hops. With 500 hosts it
   * would make a pull about 14 % slower.
   */
  uploadSlots: { min: 5, max: 8, maxInSmallSwarm: 12, fastMs: 1_000, slowMs: 2_500 },
  /** Concurrent uploads to one peer. */
  uploadsPerPeer: 4,
  /**
   * A transfer is overdue after `factor` times the median transfer time, but no sooner than `minMs`. It then continues
   * without holding a slot, so that a slow peer does not block the others. A shorter timeout makes a busy host send too much
   * at once. Until there is a median, downloads are overdue after `slowestSharedMs` and uploads are never overdue.
   */
  slotTimeout: { factor: 4, minMs: 3_000 },
  /**
   * All uploads, including overdue ones. An upload whose messages were lost counts until `uploadMs` has passed, so a lower
   * limit would block a host on a lossy link. The piece server separately limits the bytes in flight.
   */
  uploadsMax: 20,
  /** An upload with no reply after this time plus `slowestSharedMs` is dropped, and the peer gets a strike. */
  uploadMs: 30_000,
  /** A declined piece is not offered to the same peer again for this long. */
  declinedMs: 10_000,

  // Downloads
  /**
   * Concurrent downloads to this host. A lower limit means more declined offers, and each blocks the sender's slot until the
   * decline arrives. It must not be below the upload slots, because a host receives about as much as it sends.
   */
  downloadsPerBlob: 12,
  downloads: 16,
  /** All downloads of one blob, including overdue ones. */
  downloadsMax: 14,
  /** Endgame mode: when all missing pieces are in flight, a piece that is this overdue may also be fetched from a second peer. */
  endgameTimeout: { factor: 2, minMs: 500 },
  /** How many recent transfers the median transfer time is based on. */
  timesKept: 16,

  // Neighbours
  /**
   * How many neighbours this host looks for, and how many it accepts in total. More neighbours give a better view of the swarm,
   * but each costs one message per piece.
   */
  neighboursWanted: 8,
  neighbours: 12,
  /** The timeout for the reply to a hello. */
  helloMs: 3_000,
  /** How long hellos to farther peers wait for that reply. */
  nearerHelloMs: 2_000,
  /**
   * How many have-announcements are sent immediately to one neighbour per tick. The rest wait for the next tick. A lower
   * limit slows down fast networks, because hosts then make offers based on outdated information.
   */
  announcementsPerTick: 10,
  /**
   * How long an announcement waits to be piggybacked on another message: `share` times the median transfer time, up to
   * `maxMs`. A longer delay saves frames, but causes more offers of pieces that are already being downloaded.
   */
  announceDelay: { share: 1, maxMs: 300 },
  /** The same delay for announcements that do not affect what the neighbour offers. */
  idleAnnounceDelay: { share: 4, maxMs: 6_000 },
  /** If fewer neighbours than this have pieces that this host lacks, it asks the tracker for more peers. */
  usefulNeighbours: 3,
  /** A download is stuck if no piece arrives within this timeout. The host then asks the tracker again and resends its hellos. */
  stuckTimeout: { factor: 2, minMs: 3_000 },
  /** The upper limit of that timeout for the first piece (see `firstPieceMs`). */
  firstPieceMsMax: 60_000,
  needPeersMs: 2_000,
  resendHelloMs: 6_000,

  // Penalties
  /** A peer is ignored for this long per strike. A failed fetch, a bye and a missing reply each count as a strike. */
  ignoreMs: 2_000,
  /** A neighbour is dropped after this many consecutive strikes. */
  strikes: 3,
  /** The length of a peer's first ban. It doubles with each ban, up to `banMsMax`. */
  banMs: 30_000,
  banMsMax: 30 * 60_000,
  /** How many penalised peers are remembered per blob. The oldest is forgotten first. */
  penaltiesKept: 256,
  /** After a digest mismatch with several signers, only one signer is trusted. That ends if no piece arrives for this long. */
  singleSignerMs: 10_000,
  /** How long this host declines offers after its disk was full, and the longest pause in offers to a peer that is at capacity. */
  fullMs: 5_000,

  // Memory
  /** The limit on open blobs. Complete blobs are closed to stay within it. If there are none, hellos for other blobs get a bye. */
  blobs: 256,
  /** A complete blob that no neighbour needs is closed after this long. */
  idleMs: 30_000,
} as const;

/** Limits and timeouts of the tracker. Times are in tick time. */
export const trackerLimits = {
  /**
   * The target interval between joins for one blob. The rejoin interval grows with the swarm, up to `rejoinMsMax`. The first
   * copy of every piece leaves through the tracker's link, so on a slow link too many joins delay all hosts.
   */
  joinGapMs: 200,
  rejoinMsMax: 10_000,
  /** A host that misses this many joins is removed from the swarm. */
  joinsMissed: 3,
  /** For this long after startup or a membership change, the tracker may not know all holders yet. */
  unsettledMs: 3_000,
  /** During that time, it waits this long after the first join before using the upstream, so that holders can announce themselves. */
  graceMs: 1_000,
  /** The longer wait if a participant already has pieces. It lets every participant rejoin, including the previous seeder. */
  graceBegunMs: REJOIN_MS + 500,
  /** The wait before lost pieces are fetched again, because a host that just completed the blob may be about to announce it. */
  missingMs: 1_500,
  /**
   * A swarm is stuck if no host reports a new piece for this time plus `slowestPieceMs` and one rejoin interval. If all
   * pieces appear to be available, some peer is reporting false data, so the tracker uses the upstream. A shorter timeout
   * causes a second download on slow links.
   */
  stuckMs: 8_000,
  /** The backoff between upstream fetches of one blob. It doubles each time, up to `originBackoffMsMax`. */
  originBackoffMs: 500,
  originBackoffMsMax: 15_000,
  /** An upstream failure is reported for one rejoin interval plus this time, and at least until the backoff ends. */
  failureMs: 1_000,
  /** How long a digest mismatch in upstream data is reported. It covers Docker's retries after 5 and 10 s. */
  mismatchMs: 60_000,
  /** If no host has the blob and there is no upstream for this long, the blob is reported as not found. */
  notFoundMs: 5_000,
  /** Peers per response. Each one costs a hello. */
  peers: 10,
  /** A response lists at most this many complete holders, and at least this many peers from other zones if there are any. */
  holdersPerResponse: 3,
  otherZonePeers: 3,
  /** How many hosts get the seeder as a peer. This is enough to use all its upload bandwidth without overloading it. */
  seederNeighbours: 10,
  /** Limits on concurrent swarms, on participants per swarm, and on the blobs that one host may announce. */
  swarms: 4_096,
  participants: 1_000,
  heldPerHost: 65_536,
} as const;
