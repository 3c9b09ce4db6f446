import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** Says that a user has cancelled an operation. The same mark in the operation's own record can lose against its progress. */
export const cancellationRecords = defineRecordKind({
  name: 'cancellations',
  schema: Type.Object({}),
  path: (operationId: string) => operationId,
  retention: { maxAgeMs: limits.operationRetentionMs, maxCount: 1_000 },
  isDroppedByRestore: true,
});
