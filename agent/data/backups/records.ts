import { BackupDeletion, BackupTargetState } from '../../../protocol/schemas/data/backups/maintenance.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** One steward decides all targets, and runs their prunes and checks and the backups of the whole mesh. */
export const BACKUPS_STEWARD_KEY = 'backups';

export const backupDeletionRecords = defineRecordKind({
  name: 'backupdeletions',
  schema: BackupDeletion,
  path: (place: string, id: string) => `${place}/${id}`,
  idOf: ({ place, id }) => [place, id] as const,
});

export const targetStateRecords = defineRecordKind({
  name: 'backupstates',
  schema: BackupTargetState,
  path: (target: string) => target,
  topics: ['volumes'],
});
