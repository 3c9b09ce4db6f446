import Type from 'typebox';
import { Bytes, EncryptedSecret, Name, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DigestSchema, RepositoryName, TagName, UpstreamUrl, UpstreamUser } from './image.ts';

export const STORAGE_DETAIL_MAX = 1_024;

const Count = Type.Integer({ minimum: 0 });
const Detail = detailOf(STORAGE_DETAIL_MAX);
const Secret = Type.String({ minLength: 1, maxLength: 4_096 });
const updated = { updatedAt: Timestamp, updatedBy: Type.String({ maxLength: 128 }) };
const ShortId = Type.String({ pattern: '^[0-9a-f]{16}$' });

const bucketAddress = {
  endpoint: Type.String({
    pattern: '^https?://[A-Za-z0-9.:\\[\\]-]+$',
    maxLength: 256,
    description: 'The S3 server without a path, such as `https://s3.eu-west-1.amazonaws.com`.',
  }),
  name: Type.String({ pattern: '^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$', maxLength: 63 }),
  region: Type.Optional(
    Type.String({ pattern: '^[A-Za-z0-9_-]+$', maxLength: 64, description: 'Default: `us-east-1`.' }),
  ),
  prefix: Type.Optional(
    Type.String({
      pattern: '^[A-Za-z0-9_-][A-Za-z0-9._-]*(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*$',
      maxLength: 128,
      description: 'Objects are stored under `PREFIX/MESH-ID/`. Default: `shoal`.',
    }),
  ),
  isVirtualHosted: Type.Optional(
    Type.Boolean({ description: 'Puts the name of the bucket in the host name, instead of the path.' }),
  ),
  accessKeyId: Type.String({ pattern: '^[\\x21-\\x7e]+$', maxLength: 256 }),
};

export const BucketRequest = requestBody(
  'BucketRequest',
  { ...bucketAddress, secretAccessKey: Secret },
  'An S3 bucket and the key for it.',
);
export type BucketRequest = Type.Static<typeof BucketRequest>;

const bucketFields = {
  ...bucketAddress,
  /** The mesh that writes there. A mesh that was restored from a backup has another ID, and only reads. */
  meshId: Type.String({ pattern: '^[A-Za-z0-9]+$', maxLength: 64 }),
  sealedSecretKey: EncryptedSecret,
};

/** A bucket that stores pushed blobs. A retired one is only read, until its blobs are somewhere else. */
export const BucketRecord = Type.Object({
  id: ShortId,
  ...bucketFields,
  isRetired: Type.Optional(Type.Boolean()),
  ...updated,
});
export type BucketRecord = Type.Static<typeof BucketRecord>;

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
  ...bucketAddress,
  location: Type.String({ description: 'Where the objects are, such as `s3://NAME/PREFIX/MESH-ID`.' }),
  stored: BlobTotal,
  ...updated,
});
export type Bucket = Type.Static<typeof Bucket>;

export const BucketStatus = Type.Object(
  {
    bucket: Type.Optional(Bucket),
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

const targetFields = {
  url: Type.String({ ...UpstreamUrl, description: 'The registry, such as `https://ghcr.io`.' }),
  targetRepository: Type.String({ ...RepositoryName, description: 'The name of the repository in that registry.' }),
  username: Type.Optional(UpstreamUser),
};

export const ReplicationRequest = requestBody(
  'ReplicationRequest',
  { ...targetFields, password: Type.Optional(Secret) },
  'The registry that receives a copy of every tag, and the login for it.',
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

export const Replication = Type.Object(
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

export const registryStorageCommands = [
  command('bucket.set', bucketFields),
  command('bucket.retire', {}),
  command('bucket.forget', {}),
  command('replication.put', replicationFields),
  command('replication.delete', { repository: RepositoryName }),
] as const;
