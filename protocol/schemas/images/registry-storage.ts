import Type from 'typebox';
import { Bytes, Description, EncryptedSecret, Name, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command } from '../foundation/request.ts';
import {
  BuiltBy,
  DigestSchema,
  HostImageUsage,
  RepositoryName,
  RepositoryRecord,
  Retention,
  TagName,
  Transfer,
} from './image.ts';
import { ShortId } from './image-settings.ts';
import { RegistrySecret, UpstreamUrl, UpstreamUser } from './upstream.ts';

export const STORAGE_DETAIL_MAX = 1_024;

const Count = Type.Integer({ minimum: 0 });
const Detail = detailOf(STORAGE_DETAIL_MAX);
const updated = { updatedAt: Timestamp, updatedBy: Type.String({ maxLength: 128 }) };

const Damage = Type.Union([Type.Literal('corrupt'), Type.Literal('missing')]);

/** Says that a blob was written to a bucket. */
export const BucketObject = Type.Object({
  digest: DigestSchema,
  sizeBytes: Bytes,
  bucketId: ShortId,
  damage: Type.Optional(Damage),
  /** When garbage collection first found that no image references the blob. */
  unneededSince: Type.Optional(Timestamp),
});
export type BucketObject = Type.Static<typeof BucketObject>;

const BlobTotal = Type.Object({ count: Count, sizeBytes: Bytes });
export type BlobTotal = Type.Static<typeof BlobTotal>;

const Bucket = Type.Object({
  endpoint: Type.String(),
  name: Type.String(),
  location: Type.String({ description: 'Where the objects are, such as `s3://NAME/PREFIX/MESH-ID`.' }),
  stored: BlobTotal,
});
export type Bucket = Type.Static<typeof Bucket>;

const BucketStatus = Type.Object(
  {
    current: Type.Optional(Bucket),
    previous: Type.Array(Bucket, { description: 'Earlier buckets whose blobs are still being copied. Keep them.' }),
    backlog: Type.Object(BlobTotal.properties, { description: 'The blobs that are not in the bucket yet.' }),
    damaged: Type.Array(
      Type.Object({ digest: DigestSchema, damage: Damage, repositories: Type.Array(RepositoryName) }),
      {
        description: 'The first objects that are corrupt or missing, and have not been repaired.',
      },
    ),
    problems: Type.Array(Detail),
  },
  { $id: 'BucketStatus' },
);
export type BucketStatus = Type.Static<typeof BucketStatus>;

/** A tag that a stack has built for itself, and that nothing uses any more. */
export const UnusedImage = Type.Object({
  repository: RepositoryName,
  tag: TagName,
  builtBy: BuiltBy,
  pushedAt: Timestamp,
});
export type UnusedImage = Type.Static<typeof UnusedImage>;

/** Where the mesh stores images. */
export const ImageStorage = Type.Object(
  {
    hosts: Type.Array(HostImageUsage),
    bucket: Type.Optional(BucketStatus),
    transfers: Type.Optional(Type.Array(Transfer)),
    unused: Type.Optional(Type.Array(UnusedImage)),
  },
  { $id: 'ImageStorage' },
);

const targetFields = {
  url: Type.String({ ...UpstreamUrl, description: 'The registry, such as `https://ghcr.io`.' }),
  targetRepository: Type.String({ ...RepositoryName, description: 'The name of the repository in that registry.' }),
  username: Type.Optional(UpstreamUser),
};

export const ReplicationRequest = Type.Object(
  { ...targetFields, password: Type.Optional(RegistrySecret) },
  {
    additionalProperties: false,
    description:
      'The registry that receives a copy of every tag, now and after every push. Its login is checked first.',
  },
);
export type ReplicationRequest = Type.Static<typeof ReplicationRequest>;

const replicationFields = {
  repository: RepositoryName,
  ...targetFields,
  sealedPassword: Type.Optional(EncryptedSecret),
};

/** The registry to which a repository is replicated. */
export const ReplicationRecord = Type.Object({
  ...replicationFields,
  /** Changes with every update, so that all tags are compared with the target again. */
  id: ShortId,
  /** The owner of the repository when the target was chosen. Replication stops if it gets another one. */
  team: Type.Optional(Name),
  /** Whether a mesh admin chose the target, which may then have a private address. */
  isTrusted: Type.Boolean(),
  ...updated,
});
export type ReplicationRecord = Type.Static<typeof ReplicationRecord>;

/** The result of the last attempt to replicate a tag. */
export const ReplicatedTag = Type.Object({
  repository: RepositoryName,
  tag: TagName,
  replicationId: ShortId,
  digest: DigestSchema,
  /** The number of manifests that belong to the tag. It grows when a signature is attached. */
  manifestCount: Count,
  at: Timestamp,
  failure: Type.Optional(Detail),
});
export type ReplicatedTag = Type.Static<typeof ReplicatedTag>;

const Replication = Type.Object(
  {
    repository: RepositoryName,
    ...targetFields,
    state: Type.Union([Type.Literal('synced'), Type.Literal('copying'), Type.Literal('failing')]),
    copiedTags: Count,
    pendingTags: Count,
    lastCopiedAt: Type.Optional(Timestamp),
    failures: Type.Array(Type.Object({ tag: Type.Optional(TagName), since: Timestamp, ...Detail.properties }), {
      description: 'The first failures. They are retried.',
    }),
    ...updated,
  },
  { $id: 'Replication' },
);
export type Replication = Type.Static<typeof Replication>;

export const Repository = Type.Object(
  {
    name: RepositoryName,
    /** `mesh`, or the upstream registry that the repository mirrors. */
    origin: Type.String(),
    description: Type.Optional(Description),
    isBase: RepositoryRecord.properties.isBase,
    baseImages: Type.Optional(
      Type.Array(Type.String(), { description: 'Its newest tags, by the names to use in a build recipe.' }),
    ),
    immutableTags: RepositoryRecord.properties.immutableTags,
    retention: Type.Optional(Retention),
    replication: Type.Optional(Replication),
    tags: Count,
    manifests: Count,
    /** The total size of the distinct blobs that its manifests reference. */
    sizeBytes: Bytes,
    pushedAt: Type.Optional(Timestamp),
  },
  { $id: 'Repository' },
);
export type Repository = Type.Static<typeof Repository>;

export const registryStorageCommands = [
  command('bucket.forget', {}),
  command('replication.put', replicationFields),
  command('replication.delete', { repository: RepositoryName }),
] as const;
