import { msg } from '../../../protocol/messages/message.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import {
  SnapshotRequest,
  SnapshotSchedule,
  SnapshotScheduleRequest,
} from '../../../protocol/schemas/storage/snapshot.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { stewardKeyOf, volumeRecords } from '../volumes/records.ts';
import { deleteSchedule, setSchedule } from './core/schedules.ts';
import { addSnapshot, createSnapshot, deleteSnapshot, restoreSnapshot } from './core/snapshots.ts';
import { snapshotRecords } from './records.ts';

interface Target {
  readonly stack: string;
  readonly volume?: string;
  readonly snapshot?: string;
}

const inStack = {
  resource: ({ stack }: Target): Resource => ({ type: 'stack', stack }),
  stewardKey: ({ stack }: Target) => stewardKeyOf(stack),
  references: ({ stack, volume, snapshot }: Target) => [
    stackRecords.key(stack),
    ...(volume === undefined ? [] : [volumeRecords.key(stack, volume)]),
    ...(snapshot === undefined ? [] : [snapshotRecords.key(stack, snapshot)]),
  ],
};

export const snapshotCommands = [
  defineCommand('snapshot.create', {
    ...inStack,
    route: {
      id: 'createSnapshot',
      at: 'POST /v1/stacks/:stack/volumes/:volume/snapshots',
      on: 'stack',
      tag: 'snapshots',
      body: SnapshotRequest,
      example: { stop: true },
      returns: { 202: Operation },
    },
    decide: createSnapshot,
    event: ({ stack, volume }) => ({
      kind: 'snapshot.requested',
      message: msg('snapshots.event-requested', { volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
  defineCommand('snapshot.add', {
    ...inStack,
    decide: addSnapshot,
    event: ({ stack, record: { id, volume } }) => ({
      kind: 'snapshot.added',
      message: msg('snapshots.event-added', { id, volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
  defineCommand('snapshot.restore', {
    ...inStack,
    decide: restoreSnapshot,
    event: ({ stack, volume, toHostId }, hostName) => ({
      kind: 'snapshot.restore-requested',
      message: msg('snapshots.event-restore', { volume: `${stack}/${volume}`, host: hostName(toHostId) }),
      stack,
    }),
  }),
  defineCommand('snapshot.delete', {
    ...inStack,
    route: {
      id: 'deleteSnapshot',
      at: 'DELETE /v1/stacks/:stack/volume-snapshots/:snapshot',
      on: 'stack',
      tag: 'snapshots',
    },
    decide: deleteSnapshot,
    event: ({ stack, snapshot: id }) => ({
      kind: 'snapshot.deleted',
      message: msg('snapshots.event-deleted', { id }),
      stack,
    }),
  }),
  defineCommand('snapshot.schedule', {
    ...inStack,
    route: {
      id: 'setSnapshotSchedule',
      at: 'PUT /v1/stacks/:stack/volumes/:volume/schedule',
      on: 'stack',
      tag: 'snapshots',
      description: 'Sets a schedule. That of `data` also applies to each `data@N` that has none of its own.',
      body: SnapshotScheduleRequest,
      example: { schedule: { expression: '0 3 * * *', timeZone: 'Europe/Berlin' }, keep: 7 },
      returns: SnapshotSchedule,
    },
    decide: setSchedule,
    event: ({ stack, volume }) => ({
      kind: 'snapshot.scheduled',
      message: msg('snapshots.event-scheduled', { volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
  defineCommand('snapshot.unschedule', {
    ...inStack,
    route: {
      id: 'deleteSnapshotSchedule',
      at: 'DELETE /v1/stacks/:stack/volumes/:volume/schedule',
      on: 'stack',
      tag: 'snapshots',
      description: 'Deletes a schedule. Its snapshots are kept.',
    },
    decide: deleteSchedule,
    event: ({ stack, volume }) => ({
      kind: 'snapshot.unscheduled',
      message: msg('snapshots.event-unscheduled', { volume: `${stack}/${volume}` }),
      stack,
    }),
  }),
];
