import type { Digest } from '../../../../protocol/digest.ts';
import { dropOldest } from '../../../foundation/lib/core/drop-oldest.ts';
import { type PieceProof, pieceStatement } from '../../../foundation/mesh/core/swarm-messages.ts';
import type { Identity } from '../../../foundation/mesh/identity.ts';

/** The number of blobs whose signatures are cached. The oldest is dropped first. */
const BLOBS_MAX = 64;

interface Signed {
  readonly sha256Hex: string;
  readonly proof: Promise<PieceProof>;
}

/** Signs piece hashes with this host's key. Signatures are cached, because each piece is offered to several peers. */
export class PieceSigner {
  readonly #identity: Identity;
  readonly #signed = new Map<Digest, Map<number, Signed>>();

  constructor(identity: Identity) {
    this.#identity = identity;
  }

  make(digest: Digest, sizeBytes: number, piece: number, sha256Hex: string): Promise<PieceProof> {
    const ofBlob = this.#signed.get(digest) ?? this.#begin(digest);
    const known = ofBlob.get(piece);
    // Compare the hash, because the upstream may have sent different data for this piece earlier.
    if (known?.sha256Hex === sha256Hex) return known.proof;
    const proof = this.#sign(digest, sizeBytes, piece, sha256Hex);
    ofBlob.set(piece, { sha256Hex, proof });
    return proof;
  }

  forget(digest: Digest): void {
    this.#signed.delete(digest);
  }

  clear(): void {
    this.#signed.clear();
  }

  #begin(digest: Digest): Map<number, Signed> {
    dropOldest(this.#signed, BLOBS_MAX - 1);
    const ofBlob = new Map<number, Signed>();
    this.#signed.set(digest, ofBlob);
    return ofBlob;
  }

  async #sign(digest: Digest, sizeBytes: number, piece: number, sha256Hex: string): Promise<PieceProof> {
    const statement = Buffer.from(pieceStatement(digest, sizeBytes, piece, sha256Hex));
    const signature = await this.#identity.sign(statement);
    // Copy the bytes, because a small Buffer keeps its whole pool slab in memory.
    const sha256 = Uint8Array.from(Buffer.from(sha256Hex, 'hex'));
    return { sha256, maker: this.#identity.hostId, signature };
  }
}
