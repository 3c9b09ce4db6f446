import Type from 'typebox';
import { StackSettingsRecord } from '../../../protocol/schemas/stacks/stack.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

export const ContentChunk = Type.Object({ text: Type.String(), count: Type.Integer({ minimum: 1 }) });

/** The encrypted change set of an operation, in `count` pieces that each fit in a record. */
export const chunkRecords = defineRecordKind({
  name: 'stackchunks',
  schema: ContentChunk,
  isPerStack: true,
  path: (stack: string, operationId: string, index: number) =>
    `${stack}/${operationId}/${String(index).padStart(3, '0')}`,
  retention: { isBulk: true },
});

export const settingsRecords = defineRecordKind({
  name: 'stacksettings',
  schema: StackSettingsRecord,
  isPerStack: true,
  path: (stack: string) => stack,
  topics: ['apps'],
});
