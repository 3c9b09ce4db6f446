import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';

/**
 * A signed hash of one piece. The signer (`maker`) downloaded the piece from the upstream or verified the whole blob. The proof
 * travels with the piece, so that a host that signs a wrong hash can be identified.
 */
export interface PieceProof {
  /** 32 bytes. */
  readonly sha256: Uint8Array;
  readonly maker: HostId;
  /** The signature of `pieceStatement`. */
  readonly signature: Uint8Array;
}

/** A message between two peers in a blob's swarm, sent over their gossip link. */
export type SwarmMessage =
  /** The handshake: the pieces that the sender has and is downloading. It gets one reply, and a later hello replaces it. */
  | {
      readonly type: 'swarm-hello';
      readonly digest: Digest;
      readonly sizeBytes: number;
      /** A bitfield in the format of `PieceSet.bits`. */
      readonly have: Uint8Array;
      readonly getting: readonly number[];
      readonly isReply: boolean;
    }
  /** A have-announcement with the changes since the last one. `dropped` lists abandoned downloads. */
  | {
      readonly type: 'swarm-have';
      readonly digest: Digest;
      readonly got: readonly number[];
      readonly getting: readonly number[];
      readonly dropped: readonly number[];
    }
  /** Invites the receiver to fetch a piece now. The sender holds an upload slot for it. */
  | {
      readonly type: 'swarm-offer';
      readonly digest: Digest;
      readonly piece: number;
      readonly proof: PieceProof;
    }
  /** Declines an offer, because the piece is not needed or (`isFull`) the host is at capacity. */
  | { readonly type: 'swarm-decline'; readonly digest: Digest; readonly piece: number; readonly isFull: boolean }
  /** Ends the neighbour relationship for this blob. */
  | { readonly type: 'swarm-bye'; readonly digest: Digest };

/** Returns whether a gossip message belongs to a swarm. */
export const isSwarmMessage = <T extends { readonly type: string }>(
  message: T,
): message is Extract<T, { readonly type: SwarmMessage['type'] }> => message.type.startsWith('swarm-');

/** Returns the text that is signed for one piece. */
export const pieceStatement = (digest: Digest, sizeBytes: number, piece: number, sha256Hex: string): string =>
  `shoal-piece\n${digest}\n${sizeBytes}\n${piece}\n${sha256Hex}\n`;
