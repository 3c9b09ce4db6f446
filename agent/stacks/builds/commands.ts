import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { buildOptionsOf } from '../../../protocol/stacks/build-summary.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { secretRecords } from '../../workloads/secrets/records.ts';
import { deleteDefinition, putDefinition, secretsOf } from './core/definitions.ts';
import { buildCommit, cancelBuild, rerunBuild, startBuild, uploadBuild } from './core/queue.ts';
import { type BuildSettings, stackSecretsOf } from './core/rights.ts';
import { buildRecords, definitionRecords, type QueueId, queueKey } from './records.ts';

const resource = ({ stack }: QueueId): Resource => ({ type: 'stack', stack });
const definitionKey = ({ stack, name }: { readonly stack: string; readonly name: string }) =>
  definitionRecords.key(stack, name);
const onQueue = { resource, stewardKey: queueKey };

const settingKeys = (
  stack: string,
  { repository, cluster = 'default' }: BuildSettings,
  secrets: readonly string[] = [],
) => [
  stackRecords.key(stack),
  ownerRecords.key('namespace', namespaceOf(repository)),
  ownerRecords.key('cluster', cluster),
  clusterRecords.key(cluster),
  ...secrets.map((name) => secretRecords.key(stack, name)),
];

export const buildCommands = [
  defineCommand('build-definition.put', {
    resource,
    stewardKey: definitionKey,
    references: (command) => [
      definitionKey(command),
      ...settingKeys(command.stack, { ...command.spec, ...buildOptionsOf(command.spec.git) }, secretsOf(command.spec)),
    ],
    decide: putDefinition,
    event: ({ stack, name }) => ({
      kind: 'build-definition.saved',
      message: msg('builds.event-saved', { stack, name }),
      stack,
    }),
  }),
  defineCommand('build-definition.delete', {
    resource,
    stewardKey: definitionKey,
    references: (command) => [definitionKey(command)],
    decide: deleteDefinition,
    event: ({ stack, name }) => ({
      kind: 'build-definition.deleted',
      message: msg('builds.event-deleted', { stack, name }),
      stack,
    }),
  }),
  defineCommand('build.start', {
    ...onQueue,
    references: (command) => [stackRecords.key(command.stack), queueKey(command)],
    decide: startBuild,
    event: ({ stack, definition, commit }) => ({
      kind: 'build.queued',
      message: msg('builds.event-start', { stack, definition, commit: commit.slice(0, 7) }),
      stack,
    }),
  }),
  defineCommand('build.upload', {
    ...onQueue,
    references: (command) => settingKeys(command.stack, command, stackSecretsOf(command)),
    decide: uploadBuild,
    event: ({ stack, repository }) => ({
      kind: 'build.queued',
      message: msg('builds.event-upload', { repository }),
      stack,
    }),
  }),
  defineCommand('build.commit', {
    ...onQueue,
    action: 'build.upload',
    references: (command) => settingKeys(command.stack, command, stackSecretsOf(command)),
    decide: buildCommit,
    event: ({ stack, repository, source }) => ({
      kind: 'build.queued',
      message: msg('builds.event-commit', { repository, commit: source.commit.slice(0, 7) }),
      stack,
    }),
  }),
  defineCommand('build.cancel', {
    ...onQueue,
    references: (command) => [buildRecords.key(command)],
    decide: cancelBuild,
    event: ({ stack, id }) => ({ kind: 'build.cancelled', message: msg('builds.event-cancel', { id }), stack }),
  }),
  defineCommand('build.rerun', {
    ...onQueue,
    references: (command) => [stackRecords.key(command.stack), queueKey(command), buildRecords.key(command)],
    decide: rerunBuild,
    event: ({ stack, id }) => ({ kind: 'build.queued', message: msg('builds.event-rerun', { id }), stack }),
  }),
];
