import type { Digest } from '../../../../protocol/digest.ts';

/** A complete or partial blob on this host's disk. */
export interface StoredBlob {
  readonly digest: Digest;
  readonly sizeBytes: number;
  /** False while pieces are missing or the digest has not been verified yet. */
  readonly isComplete: boolean;
  /** A pinned blob is one of the mesh's replicas and is never evicted. */
  readonly isPinned: boolean;
  /** The number of the blob's bytes that are on disk. */
  readonly heldBytes: number;
  /** When the blob was last used, in milliseconds since the epoch. Survives a restart. */
  readonly usedAtMs: number;
  readonly addedAtMs: number;
}

/** Which pieces of a blob this host has. `core/pieces.ts` defines the piece boundaries. */
export interface BlobPieces {
  readonly sizeBytes: number;
  readonly isComplete: boolean;
  /** A bitfield with one bit per piece, in the format of `PieceSet.bits`. */
  readonly have: Uint8Array;
  /** The SHA-256 of each piece in lower-case hex, or an empty string for a missing piece. */
  readonly sha256: readonly string[];
}

export type PutPiece =
  | { readonly ok: true }
  /** The data does not match the expected hash. */
  | { readonly ok: false; readonly reason: 'corrupt' };

export interface BlobKind {
  readonly isBackup?: boolean | undefined;
}

export interface StoreUsage {
  readonly blobs: number;
  /** What counts toward the quota. Like `pinnedBytes`, it leaves out backup data. */
  readonly usedBytes: number;
  readonly pinnedBytes: number;
  readonly backupBytes: number;
  readonly quotaBytes: number;
  readonly diskBytes: number;
  readonly diskFreeBytes: number;
}

/** A blob upload in progress. */
export interface Upload {
  readonly id: string;
  /** Bytes received so far. */
  readonly offsetBytes: number;
}

/** A change in the store. Events are emitted in order, before the call that caused them returns, so a listener can mirror the store. */
export type BlobStoreEvent =
  | { readonly type: 'stored'; readonly digest: Digest; readonly sizeBytes: number }
  /** The blob was evicted, found to be damaged, or removed on request. */
  | { readonly type: 'removed'; readonly digest: Digest };

/**
 * Stores content-addressed blobs on one host's disk. A complete blob is synced to disk and matches its digest. A partial
 * blob has a journal of its pieces, so a restart loses only the pieces in flight.
 *
 * When a write or an unpin would take usage above 90 % of the quota, the least recently used unpinned blobs are evicted
 * until usage is 70 %. Blobs that are being read are not evicted.
 *
 * A blob that is opened or uploaded as backup data does not count toward the quota, evicts nothing and is not evicted. Its
 * writer limits it. Unpinning turns it into an ordinary cached blob.
 *
 * Errors are ShoalErrors: `not-stored` (disk or quota full), `not-ready` (full until current reads finish), `not-found`,
 * `invalid-request`, `conflict`, `too-large`.
 */
export interface BlobStore {
  list(): readonly StoredBlob[];
  stat(digest: Digest): StoredBlob | undefined;
  usage(): Promise<StoreUsage>;
  onEvent(handler: (event: BlobStoreEvent) => void): () => void;

  /** Stores a small blob, such as a manifest, hashed with the algorithm of `like` (default: SHA-256). Resolves after it is synced to disk. */
  write(bytes: Uint8Array, like?: Digest): Promise<Digest>;
  /**
   * Reserves space for a blob that will arrive in pieces, or returns the pieces of an existing partial or complete blob.
   *
   * @throws ShoalError conflict if the existing blob has a different size
   */
  open(digest: Digest, sizeBytes: number, kind?: BlobKind): Promise<BlobPieces>;
  /** Verifies and stores one piece. Succeeds if the piece is already stored. */
  putPiece(digest: Digest, piece: number, bytes: Uint8Array, sha256: string): Promise<PutPiece>;
  /**
   * Verifies the digest of a blob that has all its pieces. On a mismatch the partial blob is deleted and its readers fail
   * with `mismatchError`, so that they discard the data they have read.
   */
  complete(digest: Digest, mismatchError?: Error): Promise<{ readonly ok: boolean }>;
  /**
   * Fails the readers that wait for missing pieces of a partial blob, now and until the blob is opened again. The stored
   * pieces are kept.
   */
  fail(digest: Digest, error: Error): void;

  /**
   * Streams the bytes `[start, end)`. For a partial blob it waits for missing pieces, and holds back the last piece until
   * the digest is verified. It throws if the blob fails or is removed. Chunks are at most 1 MiB, and each chunk's buffer is
   * reused for the next one.
   */
  read(
    digest: Digest,
    range: { readonly start: number; readonly end: number },
    signal: AbortSignal,
  ): AsyncIterable<Uint8Array>;

  /**
   * Reads one piece of a complete or partial blob. Returns undefined if the piece is missing.
   *
   * @param into the buffer to read into, which must be exactly as long as the piece
   */
  readPiece(digest: Digest, piece: number, into?: Uint8Array): Promise<Uint8Array | undefined>;

  pin(digests: readonly Digest[], isPinned: boolean): Promise<void>;
  /** Marks blobs as used now, which delays their eviction. */
  touch(digests: readonly Digest[]): void;
  /** Removes blobs. Unknown digests are ignored. */
  remove(digests: readonly Digest[]): Promise<void>;
  /** Re-hashes a blob and removes it if it is damaged. */
  verify(digest: Digest, signal: AbortSignal): Promise<'intact' | 'damaged' | 'absent'>;

  /** Starts an upload. @throws ShoalError rate-limited if too many uploads are open */
  beginUpload(kind?: BlobKind): Promise<Upload>;
  upload(id: string): Upload | undefined;
  /**
   * Appends a request body to an upload. Only one append may run per upload at a time.
   *
   * @throws ShoalError conflict if `offsetBytes` is given and is not the upload's current offset; too-large; not-stored
   */
  append(id: string, body: AsyncIterable<Uint8Array>, offsetBytes: number | undefined): Promise<Upload>;
  /**
   * Turns an upload into a blob. Resolves after it is synced to disk.
   *
   * @throws ShoalError invalid-request if the data does not match the digest; the upload is then discarded
   */
  finishUpload(id: string, digest: Digest): Promise<StoredBlob>;
  /** Discards an upload, if it exists. Idle uploads expire after 10 minutes, or after 1 minute if their space is needed. */
  cancelUpload(id: string): Promise<void>;
}
