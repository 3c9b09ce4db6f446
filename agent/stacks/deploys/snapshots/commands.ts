import { msg } from '../../../../protocol/messages/message.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { snapshotRecords, stackSnapshotRecords } from '../../../storage/snapshots/records.ts';
import { stewardKeyOf, volumeRecords } from '../../../storage/volumes/records.ts';
import { groupRecords } from '../../../workloads/apps/records.ts';
import { stackRecords } from '../records.ts';
import { deleteStackSnapshot } from './core/stack-snapshots.ts';
import { cancelOperation, startRestore, startSnapshot } from './core/start-operations.ts';

const inGroup = {
  resource: ({ group }: { readonly group: string }): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: { readonly group: string }) => stewardKeyOf(group),
};

export const stackSnapshotCommands = [
  defineCommand('stack-snapshot.create', {
    ...inGroup,
    action: 'snapshot.create',
    references: ({ group }) => [stackRecords.key(group)],
    decide: startSnapshot,
    event: ({ group }) => ({
      kind: 'stack-snapshot.requested',
      message: msg('stack-snapshots.event-requested', { stack: group }),
      group,
    }),
  }),
  defineCommand('stack-snapshot.restore', {
    ...inGroup,
    action: 'snapshot.restore',
    references: ({ targets }) =>
      targets.flatMap(({ group, volume, source }) => [
        groupRecords.key(group),
        volumeRecords.key(group, volume),
        ...(source.type === 'snapshot' ? [snapshotRecords.key(source.group, source.id)] : []),
      ]),
    decide: startRestore,
    event: ({ group, targets }) => ({
      kind: 'stack-snapshot.restore-requested',
      message: msg('stack-snapshots.event-restore', { stack: group, count: targets.length }),
      group,
    }),
  }),
  defineCommand('stack-snapshot.delete', {
    ...inGroup,
    action: 'snapshot.delete',
    references: ({ group, snapshot }) => [stackSnapshotRecords.key(group, snapshot)],
    decide: deleteStackSnapshot,
    event: ({ group, snapshot: id }) => ({
      kind: 'stack-snapshot.deleted',
      message: msg('snapshots.event-deleted', { id }),
      group,
    }),
  }),
  defineCommand('stack-snapshot.cancel', {
    ...inGroup,
    action: 'volume-operation.cancel',
    references: ({ operationId }) => [operationRecords.key(operationId)],
    decide: cancelOperation,
    event: ({ group, operationId: id }) => ({
      kind: 'operation.cancel',
      message: msg('volumes.event-cancel', { id }),
      group,
    }),
  }),
];
