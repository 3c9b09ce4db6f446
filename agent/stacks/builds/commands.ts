import { namespaceOf } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { groupRecords } from '../../workloads/apps/records.ts';
import { secretRecords } from '../../workloads/secrets/records.ts';
import { deleteDefinition, putDefinition, secretsOf } from './core/definitions.ts';
import { buildCommit, cancelBuild, rerunBuild, startBuild, uploadBuild } from './core/queue.ts';
import type { BuildSettings } from './core/rights.ts';
import { buildRecords, definitionRecords, type QueueId, queueKey } from './records.ts';

const resource = ({ group }: QueueId): Resource => ({ type: 'group', group });
const definitionKey = ({ group, name }: { readonly group: string; readonly name: string }) =>
  definitionRecords.key(group, name);
const onQueue = { resource, stewardKey: queueKey };

const settingKeys = (
  group: string,
  { repository, cluster = 'default' }: BuildSettings,
  secrets: readonly string[] = [],
) => [
  groupRecords.key(group),
  ownerRecords.key('namespace', namespaceOf(repository)),
  ownerRecords.key('cluster', cluster),
  clusterRecords.key(cluster),
  ...secrets.map((name) => secretRecords.key(group, name)),
];

export const buildCommands = [
  defineCommand('build-definition.put', {
    action: 'build-definition.put',
    resource,
    stewardKey: definitionKey,
    references: (command) => [
      definitionKey(command),
      ...settingKeys(command.group, command.spec, secretsOf(command.spec)),
    ],
    decide: putDefinition,
    event: ({ group, name }) => ({
      kind: 'build-definition.saved',
      message: msg('builds.event-saved', { group, name }),
      group,
    }),
  }),
  defineCommand('build-definition.delete', {
    action: 'build-definition.delete',
    resource,
    stewardKey: definitionKey,
    references: (command) => [definitionKey(command)],
    decide: deleteDefinition,
    event: ({ group, name }) => ({
      kind: 'build-definition.deleted',
      message: msg('builds.event-deleted', { group, name }),
      group,
    }),
  }),
  defineCommand('build.start', {
    ...onQueue,
    action: 'build.start',
    references: (command) => [groupRecords.key(command.group), queueKey(command)],
    decide: startBuild,
    event: ({ group, definition, commit }) => ({
      kind: 'build.queued',
      message: msg('builds.event-start', { group, definition, commit: commit.slice(0, 7) }),
      group,
    }),
  }),
  defineCommand('build.upload', {
    ...onQueue,
    action: 'build.upload',
    references: (command) => settingKeys(command.group, command, command.recipe.secrets),
    decide: uploadBuild,
    event: ({ group, repository }) => ({
      kind: 'build.queued',
      message: msg('builds.event-upload', { repository }),
      group,
    }),
  }),
  defineCommand('build.commit', {
    ...onQueue,
    action: 'build.upload',
    references: (command) => settingKeys(command.group, command, command.recipe.secrets),
    decide: buildCommit,
    event: ({ group, repository, source }) => ({
      kind: 'build.queued',
      message: msg('builds.event-commit', { repository, commit: source.commit.slice(0, 7) }),
      group,
    }),
  }),
  defineCommand('build.cancel', {
    ...onQueue,
    action: 'build.cancel',
    references: (command) => [buildRecords.key(command)],
    decide: cancelBuild,
    event: ({ group, id }) => ({ kind: 'build.cancelled', message: msg('builds.event-cancel', { id }), group }),
  }),
  defineCommand('build.rerun', {
    ...onQueue,
    action: 'build.rerun',
    references: (command) => [groupRecords.key(command.group), queueKey(command), buildRecords.key(command)],
    decide: rerunBuild,
    event: ({ group, id }) => ({ kind: 'build.queued', message: msg('builds.event-rerun', { id }), group }),
  }),
];
