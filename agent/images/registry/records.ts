import type { Digest } from '../../../protocol/digest.ts';
import {
  ImageSettings,
  ManifestRecord,
  NamespaceRecord,
  RepositoryRecord,
  TagRecord,
  UpstreamRecord,
} from '../../../protocol/schemas/images/image.ts';
import {
  BucketObject,
  BucketRecord,
  ReplicatedTag,
  ReplicationRecord,
} from '../../../protocol/schemas/images/registry-storage.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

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

/** Addresses and logins of upstream registries, by host name with an optional port, and by team. */
export const upstreamRecords = defineRecordKind({
  name: 'upstreams',
  schema: UpstreamRecord,
  path: (host: string, team?: string) => (team === undefined ? host : `${host}/${team}`),
  idOf: (upstream) => [upstream.host, upstream.team] as const,
  topics: ['images'],
});

/** Mesh-wide bandwidth limits for image transfers. */
export const imageSettingsRecord = defineRecordKind({
  name: 'settings/images',
  schema: ImageSettings,
  topics: ['images'],
});

/** The bucket behind the registry, and the previous ones that are still read. */
export const bucketRecords = defineRecordKind({
  name: 'buckets',
  schema: BucketRecord,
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
