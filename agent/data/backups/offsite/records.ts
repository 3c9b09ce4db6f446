import { backupSchedule } from '../../../../protocol/schemas/data/backup-schedule.ts';
import { backupTargets } from '../../../../protocol/schemas/data/backup-target.ts';
import {
  BackupPage,
  BackupRecord,
  BackupTargetState,
  BackupTask,
} from '../../../../protocol/schemas/data/offsite-backup.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../../foundation/catalog/core/resource-records.ts';

/** One steward decides all targets, and runs their backups, prunes and checks. */
export const BACKUPS_STEWARD_KEY = 'backups';

export const targetRecords = resourceRecords(backupTargets);
export const backupScheduleRecord = resourceRecords(backupSchedule);

export const targetStateRecords = defineRecordKind({
  name: 'backupstates',
  schema: BackupTargetState,
  path: (target: string) => target,
  topics: ['volumes'],
});

/** The steward creates a task, and its host writes the results. All are deleted when the operation ends. */
export const taskRecords = defineRecordKind({
  name: 'backuptasks',
  schema: BackupTask,
  path: (operationId: string, hostId: string, setId: string) => `${operationId}/${hostId}/${setId}`,
  idOf: ({ operationId, hostId, setId }) => [operationId, hostId, setId] as const,
  topics: ['operations'],
  finalState: { isReached: ({ isDone }) => isDone },
});

export const backupRecords = defineRecordKind({
  name: 'backups',
  schema: BackupRecord,
  path: (target: string, id: string) => `${target}/${id}`,
  idOf: ({ target, id }) => [target, id] as const,
  topics: ['volumes'],
});

export const pageRecords = defineRecordKind({
  name: 'backuppages',
  schema: BackupPage,
  path: (target: string, id: string, page: number) => `${target}/${id}/${page}`,
});
