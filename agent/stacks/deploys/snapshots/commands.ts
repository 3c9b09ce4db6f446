import { msg } from '../../../../protocol/messages/message.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { StackSnapshotRequest } from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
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
    route: {
      id: 'createStackSnapshot',
      at: 'POST /v1/stacks/:stack/snapshots',
      on: 'stack',
      tag: 'snapshots',
      description: 'Copies the local volumes of a stack and of its linked databases within one pause.',
      body: StackSnapshotRequest,
      example: { stop: false },
      returns: { 202: Operation },
    },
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
    route: {
      id: 'deleteStackSnapshot',
      at: 'DELETE /v1/stacks/:stack/snapshots/:snapshot',
      on: 'stack',
      tag: 'snapshots',
      description: 'Deletes a stack snapshot, with the snapshots of its volumes.',
    },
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
