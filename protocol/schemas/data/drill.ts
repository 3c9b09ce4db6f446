import Type from 'typebox';
import { AppName, Name, OperationIdSchema, StackName, Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { Schedule } from '../workloads/schedule.ts';
import { BackupOwner } from './backup-manifest.ts';

export const drillLimits = { history: 10, notices: 8, noticeLength: 512, detailLength: 4_096 } as const;

const Detail = detailOf(drillLimits.detailLength);

const options = {
  secrets: Type.Optional(
    Type.Array(Type.String({ minLength: 1, maxLength: 256 }), {
      maxItems: 64,
      description: 'The secrets and secret variables that keep their values in the copy.',
    }),
  ),
  healthyDeadlineMs: Type.Optional(
    Type.Integer({ minimum: 1_000, maximum: 3_600_000, description: 'How long an app may take to become healthy.' }),
  ),
  allowMissing: Type.Optional(
    Type.Boolean({ description: 'Replace NFS volumes, plugin volumes and host paths with empty volumes.' }),
  ),
};

export const DrillRequest = requestBody('DrillRequest', options, "Omitted fields are taken from the stack's schedule.");
export type DrillRequest = Type.Static<typeof DrillRequest>;

export const DrillScheduleRequest = requestBody('DrillScheduleRequest', { schedule: Schedule, ...options });

export const DrillSchedule = Type.Object({ stack: Name, schedule: Schedule, ...options, updatedAt: Timestamp });
export type DrillSchedule = Type.Static<typeof DrillSchedule>;

export const Drill = Type.Object({
  stack: Name,
  number: Type.Integer({ minimum: 1 }),
  owner: Type.Optional(BackupOwner),
  copy: Type.String({ ...StackName, description: 'The name of the fork that it creates and removes.' }),
  ...options,
  phase: Type.Enum(['waiting', 'restoring', 'removing', 'done']),
  createdAt: Timestamp,
  startedAt: Type.Optional(Timestamp),
  backup: Type.Optional(OperationIdSchema),
  operationId: Type.Optional(Type.String({ ...OperationIdSchema, description: 'The operation of the fork.' })),
  result: Type.Optional(Type.Enum(['passed', 'failed', 'cancelled'])),
  finishedAt: Type.Optional(Timestamp),
  restoreMs: Type.Optional(Type.Integer({ minimum: 0, description: 'The time until all apps were healthy.' })),
  failedApp: Type.Optional(AppName),
  problem: Type.Optional(Detail),
  /** True if a user has turned drills off since it failed. */
  isDismissed: Type.Optional(Type.Boolean()),
  notices: Type.Array(detailOf(drillLimits.noticeLength), {
    maxItems: drillLimits.notices,
    description: 'What the drill does not prove.',
  }),
});
export type Drill = Type.Static<typeof Drill>;

export const StackDrills = Type.Object(
  {
    stack: Name,
    schedule: Type.Optional(Type.Object(DrillSchedule.properties)),
    nextAt: Type.Optional(Timestamp),
    drills: Type.Array(Type.Object(Drill.properties), { description: 'Newest first. A list has only the newest.' }),
    problems: Type.Array(Type.Object({ kind: Type.String(), ...Detail.properties })),
  },
  { $id: 'StackDrills' },
);
export type StackDrills = Type.Static<typeof StackDrills>;

export const drillCommands = [
  command('drill.start', { stack: Name, ...options }),
  command('drill.cancel', { stack: Name }),
  command('drill.schedule', { stack: Name, ...DrillScheduleRequest.properties }),
  command('drill.unschedule', { stack: Name }),
] as const;
