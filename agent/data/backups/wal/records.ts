import { WalArchive } from '../../../../protocol/schemas/data/backups/wal.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

export const walArchiveRecords = defineRecordKind({
  name: 'walarchives',
  schema: WalArchive,
  isPerStack: true,
  path: (stack: string, database: string) => `${stack}/${database}`,
  idOf: ({ stack, database }) => [stack, database] as const,
  topics: ['volumes'],
});
