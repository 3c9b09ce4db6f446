import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { force } from '../../foundation/http/schemas.ts';
import { BUCKETS_KEY, forgetBuckets } from './core/buckets.ts';
import { repositoryResource } from './core/image-access.ts';
import { collect, preheat, verify } from './core/image-operations.ts';
import { deleteImage, pushImage } from './core/images.ts';
import { putNamespace } from './core/quotas.ts';
import { deleteReplication, putReplication } from './core/replications.ts';
import { deleteRepository, putRepository } from './core/repositories.ts';
import { untagImage } from './core/tags.ts';
import {
  IMAGE_OPERATIONS_KEY,
  imageBucketRecord,
  manifestRecords,
  namespaceRecords,
  replicationRecords,
  repositoryRecords,
  tagRecords,
} from './records.ts';

interface OnRepository {
  readonly repository: string;
}

/** The tags and manifests of a repository share its steward. */
const onRepository = {
  resource: ({ repository }: OnRepository) => repositoryResource(repository),
  stewardKey: ({ repository }: OnRepository) => repositoryRecords.key(repository),
  references: ({ repository }: OnRepository) => [repositoryRecords.key(repository)],
};

const onAllImages = { resource: meshResource, stewardKey: () => IMAGE_OPERATIONS_KEY, references: () => [] };

const onReplication = {
  ...onRepository,
  references: ({ repository }: OnRepository) => [replicationRecords.key(repository)],
};

export const imageCommands = [
  defineCommand('image.push', {
    ...onRepository,
    references: ({ repository, tag, manifest }) => [
      repositoryRecords.key(repository),
      manifestRecords.key(repository, manifest.digest),
      namespaceRecords.key(namespaceOf(repository)),
      ...(tag === undefined ? [] : [tagRecords.key(repository, tag)]),
    ],
    decide: pushImage,
    event: ({ repository, tag, manifest }) => ({
      kind: 'image.pushed',
      message:
        tag === undefined
          ? msg('images.pushed-by-digest', { repository, digest: manifest.digest })
          : msg('images.pushed', { repository, tag }),
    }),
  }),
  defineCommand('image.untag', {
    ...onRepository,
    references: ({ repository, tag }) => [repositoryRecords.key(repository), tagRecords.key(repository, tag)],
    decide: untagImage,
    event: ({ repository, tag }) => ({ kind: 'image.untagged', message: msg('images.untagged', { repository, tag }) }),
  }),
  defineCommand('image.delete', {
    ...onRepository,
    references: ({ repository, digest }) => [
      repositoryRecords.key(repository),
      manifestRecords.key(repository, digest),
    ],
    decide: deleteImage,
    event: ({ repository, digest }) => ({
      kind: 'image.deleted',
      message: msg('images.deleted', { repository, digest }),
    }),
  }),
  defineCommand('repository.put', {
    ...onRepository,
    decide: putRepository,
    event: ({ repository }) => ({ kind: 'repository.set', message: msg('images.repository-updated', { repository }) }),
  }),
  defineCommand('repository.delete', {
    ...onRepository,
    route: {
      id: 'deleteRepository',
      at: 'DELETE /v1/repositories/:repository',
      on: 'namespace',
      tag: 'images',
      description:
        'Deletes a repository and all its images. This is refused if an app version uses one of them, unless `force` is set.',
      query: force,
    },
    decide: deleteRepository,
    event: ({ repository }) => ({
      kind: 'repository.deleted',
      message: msg('images.repository-deleted', { repository }),
    }),
  }),
  defineCommand('namespace.put', {
    // A team must not raise its own quota.
    resource: ({ namespace, quotaBytes }) =>
      quotaBytes === undefined ? { type: 'namespace', namespace } : meshResource(),
    stewardKey: ({ namespace }) => namespaceRecords.key(namespace),
    references: ({ namespace }) => [namespaceRecords.key(namespace)],
    decide: putNamespace,
    event: ({ namespace }) => ({ kind: 'namespace.set', message: msg('images.namespace-updated', { namespace }) }),
  }),
  defineCommand('image.preheat', {
    ...onAllImages,
    resource: onRepository.resource,
    references: ({ repository, digest }) => [manifestRecords.key(repository, digest)],
    decide: preheat,
    event: ({ image, hosts }) => ({
      kind: 'image.preheat',
      message: msg('images.preheat-requested', { image, count: hosts.length }),
    }),
  }),
  defineCommand('image.verify', {
    ...onAllImages,
    decide: verify,
    event: ({ hosts }) => ({ kind: 'image.verify', message: msg('images.verify-requested', { count: hosts.length }) }),
  }),
  defineCommand('image.gc', {
    ...onAllImages,
    decide: collect,
    event: ({ hosts }) => ({ kind: 'image.gc', message: msg('images.gc-requested', { count: hosts.length }) }),
  }),
  defineCommand('bucket.forget', {
    route: {
      id: 'forgetImageBuckets',
      at: 'DELETE /v1/image-storage/previous-buckets',
      on: 'mesh',
      tag: 'images',
      description: 'Stops reading the previous buckets. Images that only they have can no longer be pulled.',
    },
    resource: meshResource,
    stewardKey: () => BUCKETS_KEY,
    references: () => [imageBucketRecord.key()],
    decide: forgetBuckets,
    event: () => ({ kind: 'bucket.forgotten', message: msg('storage.buckets-forgotten') }),
  }),
  defineCommand('replication.put', {
    ...onReplication,
    decide: putReplication,
    event: ({ repository, url, targetRepository }) => ({
      kind: 'replication.set',
      message: msg('storage.replication-set', { repository, target: `${url}/${targetRepository}` }),
    }),
  }),
  defineCommand('replication.delete', {
    ...onReplication,
    decide: deleteReplication,
    event: ({ repository }) => ({
      kind: 'replication.deleted',
      message: msg('storage.replication-deleted', { repository }),
    }),
  }),
];
