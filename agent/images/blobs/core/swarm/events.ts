import type { Digest } from '../../../../../protocol/digest.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import type { Detail } from '../../../../../protocol/messages/message.ts';
import type { PieceProof, SwarmMessage } from '../../../../foundation/mesh/core/swarm-messages.ts';

/** The result of fetching one piece. It mirrors `FetchedPiece` without the byte count. */
export type FetchResult = 'ok' | 'corrupt' | 'absent' | 'unreachable' | 'stalled' | 'cancelled' | 'not-stored';

/** Why a peer was banned: it sent corrupt data, signed a wrong hash, or repeatedly offered pieces and did not send them. */
export type BanReason = 'corrupt-piece' | 'false-proof' | 'stalled';

/** The inputs of the peer state machine. */
export type PeerEvent =
  /**
   * A blob was opened in this host's store, because this host wants it or a peer asked for it. For a blob that is already
   * open, the event replaces the set of pieces. `sha256` is in lower-case hex, and empty for missing pieces.
   */
  | {
      readonly type: 'opened';
      readonly digest: Digest;
      readonly sizeBytes: number;
      readonly have: Uint8Array;
      readonly sha256: readonly string[];
      readonly isComplete: boolean;
    }
  /** The blob is no longer wanted or was removed. Its fetches are cancelled and its neighbours get a bye. */
  | { readonly type: 'closed'; readonly digest: Digest }
  /** The tracker returned peers for this blob. Existing neighbours are kept. */
  | { readonly type: 'peers'; readonly digest: Digest; readonly peers: readonly HostId[] }
  /** A peer sent a message. The caller has already verified the signature of an offer. */
  | { readonly type: 'message'; readonly from: HostId; readonly message: SwarmMessage }
  /** A piece arrived from the upstream. */
  | { readonly type: 'origin-piece'; readonly digest: Digest; readonly piece: number; readonly sha256: string }
  /** The result of a `fetch` effect. */
  | {
      readonly type: 'fetched';
      readonly digest: Digest;
      readonly piece: number;
      readonly from: HostId;
      readonly end: FetchResult;
    }
  /** The result of a `complete` effect. */
  | { readonly type: 'completed'; readonly digest: Digest; readonly isValid: boolean }
  /** A member died, left or was evicted. */
  | { readonly type: 'gone'; readonly peer: HostId }
  | { readonly type: 'tick' };

export type PeerEffect =
  | { readonly type: 'send'; readonly to: HostId; readonly message: SwarmMessage }
  /** Send an offer. The caller attaches `proof`, or signs the hash itself if that is undefined. */
  | {
      readonly type: 'offer';
      readonly to: HostId;
      readonly digest: Digest;
      readonly sizeBytes: number;
      readonly piece: number;
      readonly sha256: string;
      readonly proof: PieceProof | undefined;
    }
  /** Download a piece from a peer. The caller reports exactly one `fetched` event. */
  | {
      readonly type: 'fetch';
      readonly digest: Digest;
      readonly sizeBytes: number;
      readonly piece: number;
      readonly sha256: string;
      readonly from: HostId;
    }
  /** Cancel a fetch that is no longer needed. The caller still reports `fetched`, with the result `cancelled`. */
  | { readonly type: 'cancel'; readonly digest: Digest; readonly piece: number; readonly from: HostId }
  /** All pieces have arrived, so verify the digest. The caller reports `completed`. */
  | { readonly type: 'complete'; readonly digest: Digest }
  /** A peer asked for a blob that is not open. If the store has the complete blob, report `opened` and then the message again. */
  | { readonly type: 'lookup'; readonly digest: Digest; readonly from: HostId; readonly message: SwarmMessage }
  /** Ask the tracker again, because the download is stuck or has too few useful peers. */
  | { readonly type: 'need-peers'; readonly digest: Digest }
  /** A misbehaving peer was banned temporarily. This is only for logs and metrics. */
  | { readonly type: 'banned'; readonly peer: HostId; readonly digest: Digest; readonly why: BanReason };

/** The inputs of the tracker state machine. The steward of a blob is its tracker. */
export type TrackerEvent =
  /** A host announced complete blobs. If `isAll` is set, the list replaces its earlier announcements. */
  | {
      readonly type: 'announced';
      readonly from: HostId;
      readonly zone: string;
      readonly held: readonly { readonly digest: Digest; readonly sizeBytes: number; readonly isPinned: boolean }[];
      readonly dropped: readonly Digest[];
      readonly isAll: boolean;
    }
  /**
   * A host wants a blob. It repeats this at the interval given in `joined` until it has all pieces. The same step returns a
   * `joined` effect. `origin` is the upstream repository, including the registry host, that the blob can be fetched from.
   */
  | {
      readonly type: 'join';
      readonly from: HostId;
      readonly zone: string;
      readonly digest: Digest;
      readonly sizeBytes: number;
      readonly have: Uint8Array;
      /** Set only by a host that wants the blob itself, not by one that fetches it for others. */
      readonly origin: string | undefined;
      /**
       * The blob's tracker in this host's view, if that is another member. The joining host may wrongly consider it dead. This
       * host returns that member as a peer and leaves the upstream fetch to it, unless the swarm is stuck.
       */
      readonly inCharge?: HostId | undefined;
      /** The members that this host reaches only through a relay. */
      readonly relayed?: readonly HostId[] | undefined;
    }
  /** A host no longer wants the blob. */
  | { readonly type: 'leave'; readonly from: HostId; readonly digest: Digest }
  /** A piece from the upstream was stored on this host. */
  | { readonly type: 'origin-piece'; readonly digest: Digest; readonly piece: number }
  | { readonly type: 'origin-ended'; readonly digest: Digest; readonly failure: OriginFailure | undefined }
  /** All pieces came from the upstream, but the blob does not match its digest. */
  | { readonly type: 'origin-mismatch'; readonly digest: Digest; readonly failure: OriginFailure }
  | { readonly type: 'gone'; readonly peer: HostId }
  /** Membership changed, so this host may now track blobs whose holders have not announced them yet. */
  | { readonly type: 'members-changed' }
  | { readonly type: 'tick' };

/** Why a blob cannot be fetched: an error code and a one-sentence message. */
export interface OriginFailure extends Detail {
  readonly code: string;
}

export type TrackerEffect =
  | {
      readonly type: 'joined';
      readonly to: HostId;
      readonly digest: Digest;
      /** Members that have or are downloading pieces of the blob. */
      readonly peers: readonly HostId[];
      /** When the host should join again if it still lacks pieces. */
      readonly rejoinMs: number;
      /** Set if no host has the missing pieces and they cannot be fetched from an upstream. */
      readonly failure: OriginFailure | undefined;
    }
  /** Fetch these pieces from the upstream, in order. The caller reports `origin-piece` for each and then `origin-ended`. */
  | {
      readonly type: 'fetch-origin';
      readonly digest: Digest;
      readonly sizeBytes: number;
      readonly origin: string;
      readonly pieces: readonly number[];
    }
  /** Cancel the upstream fetch, because no host wants the blob or other hosts have all pieces. No `origin-ended` follows. */
  | { readonly type: 'cancel-origin'; readonly digest: Digest };
