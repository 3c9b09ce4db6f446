import { msg } from '../../../protocol/messages/message.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { OldCopyConversion } from '../../../protocol/schemas/storage/standby.ts';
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
    route: {
      id: 'failOverVolume',
      at: 'POST /v1/stacks/:stack/volumes/:volume/failover',
      on: 'stack',
      tag: 'volumes',
      description:
        'Starts the replicas of an unavailable volume on its standby. The writes after `standby.takenAt` stay in the old copy.',
      body: NoRequest,
      returns: { 202: Operation },
    },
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
    route: {
      id: 'deleteOldCopy',
      at: 'DELETE /v1/stacks/:stack/volumes/:volume/old-copies/:copy',
      on: 'stack',
      tag: 'volumes',
      description: 'Deletes an old copy of a volume. A host that is down deletes it when it returns.',
    },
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
    route: {
      id: 'convertOldCopy',
      at: 'POST /v1/stacks/:stack/volumes/:volume/old-copies/:copy/convert',
      on: 'stack',
      tag: 'volumes',
      description: 'Turns an old copy into a new volume on the same host, which apps can mount.',
      body: OldCopyConversion,
      example: { name: 'data-old' },
    },
    action: 'volume.create',
    decide: convertOldCopy,
    event: ({ stack, volume, copy: id, name }) => ({
      kind: 'volume.copy-converted',
      message: msg('standbys.event-copy-converted', { volume: `${stack}/${volume}`, id, name: `${stack}/${name}` }),
      stack,
    }),
  }),
];
