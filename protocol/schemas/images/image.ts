import Type from 'typebox';
import { DIGEST_LENGTH_MAX, DIGEST_PATTERN, type Digest } from '../../digest.ts';
import {
  REPOSITORY_LENGTH_MAX,
  REPOSITORY_PATTERN,
  RESOLVED_IMAGE_PATTERN,
  TAG_PATTERN,
} from '../../images/image-reference.ts';
import { limits } from '../../limits.ts';
import { Bytes, Description, HostIdSchema, Name, OperationIdSchema, Timestamp } from '../foundation/common.ts';

export const DigestSchema = Type.Unsafe<Digest>(
  Type.String({ pattern: DIGEST_PATTERN, maxLength: DIGEST_LENGTH_MAX, description: 'sha256:… or sha512:…' }),
);
/** A repository name: `team/app` in the mesh, or `docker.io/library/nginx` for an upstream. */
export const RepositoryName = Type.String({ pattern: REPOSITORY_PATTERN, maxLength: REPOSITORY_LENGTH_MAX });
/** The digest that an image resolved to when its version was created, such as `team/app@sha256:…`. Hosts run this exact image. */
export const ResolvedImageName = Type.String({
  pattern: RESOLVED_IMAGE_PATTERN,
  maxLength: REPOSITORY_LENGTH_MAX + 1 + DIGEST_LENGTH_MAX,
});
export const TagName = Type.String({ pattern: TAG_PATTERN, maxLength: 128 });
const MediaType = Type.String({ maxLength: 256 });
const actor = Type.String({ maxLength: 128 });

/** A reference to one blob of an image (OCI image-spec, descriptor). */
export const Descriptor = Type.Object(
  { digest: DigestSchema, sizeBytes: Bytes, mediaType: MediaType },
  { $id: 'Descriptor' },
);
export type Descriptor = Type.Static<typeof Descriptor>;

const Platform = Type.String({ maxLength: 128 });

/** The platforms that an image is built for. */
export const Platforms = Type.Array(Platform, {
  maxItems: limits.platforms,
  description: 'The platforms that the image is built for, such as `linux/arm64`. Absent if they are unknown.',
});

/** One entry of an image index. */
export const PlatformDescriptor = Type.Object({
  ...Descriptor.properties,
  /** For example `linux/amd64` or `linux/arm/v7`. Absent if the entry is not an image for a platform. */
  platform: Type.Optional(Platform),
});
export type PlatformDescriptor = Type.Static<typeof PlatformDescriptor>;

/** The catalog record of one manifest in a repository. The manifest's bytes are stored as an ordinary blob. */
export const ManifestRecord = Type.Object(
  {
    repository: RepositoryName,
    digest: DigestSchema,
    mediaType: MediaType,
    /** The size of the manifest itself. */
    sizeBytes: Bytes,
    /** Absent for an index. */
    config: Type.Optional(Descriptor),
    layers: Type.Array(Descriptor, { maxItems: limits.layersPerManifest }),
    /** The entries of an index. */
    manifests: Type.Array(PlatformDescriptor, { maxItems: limits.manifestsPerIndex }),
    /** The manifest that this one refers to, for example as a signature (OCI 1.1). */
    subject: Type.Optional(DigestSchema),
    artifactType: Type.Optional(MediaType),
    annotations: Type.Optional(
      Type.Record(Type.String({ maxLength: 256 }), Type.String({ maxLength: 2_048 }), { maxProperties: 32 }),
    ),
    hasMoreAnnotations: Type.Optional(
      Type.Boolean({ description: 'True if the manifest has annotations that do not fit in `annotations`.' }),
    ),
    /** The platform in the config of a pushed image. */
    platform: Type.Optional(Platform),
    /** The Git commit, from the annotation or label `org.opencontainers.image.revision`. */
    revision: Type.Optional(Type.String({ maxLength: 128 })),
    /** Where the last COPY and ADD instructions of a pushed image have put files, each with a short ID of that content. */
    copies: Type.Optional(
      Type.Array(Type.Object({ path: Type.String({ maxLength: 128 }), id: Type.String({ maxLength: 8 }) }), {
        maxItems: 12,
      }),
    ),
    pushedAt: Timestamp,
    pushedBy: actor,
    /** The host that received the push or fetched the manifest from the upstream. */
    pushedTo: HostIdSchema,
    /** When garbage collection first found the manifest unreferenced. It is deleted after a grace period. */
    unneededSince: Type.Optional(Timestamp),
  },
  { $id: 'ManifestRecord' },
);
export type ManifestRecord = Type.Static<typeof ManifestRecord>;

