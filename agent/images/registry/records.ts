import type { Digest } from '../../../protocol/digest.ts';
import {
  ManifestRecord,
  NamespaceRecord,
  RepositoryRecord,
  TagRecord,
} from '../../../protocol/schemas/images/image.ts';
import { imageBucket, imageLimits } from '../../../protocol/schemas/images/image-settings.ts';
import { BucketObject, ReplicatedTag, ReplicationRecord } from '../../../protocol/schemas/images/registry-storage.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';

/** Settings of repositories. A repository that has images but no settings has no record. */
export const repositoryRecords = defineRecordKind({
  name: 'repositories',
  schema: RepositoryRecord,
  path: (name: string) => name,
  idOf: (repository) => [repository.name] as const,
  topics: ['images'],
});

/** Quotas and visibility of namespaces. */
export const namespaceRecords = defineRecordKind({
  name: 'namespaces',
  schema: NamespaceRecord,
  path: (name: string) => name,
  idOf: (namespace) => [namespace.name] as const,
  topics: ['images'],
});

/** Tags. Repository names contain slashes, so the prefix of `a` also matches `a/b`. Use `tagsOf` to list one repository. */
export const tagRecords = defineRecordKind({
  name: 'tags',
  schema: TagRecord,
  path: (repository: string, tag: string) => `${repository}/${tag}`,
  idOf: (tag) => [tag.repository, tag.tag] as const,
  topics: ['images'],
  retention: { isBulk: true, isOnDisk: true },
});

/** Manifests and indexes. Use `manifestsOf` to list one repository. */
export const manifestRecords = defineRecordKind({
  name: 'manifests',
  schema: ManifestRecord,
  path: (repository: string, digest: Digest) => `${repository}/${digest}`,
  idOf: (manifest) => [manifest.repository, manifest.digest] as const,
  topics: ['images'],
  retention: { isBulk: true, isOnDisk: true },
});

export const imageLimitsRecord = resourceRecords(imageLimits);
export const imageBucketRecord = resourceRecords(imageBucket);

/** Its steward decides all image operations, and so limits their number. No record has this key. */
export const IMAGE_OPERATIONS_KEY = 'settings/images';

/** The buckets that were set and are still read. Each has its own key, so that no merge after a partition can lose one. */
export const bucketRecords = defineRecordKind({
  name: 'buckets',
  schema: imageBucket.record,
  path: (id: string) => id,
  idOf: ({ id }) => [id] as const,
  topics: ['images'],
});

/** The blobs that were written to a bucket. */
export const bucketObjectRecords = defineRecordKind({
  name: 'bucketobjects',
  schema: BucketObject,
  path: (digest: Digest) => digest,
  idOf: ({ digest }) => [digest] as const,
  topics: ['images'],
  retention: { isBulk: true, isOnDisk: true },
});

/** The registries to which repositories are replicated. */
export const replicationRecords = defineRecordKind({
  name: 'replications',
  schema: ReplicationRecord,
  path: (repository: string) => repository,
  idOf: ({ repository }) => [repository] as const,
  topics: ['images'],
});

/** The result of replicating each tag. */
export const replicatedTagRecords = defineRecordKind({
  name: 'replicatedtags',
  schema: ReplicatedTag,
  path: (repository: string, tag: string) => `${repository}/${tag}`,
  idOf: ({ repository, tag }) => [repository, tag] as const,
  topics: ['images'],
  retention: { isBulk: true, isOnDisk: true },
});
