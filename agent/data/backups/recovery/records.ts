import { RecoveryRecord } from '../../../../protocol/schemas/data/recovery.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

export const recoveryRecord = defineRecordKind({ name: 'settings/recovery', schema: RecoveryRecord });