const {
  repository: _in,
  pushedAt: _at,
  pushedBy: _by,
  pushedTo: _to,
  unneededSince: _since,
  ...factProperties
} = ManifestRecord.properties;
/** The fields of a manifest record that come from the manifest's bytes, and not from the push. */
export const ManifestFacts = Type.Object(factProperties, { $id: 'ManifestFacts' });
export type ManifestFacts = Type.Static<typeof ManifestFacts>;

export const BuiltBy = Type.String({
  maxLength: 128,
  description: 'The ID of the stack that built the image for itself. Such a tag is deleted once the image is unused.',
});

/** A tag. It is the only mutable part of an image. */
export const TagRecord = Type.Object(
  {
    repository: RepositoryName,
    tag: TagName,
    digest: DigestSchema,
    pushedAt: Timestamp,
    pushedBy: actor,
    pushedTo: HostIdSchema,
    builtBy: Type.Optional(BuiltBy),
    /** The digests that the tag pointed to before, newest first. */
    history: Type.Array(Type.Object({ digest: DigestSchema, pushedAt: Timestamp, pushedBy: actor }), {
      maxItems: limits.tagHistory,
    }),
  },
  { $id: 'TagRecord' },
);
export type TagRecord = Type.Static<typeof TagRecord>;

/** A tag pattern in which `*` matches any characters. */
const TagGlob = Type.String({ pattern: '^[a-zA-Z0-9_.*-]+$', maxLength: 128 });

/** The tags to keep in a repository. Tags that no rule keeps are deleted. Without a retention policy, all tags are kept. */
export const Retention = Type.Object(
  {
    /** Keeps this many of the newest tags. */
    keepLast: Type.Optional(Type.Integer({ minimum: 1, maximum: 10_000 })),
    /** Keeps all tags that match one of these patterns. */
    keepTags: Type.Optional(Type.Array(TagGlob, { maxItems: 32 })),
  },
  { additionalProperties: false },
);
export type Retention = Type.Static<typeof Retention>;

/** The settings of a repository. A repository without this record has no retention policy. */
export const RepositoryRecord = Type.Object(
  {
    name: RepositoryName,
    description: Type.Optional(Description),
    isBase: Type.Optional(Type.Boolean({ description: 'Its tags are offered as base images for builds.' })),
    retention: Type.Optional(Retention),
    immutableTags: Type.Optional(
      Type.Array(TagGlob, {
        maxItems: 32,
        description:
          'Patterns of the tags that cannot be moved or deleted, such as `v*`. An empty list allows all changes.',
      }),
    ),
    /** When `immutableTags` last changed. Earlier conflicts between pushes stay as they were decided. */
    immutableSince: Type.Optional(Timestamp),
    updatedAt: Timestamp,
  },
  { $id: 'RepositoryRecord' },
);
export type RepositoryRecord = Type.Static<typeof RepositoryRecord>;

/** The first component of a repository name. */
export const NamespaceName = Type.String({ pattern: '^[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*$', maxLength: 128 });
export const NamespaceRecord = Type.Object(
  {
    name: NamespaceName,
    /** The limit on the total size of the distinct blobs that its repositories reference. If absent, there is no limit. */
    quotaBytes: Type.Optional(Bytes),
    isPublic: Type.Optional(Type.Boolean({ description: 'Anyone may pull, without a login.' })),
    updatedAt: Timestamp,
  },
  { $id: 'NamespaceRecord' },
);
export type NamespaceRecord = Type.Static<typeof NamespaceRecord>;

// API responses

/** A manifest of a repository, with its tags (if any) and its size. */
export const Image = Type.Object(
  {
    repository: RepositoryName,
    tags: Type.Array(TagName),
    digest: DigestSchema,
    mediaType: MediaType,
    /** The total size of the distinct blobs that it references, including manifests. */
    sizeBytes: Bytes,
    platforms: Type.Array(Type.String()),
    layers: Type.Integer({ minimum: 0 }),
    revision: Type.Optional(Type.String()),
    pushedAt: Timestamp,
    pushedBy: Type.String(),
    pushedTo: Type.String(),
  },
  { $id: 'Image' },
);
export type Image = Type.Static<typeof Image>;

const RelatedImage = Type.Object({
  ...Image.properties,
  isBase: Type.Boolean({ description: 'Its repository is marked as a base image.' }),
  addedLayers: Type.Integer({ minimum: 1, description: 'How many layers the derived image adds to the base.' }),
});
export type RelatedImage = Type.Static<typeof RelatedImage>;

