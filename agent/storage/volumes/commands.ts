import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { createVolume, deleteVolume, moveVolume, resetVolume, updateVolume } from './core/volumes.ts';
import { pluginRecords, stewardKeyOf, volumeRecords } from './records.ts';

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

export const volumeCommands = [
  defineCommand('volume.create', {
    ...onVolume,
    references: (command) => [
      ...onVolume.references(command),
      ...(command.plugin ? [pluginRecords.key({ name: command.plugin.driver })] : []),
    ],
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
    route: {
      id: 'deleteVolume',
      at: 'DELETE /v1/stacks/:stack/volumes/:volume',
      on: 'stack',
      tag: 'volumes',
      description:
        'Deletes a volume and its data. It fails with 409 while an app uses the volume. Backups, and data on an NFS server or behind a plugin, are kept.',
    },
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
