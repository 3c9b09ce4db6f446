import type { Message } from '../../../protocol/messages/message.ts';
import type { Operation, OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { definePoint } from '../lib/extensions.ts';

export const operationPresenter = definePoint<(record: OperationRecord, hasSteps: boolean) => Operation | undefined>({
  name: 'operations.operationPresenter',
  description:
    "Combines an operation's record with live progress, or returns undefined for an operation of another module",
});

export const operationWarnings = definePoint<(record: OperationRecord) => readonly Message[]>({
  name: 'operations.operationWarnings',
  description: 'Returns what the user of an operation should know, although it is no failure',
});
