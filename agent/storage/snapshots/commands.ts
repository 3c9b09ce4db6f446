import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import type { Resource } from '../../foundation/catalog/core/permission.ts';
import { groupRecords } from '../../workloads/apps/records.ts';
import { stewardKeyOf, volumeRecords } from '../volumes/records.ts';
import { deleteSchedule, setSchedule } from './core/schedules.ts';
import { addSnapshot, createSnapshot, deleteSnapshot, restoreSnapshot } from './core/snapshots.ts';
import { snapshotRecords } from './records.ts';

interface Target {
  readonly group: string;
  readonly volume?: string;
  readonly snapshot?: string;
}

const inGroup = {
  resource: ({ group }: Target): Resource => ({ type: 'group', group }),
  stewardKey: ({ group }: Target) => stewardKeyOf(group),
  references: ({ group, volume, snapshot }: Target) => [
    groupRecords.key(group),
    ...(volume === undefined ? [] : [volumeRecords.key(group, volume)]),
    ...(snapshot === undefined ? [] : [snapshotRecords.key(group, snapshot)]),
  ],
};

export const snapshotCommands = [
  defineCommand('snapshot.create', {
    ...inGroup,
    action: 'snapshot.create',
    decide: createSnapshot,
    event: ({ group, volume }) => ({
      kind: 'snapshot.requested',
      message: msg('snapshots.event-requested', { volume: `${group}/${volume}` }),
      group,
    }),
  }),
  defineCommand('snapshot.add', {
    ...inGroup,
    action: 'snapshot.add',
    decide: addSnapshot,
    event: ({ group, record: { id, volume } }) => ({
      kind: 'snapshot.added',
      message: msg('snapshots.event-added', { id, volume: `${group}/${volume}` }),
      group,
    }),
  }),
  defineCommand('snapshot.restore', {
    ...inGroup,
    action: 'snapshot.restore',
    decide: restoreSnapshot,
    event: ({ group, volume, toHostId }, hostName) => ({
      kind: 'snapshot.restore-requested',
      message: msg('snapshots.event-restore', { volume: `${group}/${volume}`, host: hostName(toHostId) }),
      group,
    }),
  }),
  defineCommand('snapshot.delete', {
    ...inGroup,
    action: 'snapshot.delete',
    decide: deleteSnapshot,
    event: ({ group, snapshot: id }) => ({
      kind: 'snapshot.deleted',
      message: msg('snapshots.event-deleted', { id }),
      group,
    }),
  }),
  defineCommand('snapshot.schedule', {
    ...inGroup,
    action: 'snapshot.schedule',
    decide: setSchedule,
    event: ({ group, volume }) => ({
      kind: 'snapshot.scheduled',
      message: msg('snapshots.event-scheduled', { volume: `${group}/${volume}` }),
      group,
    }),
  }),
  defineCommand('snapshot.unschedule', {
    ...inGroup,
    action: 'snapshot.unschedule',
    decide: deleteSchedule,
    event: ({ group, volume }) => ({
      kind: 'snapshot.unscheduled',
      message: msg('snapshots.event-unscheduled', { volume: `${group}/${volume}` }),
      group,
    }),
  }),
];
