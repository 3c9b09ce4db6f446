import Type from 'typebox';
import { UpdatePolicy, UpdateState } from '../../../protocol/schemas/data/update.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

// The records of image updates. The later `updates` module writes them. Plans read them, and backups save the policy.

const perStack = { isPerStack: true, path: (stack: string) => stack, topics: ['apps'] } as const;

/** Only users write these, so that the watcher's progress never competes with an edit. */
export const updatePolicyRecords = defineRecordKind({
  ...perStack,
  name: 'updatepolicies',
  schema: Type.Object({ stackCreatedAt: Timestamp, updatedAt: Timestamp, chosen: UpdatePolicy }),
});

/** The watcher and the operations write these, on one steward. */
export const updateStateRecords = defineRecordKind({ ...perStack, name: 'updatestates', schema: UpdateState });
