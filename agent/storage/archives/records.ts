import { BackupRecord, MeshBackupRecord } from '../../../protocol/schemas/data/backups/backup.ts';
import { SeedRecord } from '../../../protocol/schemas/storage/seed.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** The `backups` module writes these. They outlast their stack, and sort from its oldest backup to its latest. */
export const backupRecords = defineRecordKind({
  name: 'backups',
  schema: BackupRecord,
  isPerStack: true,
  path: (stack: string, id: string) => `${stack}/${id}`,
  idOf: ({ stack, id }) => [stack, id] as const,
  topics: ['volumes'],
});

export const meshBackupRecords = defineRecordKind({
  name: 'meshbackups',
  schema: MeshBackupRecord,
  path: (id: string) => id,
  idOf: ({ id }) => [id] as const,
  topics: ['volumes'],
});

export const seedRecords = defineRecordKind({
  name: 'seeds',
  schema: SeedRecord,
  isPerStack: true,
  path: (stack: string, id: string) => `${stack}/${id}`,
  idOf: ({ stack, id }) => [stack, id] as const,
});
