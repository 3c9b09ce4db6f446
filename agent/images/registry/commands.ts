import { namespaceOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { UpstreamRecord } from '../../../protocol/schemas/images/image.ts';
import { teamRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { BUCKETS_KEY, forgetBuckets, retireBucket, setBucket } from './core/buckets.ts';
import { repositoryResource, upstreamResource } from './core/image-access.ts';
import { collect, preheat, verify } from './core/image-operations.ts';
import { setImages } from './core/image-settings.ts';
import { deleteImage, pushImage } from './core/images.ts';
import { putNamespace } from './core/quotas.ts';
import { deleteReplication, putReplication } from './core/replications.ts';
import { deleteRepository, putRepository } from './core/repositories.ts';
import { untagImage } from './core/tags.ts';
import { deleteUpstream, putUpstream } from './core/upstreams.ts';
import {
  imageSettingsRecord,
  manifestRecords,
  namespaceRecords,
  replicationRecords,
  repositoryRecords,
  tagRecords,
  upstreamRecords,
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

/** All image operations share one steward, which limits their number. */
const onAllImages = { resource: meshResource, stewardKey: () => imageSettingsRecord.key(), references: () => [] };

const onBuckets = { resource: meshResource, stewardKey: () => BUCKETS_KEY, references: () => [] };

const onReplication = {
  ...onRepository,
  references: ({ repository }: OnRepository) => [replicationRecords.key(repository)],
};

type OnUpstream = Pick<UpstreamRecord, 'host' | 'team'>;

const onUpstream = {
  resource: upstreamResource,
  stewardKey: ({ host, team }: OnUpstream) => upstreamRecords.key(host, team),
  references: ({ host, team }: OnUpstream) => [
    upstreamRecords.key(host, team),
    ...(team ? [teamRecords.key(team)] : []),
  ],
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
  defineCommand('images.set', {
    ...onAllImages,
    references: () => [imageSettingsRecord.key()],
    decide: setImages,
    event: () => ({ kind: 'images.set', message: msg('images.limits-updated') }),
  }),
  defineCommand('bucket.set', {
    ...onBuckets,
    decide: setBucket,
    event: ({ name }) => ({ kind: 'bucket.set', message: msg('storage.bucket-set', { name }) }),
  }),
  defineCommand('bucket.retire', {
    ...onBuckets,
    decide: retireBucket,
    event: () => ({ kind: 'bucket.retired', message: msg('storage.bucket-retired') }),
  }),
  defineCommand('bucket.forget', {
    ...onBuckets,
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
  defineCommand('upstream.put', {
    ...onUpstream,
    decide: putUpstream,
    event: ({ host }) => ({ kind: 'upstream.set', message: msg('images.upstream-updated', { host }) }),
  }),
  defineCommand('upstream.delete', {
    ...onUpstream,
    decide: deleteUpstream,
    event: ({ host }) => ({ kind: 'upstream.deleted', message: msg('images.upstream-deleted', { host }) }),
  }),
];
