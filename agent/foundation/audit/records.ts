import { AuditSettings } from '../../../protocol/schemas/foundation/audit.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** The retention of the audit log. The entries themselves are not in the catalog. */
export const auditSettingsRecord = defineRecordKind({
  name: 'settings/audit',
  schema: AuditSettings,
  topics: ['events'],
});
