import type { Digest } from '../../../protocol/digest.ts';
import { definePoint } from '../../foundation/lib/extensions.ts';
import type { BlobBucket, BlobOrigin, BlobReferences, ReplicaRules } from './blob-references.ts';
import type { ReadRule } from './worker-reads.ts';

export const blobReferences = definePoint<BlobReferences>({
  name: 'blobs.blobReferences',
  description: 'Says which repositories reference which blobs',
  isExclusive: true,
});

export const blobBucket = definePoint<BlobBucket>({
  name: 'blobs.blobBucket',
  description: 'Stores pushed blobs in object storage',
  isExclusive: true,
});

export const blobOrigin = definePoint<(repository: string) => BlobOrigin>({
  name: 'blobs.blobOrigin',
  description: 'Says where a blob that no host has is downloaded',
  isExclusive: true,
});

/** An implementation is called often, and must return the same map until its contents change. */
export const keptBlobs = definePoint<() => ReadonlyMap<Digest, number>>({
  name: 'blobs.keptBlobs',
  description: 'Returns private blobs to keep, with their sizes',
});

export const replicaRules = definePoint<ReplicaRules>({
  name: 'blobs.replicaRules',
  description: 'Limits the hosts and the disk space of private blobs',
  isExclusive: true,
});

/** On a worker, the registry and `PrivateBlobs.open` then get these blobs. */
export const workerReadRule = definePoint<ReadRule>({
  name: 'blobs.workerReadRule',
  description: 'Lets workers read more blobs',
});
