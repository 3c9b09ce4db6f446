import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Bytes, Description, HostIdSchema, Name } from '../foundation/common.ts';
import { command, force, NULLABLE_UPDATE, orNull, requestBody } from '../foundation/request.ts';
import { VersionSpec } from '../workloads/version.ts';
import {
  BuiltBy,
  DigestSchema,
  ManifestFacts,
  NamespaceName,
  NamespaceRecord,
  RepositoryName,
  RepositoryRecord,
  Retention,
  TagName,
} from './image.ts';
import { ReplicationRequest } from './registry-storage.ts';

const repositorySettings = {
  description: Type.Optional(Description),
  isBase: RepositoryRecord.properties.isBase,
  immutableTags: RepositoryRecord.properties.immutableTags,
  retention: Type.Optional(orNull(Retention)),
};

export const RepositoryChange = requestBody(
  'RepositoryChange',
  { ...repositorySettings, replication: Type.Optional(orNull(ReplicationRequest)) },
  NULLABLE_UPDATE,
);

export const NamespaceChange = requestBody(
  'NamespaceChange',
  { quotaBytes: Type.Optional(orNull(Bytes)), isPublic: NamespaceRecord.properties.isPublic },
  NULLABLE_UPDATE,
);

/** Host names or ids. */
const hosts = Type.Optional(
  Type.Array(Type.String({ minLength: 1, maxLength: 128 }), { minItems: 1, maxItems: limits.members }),
);

export const PreheatRequest = requestBody(
  'PreheatRequest',
  { image: VersionSpec.properties.image, cluster: Type.Optional(Name), hosts },
  'Pulls an image onto the given hosts, or onto the hosts of a cluster. Default: all hosts.',
);

const isBucket = Type.Optional(
  Type.Boolean({ description: "Reads all objects of the bucket, instead of the hosts' blobs." }),
);

export const VerifyRequest = requestBody(
  'VerifyRequest',
  { hosts, isBucket },
  'Verifies stored blobs. Default: on all hosts.',
);

export const CollectRequest = requestBody(
  'CollectRequest',
  {
    hosts,
    graceMs: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 365 * 86_400_000,
        description: 'Content that was still referenced within this many milliseconds is kept.',
      }),
    ),
  },
  'Garbage-collects unreferenced content. Default: on all hosts.',
);

const repository = RepositoryName;
/** The hosts that do the work, as chosen by the member that received the request. */
const hostIds = Type.Array(HostIdSchema, { minItems: 1, maxItems: limits.members });

/** The kinds of operation that count towards `limits.imageOperations`. */
export const imageOperationKinds: readonly unknown[] = ['preheat', 'verify', 'collect'];

export const imagePushFields = {
  repository,
  tag: Type.Optional(TagName),
  builtBy: Type.Optional(BuiltBy),
  manifest: ManifestFacts,
};

export const imageCommands = [
  command('image.push', imagePushFields),
  command('image.untag', { repository, tag: TagName }),
  command('image.delete', { repository, digest: DigestSchema, force }),
  command('image.preheat', {
    repository,
    digest: DigestSchema,
    image: PreheatRequest.properties.image,
    hosts: hostIds,
  }),
  command('image.verify', { hosts: hostIds, isBucket }),
  command('image.gc', { graceMs: CollectRequest.properties.graceMs, hosts: hostIds }),
  command('repository.put', { repository, ...repositorySettings }),
  command('repository.delete', { repository, force }),
  command('namespace.put', { namespace: NamespaceName, ...NamespaceChange.properties }),
] as const;
