import { BackupRecord, MeshBackupRecord } from '../../../protocol/schemas/data/backups/backup.ts';
import { FileListPage } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { WalPiece } from '../../../protocol/schemas/data/backups/wal.ts';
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

/** The files of the restic repositories in the blob store. Only the host that takes a snapshot writes its list. */
export const fileListRecords = defineRecordKind({
  name: 'backupfiles',
  schema: FileListPage,
  path: (id: string, page: number) => `${id}/${page}`,
  idOf: ({ id, page }) => [id, page] as const,
});

export const seedRecords = defineRecordKind({
  name: 'seeds',
  schema: SeedRecord,
  isPerStack: true,
  path: (stack: string, id: string) => `${stack}/${id}`,
  idOf: ({ stack, id }) => [stack, id] as const,
});

/** The archived log of PostgreSQL databases. Those of one database sort from the oldest to the latest. */
export const walPieceRecords = defineRecordKind({
  name: 'walpieces',
  schema: WalPiece,
  isPerStack: true,
  path: (stack: string, database: string, chain: string, position: string) =>
    `${stack}/${database}/${chain}/${position}`,
  idOf: ({ stack, database, chain, from }) => [stack, database, chain, from.position] as const,
});
