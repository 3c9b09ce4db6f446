import { StackSnapshotRecord } from '../../../protocol/schemas/stacks/stack-snapshot.ts';
import { SnapshotRecord, SnapshotSchedule, SnapshotTick } from '../../../protocol/schemas/storage/snapshot.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

const path = (stack: string, name: string) => `${stack}/${name}`;

/** The keys of a stack sort from its oldest snapshot to its latest. */
export const snapshotRecords = defineRecordKind({
  name: 'snapshots',
  schema: SnapshotRecord,
  isPerStack: true,
  path,
  idOf: ({ stack, id }) => [stack, id] as const,
  topics: ['volumes'],
});

/** The `deploys` module takes and restores these. The keys of a stack sort from its oldest snapshot to its latest. */
export const stackSnapshotRecords = defineRecordKind({
  name: 'stacksnapshots',
  schema: StackSnapshotRecord,
  isPerStack: true,
  path,
  idOf: ({ stack, id }) => [stack, id] as const,
  topics: ['volumes'],
});

export const scheduleRecords = defineRecordKind({
  name: 'snapshotschedules',
  schema: SnapshotSchedule,
  isPerStack: true,
  path,
  idOf: ({ stack, volume }) => [stack, volume] as const,
  topics: ['volumes'],
});

/** Separate from the schedules, so that the scheduler's writes never override user edits. */
export const tickRecords = defineRecordKind({
  name: 'snapshotticks',
  schema: SnapshotTick,
  isPerStack: true,
  path,
  idOf: ({ stack, volume }) => [stack, volume] as const,
});
