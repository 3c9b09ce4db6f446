import type { Digest } from '../../../protocol/digest.ts';
import { definePoint, defineProvider, missingModule } from '../../foundation/lib/extensions.ts';
import type { BlobBucket, BlobOrigin, BlobReferences, ReplicaRules } from './blob-references.ts';
import type { ReadRule } from './worker-reads.ts';

export const blobReferences = defineProvider<BlobReferences>({
  name: 'blobs.blobReferences',
  description: 'Says which repositories reference which blobs',
  default: { repositories: () => [], blobsIn: () => new Map(), candidatesFor: () => [], isPushed: () => false },
});

export const blobBucket = defineProvider<BlobBucket>({
  name: 'blobs.blobBucket',
  description: 'Stores pushed blobs in object storage',
  default: {
    canRead: () => false,
    mayEvict: () => false,
    confirm: async () => undefined,
    originOf: () => missingModule('images/registry'),
  },
});

export const blobOrigin = defineProvider<(repository: string) => BlobOrigin>({
  name: 'blobs.blobOrigin',
  description: 'Says where a blob that no host has is downloaded',
  default: () => missingModule('images/registry'),
});

/** An implementation is called often, and must return the same map until its contents change. */
export const keptBlobs = definePoint<() => ReadonlyMap<Digest, number>>({
  name: 'blobs.keptBlobs',
  description: 'Returns private blobs to keep, with their sizes',
});

export const replicaRules = defineProvider<ReplicaRules>({
  name: 'blobs.replicaRules',
  description: 'Limits the hosts and the disk space of private blobs',
  default: { barredHostsOf: () => [], requireAll() {}, isBackup: () => false, whyNoRoom: () => undefined },
});

/** On a worker, the registry and `PrivateBlobs.open` then get these blobs. */
export const workerReadRule = definePoint<ReadRule>({
  name: 'blobs.workerReadRule',
  description: 'Lets workers read more blobs',
});
