import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource, type Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { allowPlugin, disallowPlugin } from './core/plugins.ts';
import { createVolume, deleteVolume, moveVolume, resetVolume, updateVolume } from './core/volumes.ts';
import { pluginSettingsRecord, stewardKeyOf, volumeRecords } from './records.ts';

interface OnVolume {
  readonly stack: string;
  readonly volume: string;
}

const onVolume = {
  resource: ({ stack }: Pick<OnVolume, 'stack'>): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: Pick<OnVolume, 'stack'>) => stewardKeyOf(stack),
  references: ({ stack, volume }: OnVolume) => [stackRecords.key(stack), volumeRecords.key(stack, volume)],
};

const eventOf =
  (kind: string, code: `volumes.event-${'created' | 'updated' | 'deleted' | 'reset'}`) =>
  ({ stack, volume }: OnVolume) => ({ kind, message: msg(code, { volume: `${stack}/${volume}` }), stack });

const onPlugins = {
  resource: meshResource,
  stewardKey: () => pluginSettingsRecord.key(),
  references: () => [pluginSettingsRecord.key()],
};

export const volumeCommands = [
  defineCommand('volume-plugin.allow', {
    ...onPlugins,
    decide: allowPlugin,
    event: ({ driver }) => ({
      kind: 'volume-plugin.allowed',
      message: msg('volumes.event-plugin-allowed', { driver }),
    }),
  }),
  defineCommand('volume-plugin.disallow', {
    ...onPlugins,
    decide: disallowPlugin,
    event: ({ driver }) => ({
      kind: 'volume-plugin.disallowed',
      message: msg('volumes.event-plugin-disallowed', { driver }),
    }),
  }),
  defineCommand('volume.create', {
    ...onVolume,
    references: (command) => [...onVolume.references(command), ...(command.plugin ? onPlugins.references() : [])],
    decide: createVolume,
    event: eventOf('volume.created', 'volumes.event-created'),
  }),
  defineCommand('volume.update', {
    ...onVolume,
    decide: updateVolume,
    event: eventOf('volume.updated', 'volumes.event-updated'),
  }),
  defineCommand('volume.delete', {
    ...onVolume,
    decide: deleteVolume,
    event: eventOf('volume.deleted', 'volumes.event-deleted'),
  }),
  defineCommand('volume.reset', {
    ...onVolume,
    decide: resetVolume,
    event: eventOf('volume.reset', 'volumes.event-reset'),
  }),
  defineCommand('volume.move', {
    ...onVolume,
    decide: moveVolume,
    event: ({ stack, volume, toHostId }, hostName) => ({
      kind: 'volume.move',
      message: msg('volumes.event-move', { volume: `${stack}/${volume}`, host: hostName(toHostId) }),
      stack,
    }),
  }),
];
