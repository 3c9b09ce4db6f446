import Type from 'typebox';
import { AdoptedProject } from '../../../protocol/schemas/fleet/adoption.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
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

/** The `adoption` module writes these. Teams read which Docker networks an adopted app has kept. */
export const adoptedProjectRecords = defineRecordKind({
  name: 'adoptedprojects',
  schema: AdoptedProject,
  path: (stack: string) => stack,
  idOf: ({ stack }) => [stack],
  isPerStack: true,
  isDroppedByRestore: true,
});

export const OUTAGES_MAX = 64;

/** The times during which no member was running, oldest first. It is written only while the bin has a stack. */
export const outagesRecord = defineRecordKind({
  name: 'bin/outages',
  schema: Type.Object({
    /** When a member was last known to run. */
    seenAt: Timestamp,
    outages: Type.Array(Type.Object({ endedAt: Timestamp, durationMs: Type.Integer({ minimum: 0, maximum: 1e14 }) }), {
      maxItems: OUTAGES_MAX,
    }),
  }),
  topics: ['apps'],
});
