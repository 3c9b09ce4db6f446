import type { Message } from '../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { definePoint } from '../lib/extensions.ts';
import type { OperationKind } from './operation-kind.ts';

export const operationKind = (...keys: readonly OperationRecord['kind'][]) =>
  definePoint<OperationKind>({
    name: 'operations.operationKind',
    description: 'Runs a kind of operation, or says which steward does',
    keys,
    isExclusive: true,
  });

export const operationWarnings = definePoint<(record: OperationRecord) => readonly Message[]>({
  name: 'operations.operationWarnings',
  description: 'Returns what the user of an operation should know, although it is no failure',
});
