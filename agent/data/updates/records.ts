import { UpdateState } from '../../../protocol/schemas/data/update.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** The watcher and the operations write these, on one steward. What users choose is in `updatePolicyRecords`. */
export const stateRecords = defineRecordKind({
  name: 'updatestates',
  schema: UpdateState,
  isPerStack: true,
  path: (stack: string) => stack,
  topics: ['apps'],
});
