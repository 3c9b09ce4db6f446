import type { Digest } from '../../../protocol/digest.ts';
import type { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import type { StoreUsage } from './blob-store/blob-store.ts';
import type { UpstreamAccess } from './blobs.ts';

/** Says which repositories reference which blobs. The `registry` module provides it. */
export interface BlobReferences {
  repositories(): readonly string[];
  /** Returns the blobs of a repository, with their sizes. */
  blobsIn(repository: string): ReadonlyMap<Digest, number>;
  /** Returns every repository that references a blob, and possibly others. */
  candidatesFor(digest: Digest): readonly string[];
  /** Whether the mesh must replicate a blob, because no upstream has it. While a reference is unreadable, that may be any blob. */
  isPushed(digest: Digest): boolean;
}

/** The origin of a download that the bucket can provide. No upstream repository has this name. */
export const BUCKET_ORIGIN = 'bucket';

/** Where a tracker downloads a blob that no host has. */
export interface BlobOrigin {
  readonly access: UpstreamAccess;
  readonly name: { readonly repository: string };
  /** Is told about a failed download, and returns the error for the hosts that wait for it. */
  readonly explain?: (error: ShoalError) => ShoalError;
}

/** The optional object storage for pushed blobs. The `registry` module provides it. */
export interface BlobBucket {
  canRead(digest: Digest): boolean;
  /** Whether a blob needs no replicas, because the bucket has it and no app version uses it. */
  mayEvict(digest: Digest): boolean;
  /** Asks the bucket, and returns the size of the blob if it is there now. */
  confirm(digest: Digest): Promise<number | undefined>;
  originOf(digest: Digest): Promise<BlobOrigin>;
}

/** Limits where private blobs are stored. The `archives` module provides it. */
export interface ReplicaRules {
  /** Returns the members that must not keep a blob. `keptBlobs` returns a new map when they change. */
  barredHostsOf(digest: Digest): readonly HostId[];
  /** Call it before you delete a blob that `keptBlobs` does not list. @throws UnreadableRecordError if that list may lack some */
  requireAll(): void;
  /** Checks whether a blob is backup data, which does not count toward the store's quota. */
  isBackup(digest: Digest): boolean;
  /** Says why this host has no room for a replica of backup data, which its catalog may not list yet. */
  whyNoRoom(blob: { readonly digest: Digest; readonly sizeBytes: number }, usage: StoreUsage): Message | undefined;
}
