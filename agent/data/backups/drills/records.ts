import Type from 'typebox';
import { BackupOrigin } from '../../../../protocol/schemas/data/backups/backup.ts';
import { DrillResult } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { Timestamp } from '../../../../protocol/schemas/foundation/common.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

/** One steward runs all drills, so that it can limit how many run at once. */
export const DRILLS_STEWARD_KEY = 'drills';

/** It outlasts its stack, because it says which backups are proven. A yearly schedule still finds its last drill. */
export const drillRecords = defineRecordKind({
  name: 'drills',
  schema: Type.Object({
    ...BackupOrigin.properties,
    /** When the last drill has ended, even if it was cancelled. */
    endedAt: Timestamp,
    results: Type.Array(DrillResult),
  }),
  isPerStack: true,
  path: (stack: string) => stack,
  idOf: ({ stack }) => [stack] as const,
  topics: ['volumes'],
  retention: { maxAgeMs: 400 * 86_400_000 },
});
