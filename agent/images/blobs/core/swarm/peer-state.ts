import type { Digest } from '../../../../../protocol/digest.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import type { PieceProof } from '../../../../foundation/mesh/core/swarm-messages.ts';
import { PieceSet, pieceCountOf } from '../pieces.ts';
import type { PeerEffect } from './events.ts';
import { peerLimits } from './limits.ts';
import { TransferTimes } from './transfer-times.ts';

/** A change in the state of one piece, as sent in a have-announcement. */
export type HaveUpdate = 'got' | 'getting' | 'dropped';

/** A peer that shares a blob with this host, and the pieces that it has announced. Times are in tick time. */
export interface Neighbour {
  readonly hostId: HostId;
  readonly have: PieceSet;
  readonly getting: PieceSet;
  /** The pieces that it declined. The set is cleared at `declinedUntilMs`. */
  readonly declined: PieceSet;
  declinedUntilMs: number;
  /** It declined an offer for lack of capacity. It gets no offers until this time, or until it announces the end of any fetch. */
  fullUntilMs: number;
  /** The value of `offerCount` when it was last offered the first copy of a piece. */
  firstCopyAt: number;
  /** It was declared dead while it was sending a piece. */
  isPresumedDead: boolean;
  readonly pendingUpdates: Map<number, HaveUpdate>;
  /** The pieces that this host has announced to it as stored or downloading. */
  announced: PieceSet;
  /** How many announcements were sent to it in this tick. */
  sentThisTick: number;
  /** When the last announcement was sent to it. */
  announcedAtMs: number;
  helloAtMs: number;
}

/** A piece download in progress. */
export interface Fetch {
  readonly piece: number;
  readonly from: HostId;
  readonly sha256: string;
  readonly proof: PieceProof;
  readonly startedAtMs: number;
  /** The download is so slow that the piece may also be fetched from a second peer. */
  isLate: boolean;
}

/** A piece that this host offered. */
interface Upload {
  readonly digest: Digest;
  readonly to: HostId;
  readonly piece: number;
  readonly startedAtMs: number;
}

/** A peer's strikes and bans for one blob. */
export interface Penalty {
  strikes: number;
  bans: number;
  /** The peer is ignored until this time. */
  untilMs: number;
  /** Hashes signed by the peer are rejected until this time. */
  signerBannedUntilMs: number;
}

/** The swarm state of one open blob. */
export interface Blob {
  readonly digest: Digest;
  readonly sizeBytes: number;
  have: PieceSet;
  /** Piece hashes in lower-case hex, empty for missing pieces. */
  sha256: string[];
  /** Hashes signed by other hosts, kept until the blob is complete. This host signs any piece that has no proof. */
  readonly proofs: Map<number, PieceProof>;
  isComplete: boolean;
  /** The digest is being verified. */
  isChecking: boolean;
  /** This host is the seeder: it downloads pieces from the upstream. */
  isSeeder: boolean;
  readonly neighbours: Map<HostId, Neighbour>;
  /** For each piece, how many neighbours have it or are downloading it. */
  readonly availability: Uint16Array;
  /** For each piece, how many uploads from this host have finished or are in progress. */
  readonly sent: Uint16Array;
  /** The send times of hellos that have no reply yet. */
  readonly pendingHellos: Map<HostId, number>;
  /** The peers that get a hello only if nearer ones cannot provide the blob. */
  heldBack: HostId[];
  /** Peers up to this `Distance` may send any piece. It rises while the download is stuck, and falls with each piece from a nearer peer. */
  acceptedDistance: number;
  fetches: Fetch[];
  readonly fetchTimes: TransferTimes;
  readonly uploadTimes: TransferTimes;
  readonly penalties: Map<HostId, Penalty>;
  /** The only signer to trust after a digest mismatch. If `maker` is undefined, the next accepted offer selects it. */
  trustedSigner: { readonly maker: HostId | undefined } | undefined;
  progressAtMs: number;
  neededAtMs: number;
  askedForPeersAtMs: number;
  fullUntilMs: number;
  /** The value of `offerCount` when a piece of this blob was last offered. Blobs are served round-robin. */
  servedAt: number;
}

/** The state of one host across all its swarms. Only `stepPeer` changes it. */
export interface PeerState {
  readonly self: HostId;
  /** Returns the current `Distance` of a peer. */
  readonly distanceOf: (peer: HostId) => number;
  /** Tick time: the number of ticks so far times the tick interval. */
  nowMs: number;
  /** The number of offers so far. It serves as a logical clock for the round-robin order of blobs and neighbours. */
  offerCount: number;
  readonly blobs: Map<Digest, Blob>;
  uploads: Upload[];
  /** The current number of upload slots, which adapts to recent transfer times. */
  uploadSlots: number;
  /** Fetch times across all blobs, used for a blob that has no samples yet. */
  readonly fetchTimes: TransferTimes;
}

/** The context of one step: the state, a random source, and the effects collected so far. */
export interface Step {
  readonly state: PeerState;
  readonly rng: () => number;
  readonly effects: PeerEffect[];
}

/** Creates the state of a host that is not in any swarm. */
export const createPeer = ({
  self,
  distanceOf = () => 0,
}: Pick<PeerState, 'self'> & Partial<Pick<PeerState, 'distanceOf'>>): PeerState => ({
  self,
  distanceOf,
  nowMs: 0,
  offerCount: 0,
  blobs: new Map(),
  uploads: [],
  uploadSlots: peerLimits.uploadSlots.min,
  fetchTimes: new TransferTimes(),
});

/** Returns whether ticks can be paused until the next event. */
export const isIdle = ({ blobs, uploads }: PeerState): boolean => blobs.size === 0 && uploads.length === 0;

export function newBlob(digest: Digest, sizeBytes: number, nowMs: number): Blob {
  const count = pieceCountOf(sizeBytes);
  return {
    digest,
    sizeBytes,
    have: new PieceSet(count),
    sha256: new Array<string>(count).fill(''),
    proofs: new Map(),
    isComplete: false,
    isChecking: false,
    isSeeder: false,
    neighbours: new Map(),
    availability: new Uint16Array(count),
    sent: new Uint16Array(count),
    pendingHellos: new Map(),
    heldBack: [],
    acceptedDistance: 0,
    fetches: [],
    fetchTimes: new TransferTimes(),
    uploadTimes: new TransferTimes(),
    penalties: new Map(),
    trustedSigner: undefined,
    progressAtMs: nowMs,
    neededAtMs: nowMs,
    askedForPeersAtMs: nowMs,
    fullUntilMs: 0,
    servedAt: 0,
  };
}

/** Returns whether the swarm seems small enough to be fully connected. In a large swarm this host would have more neighbours. */
export const isSmallSwarm = ({ neighbours }: Blob): boolean => neighbours.size < peerLimits.neighboursWanted;

export const isGetting = (blob: Blob, piece: number): boolean => blob.fetches.some((fetch) => fetch.piece === piece);

/** Returns the pieces being downloaded, without duplicates. */
export const gettingOf = (blob: Blob): readonly number[] => [...new Set(blob.fetches.map(({ piece }) => piece))];

export const downloadsOf = (state: PeerState): number => {
  let sum = 0;
  for (const { fetches } of state.blobs.values()) sum += fetches.length;
  return sum;
};
