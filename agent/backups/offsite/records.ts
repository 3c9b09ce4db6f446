import { BackupTargetRecord } from '../../../protocol/schemas/backup-target.ts';
import { defineRecordKind } from '../../catalog/core/record-kind.ts';

/** One steward decides all targets, and runs their backups, prunes and checks. */
export const BACKUPS_STEWARD_KEY = 'backups';

export const targetRecords = defineRecordKind({
  name: 'backuptargets',
  schema: BackupTargetRecord,
  path: (name: string) => name,
  idOf: ({ name }) => [name] as const,
  topics: ['volumes'],
});
