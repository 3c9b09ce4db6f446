import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { groupRecords } from '../../workloads/apps/records.ts';
import { copyRecords, stewardKeyOf, volumeRecords } from '../volumes/records.ts';
import { deleteOldCopy, failOver, recoverOldCopy } from './core/failover.ts';

interface Target {
  readonly group: string;
  readonly volume: string;
  readonly copy?: string;
}

const onVolume = {
  resource: ({ group }: Target): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: Target) => stewardKeyOf(group),
  references: ({ group, volume, copy }: Target) => [
    groupRecords.key(group),
    volumeRecords.key(group, volume),
    ...(copy === undefined ? [] : [copyRecords.key(group, volume, copy)]),
  ],
};

export const standbyCommands = [
  defineCommand('volume.failover', {
    ...onVolume,
    // Like a reset, it gives up data.
    action: 'volume.reset',
    decide: failOver,
    event: ({ group, volume }) => ({
      kind: 'volume.failover',
      message: msg('standbys.event-requested', { volume: `${group}/${volume}` }),
      group,
    }),
  }),
  defineCommand('volume-copy.delete', {
    ...onVolume,
    action: 'volume.delete',
    decide: deleteOldCopy,
    event: ({ group, volume, copy: id }) => ({
      kind: 'volume.copy-deleted',
      message: msg('standbys.event-copy-deleted', { volume: `${group}/${volume}`, id }),
      group,
    }),
  }),
  defineCommand('volume-copy.recover', {
    ...onVolume,
    action: 'volume.create',
    decide: recoverOldCopy,
    event: ({ group, volume, copy: id, name }) => ({
      kind: 'volume.copy-recovered',
      message: msg('standbys.event-copy-recovered', { volume: `${group}/${volume}`, id, name: `${group}/${name}` }),
      group,
    }),
  }),
];
