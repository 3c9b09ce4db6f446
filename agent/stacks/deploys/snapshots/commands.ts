import { msg } from '../../../../protocol/messages/message.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import { snapshotRecords, stackSnapshotRecords } from '../../../storage/snapshots/records.ts';
import { stewardKeyOf, volumeRecords } from '../../../storage/volumes/records.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { deleteStackSnapshot } from './core/stack-snapshots.ts';
import { startRestore, startSnapshot } from './core/start-operations.ts';

const inStack = {
  resource: ({ stack }: { readonly stack: string }): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: { readonly stack: string }) => stewardKeyOf(stack),
};

export const stackSnapshotCommands = [
  defineCommand('stack-snapshot.create', {
    ...inStack,
    action: 'snapshot.create',
    references: ({ stack }) => [stackRecords.key(stack)],
    decide: startSnapshot,
    event: ({ stack }) => ({
      kind: 'stack-snapshot.requested',
      message: msg('stack-snapshots.event-requested', { stack }),
      stack,
    }),
  }),
  defineCommand('stack-snapshot.restore', {
    ...inStack,
    action: 'snapshot.restore',
    references: ({ targets }) =>
      targets.flatMap(({ stack, volume, source }) => [
        stackRecords.key(stack),
        volumeRecords.key(stack, volume),
        ...(source.type === 'snapshot' ? [snapshotRecords.key(source.stack, source.id)] : []),
      ]),
    decide: startRestore,
    event: ({ stack, targets }) => ({
      kind: 'stack-snapshot.restore-requested',
      message: msg('stack-snapshots.event-restore', { stack, count: targets.length }),
      stack,
    }),
  }),
  defineCommand('stack-snapshot.delete', {
    ...inStack,
    action: 'snapshot.delete',
    references: ({ stack, snapshot }) => [stackSnapshotRecords.key(stack, snapshot)],
    decide: deleteStackSnapshot,
    event: ({ stack, snapshot: id }) => ({
      kind: 'stack-snapshot.deleted',
      message: msg('snapshots.event-deleted', { id }),
      stack,
    }),
  }),
];
