import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { copyRecords, stewardKeyOf, volumeRecords } from '../volumes/records.ts';
import { convertOldCopy, deleteOldCopy, failOver } from './core/failover.ts';

interface Target {
  readonly stack: string;
  readonly volume: string;
  readonly copy?: string;
}

const onVolume = {
  resource: ({ stack }: Target): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: Target) => stewardKeyOf(stack),
  references: ({ stack, volume, copy }: Target) => [
    stackRecords.key(stack),
    volumeRecords.key(stack, volume),
    ...(copy === undefined ? [] : [copyRecords.key(stack, volume, copy)]),
  ],
};

export const standbyCommands = [
  defineCommand('volume.failover', {
    ...onVolume,
    // Like a reset, it gives up data.
    action: 'volume.reset',
    decide: failOver,
    event: ({ stack, volume }) => ({
      kind: 'volume.failover',
      message: msg('standbys.event-requested', { volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
  defineCommand('volume-copy.delete', {
    ...onVolume,
    action: 'volume.delete',
    decide: deleteOldCopy,
    event: ({ stack, volume, copy: id }) => ({
      kind: 'volume.copy-deleted',
      message: msg('standbys.event-copy-deleted', { volume: `${stack}/${volume}`, id }),
      stack,
    }),
  }),
  defineCommand('volume-copy.convert', {
    ...onVolume,
    action: 'volume.create',
    decide: convertOldCopy,
    event: ({ stack, volume, copy: id, name }) => ({
      kind: 'volume.copy-converted',
      message: msg('standbys.event-copy-converted', { volume: `${stack}/${volume}`, id, name: `${stack}/${name}` }),
      stack,
    }),
  }),
];
