import type { Digest } from '../../protocol/digest.ts';

/** Says which repositories reference which blobs. The `images` module provides it. */
export interface BlobReferences {
  repositories(): readonly string[];
  /** Returns the blobs of a repository, with their sizes. */
  blobsIn(repository: string): ReadonlyMap<Digest, number>;
  /** Returns every repository that references a blob, and possibly others. */
  candidatesFor(digest: Digest): readonly string[];
  /** Whether the mesh must replicate a blob, because no upstream has it. */
  isPushed(digest: Digest): boolean;
}