/** The images that an image is built on, and those that are built on it. The nearest ones come first. */
export const ImageLineage = Type.Object(
  {
    bases: Type.Array(RelatedImage),
    derived: Type.Array(RelatedImage),
    isTruncated: Type.Boolean({ description: 'There were too many candidates, so the lists may be incomplete.' }),
  },
  { $id: 'ImageLineage' },
);
export type ImageLineage = Type.Static<typeof ImageLineage>;

/** The hosts that store one blob of an image. */
export const BlobLocation = Type.Object(
  {
    ...Descriptor.properties,
    holders: Type.Array(Type.Object({ hostId: HostIdSchema, hostName: Name, isPinned: Type.Boolean() })),
    /** The number of replicas that the mesh maintains. It is 0 for a blob that is only cached. */
    wantedCopies: Type.Integer({ minimum: 0 }),
    isInBucket: Type.Optional(Type.Boolean()),
  },
  { $id: 'BlobLocation' },
);
export type BlobLocation = Type.Static<typeof BlobLocation>;

/** An image with its manifest, child manifests and tag history. */
export const ImageDetail = Type.Object(
  {
    ...Image.properties,
    manifest: ManifestRecord,
    /** For an index, the child manifests that the mesh has. */
    children: Type.Array(ManifestRecord),
    history: TagRecord.properties.history,
    locations: Type.Optional(Type.Array(BlobLocation)),
    lineage: Type.Optional(ImageLineage),
  },
  { $id: 'ImageDetail' },
);
export type ImageDetail = Type.Static<typeof ImageDetail>;

/** A blob download in progress on a host. */
export const Transfer = Type.Object(
  {
    hostId: HostIdSchema,
    hostName: Name,
    digest: DigestSchema,
    sizeBytes: Bytes,
    doneBytes: Bytes,
    bytesPerS: Type.Integer({ minimum: 0 }),
    /** The members that it is downloading pieces from. */
    peers: Type.Array(Type.Object({ hostId: HostIdSchema, hostName: Name, doneBytes: Bytes })),
    /** The bytes downloaded from the upstream registry. Only the host that fetches the blob for the mesh has any. */
    originBytes: Bytes,
  },
  { $id: 'Transfer' },
);
export type Transfer = Type.Static<typeof Transfer>;

/** The largest share of a host's blob quota that pinned blobs may use. They cannot be evicted, so a larger share would thrash the cache. */
export const PINNED_SHARE_MAX = 0.6;

/** The usage of one host's blob store. */
export const BlobUsage = Type.Object(
  {
    /** The number of complete and partial blobs. */
    blobs: Type.Integer({ minimum: 0 }),
    usedBytes: Bytes,
    /** The size of the replicas that the host keeps for the mesh. They are never evicted. */
    pinnedBytes: Bytes,
    backupBytes: Type.Optional(
      Type.Integer({ ...Bytes, description: 'The backup data on the host. It does not count toward the quota.' }),
    ),
    quotaBytes: Bytes,
    diskFreeBytes: Bytes,
  },
  { $id: 'BlobUsage' },
);
export type BlobUsage = Type.Static<typeof BlobUsage>;

const { blobs: _counted, ...usageProperties } = BlobUsage.properties;
/** The usage of one host's blob store, as last reported by that host. */
export const HostImageUsage = Type.Object(
  { hostId: HostIdSchema, hostName: Name, ...usageProperties },
  { $id: 'HostImageUsage' },
);
export type HostImageUsage = Type.Static<typeof HostImageUsage>;

/** A namespace and the storage that its repositories use. */
export const Namespace = Type.Object(
  {
    name: NamespaceName,
    /** If absent, there is no limit. */
    quotaBytes: Type.Optional(Bytes),
    isPublic: NamespaceRecord.properties.isPublic,
    /** If absent, the namespace belongs to the mesh admins. */
    team: Type.Optional(Name),
    usedBytes: Bytes,
    repositories: Type.Integer({ minimum: 0 }),
  },
  { $id: 'Namespace' },
);
export type Namespace = Type.Static<typeof Namespace>;

/** Says whose a blob is until a record refers to it. */
export const BlobClaim = Type.Object({
  sizeBytes: Bytes,
  stack: Type.Optional(Name),
  /** The operation that will record it. */
  operationId: Type.Optional(OperationIdSchema),
  isBudgeted: Type.Boolean(),
  at: Timestamp,
});
export type BlobClaim = Type.Static<typeof BlobClaim>;

/** A private blob that is about to be referenced, or that was deleted. */
export const HiddenBlob = Type.Object({
  digest: DigestSchema,
  isDeleted: Type.Boolean(),
  claim: Type.Optional(BlobClaim),
});
