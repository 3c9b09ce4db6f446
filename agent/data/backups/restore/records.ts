import { limits } from '../../../../protocol/limits.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import { ContentChunk } from '../../../stacks/deploys/records.ts';

/** The encrypted changes of a running restore, in `count` pieces that each fit in a record. */
export const restoreChunkRecords = defineRecordKind({
  name: 'restorechunks',
  schema: ContentChunk,
  isPerStack: true,
  path: (stack: string, operationId: string, index: number) =>
    `${stack}/${operationId}/${String(index).padStart(3, '0')}`,
  // An operation that has lost in a partition does not delete them.
  retention: { isBulk: true, maxAgeMs: limits.tombstoneMs },
  isDroppedByRestore: true,
});
