import { OffsiteRestoreRecord } from '../../../../protocol/schemas/data/backups/mesh-restore.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

export const offsiteRestoreRecord = defineRecordKind({
  name: 'settings/offsite-restore',
  schema: OffsiteRestoreRecord,
});
