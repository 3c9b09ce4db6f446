import { RecoveryRecord } from '../../../protocol/schemas/recovery.ts';
import { defineRecordKind } from '../../catalog/core/record-kind.ts';

export const recoveryRecord = defineRecordKind({ name: 'settings/recovery', schema: RecoveryRecord });
