import { Drill, DrillSchedule } from '../../../../protocol/schemas/data/drill.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

/** One steward runs all drills, so that it can limit how many run at once. */
export const DRILLS_STEWARD_KEY = 'drills';

export const drillScheduleRecords = defineRecordKind({
  name: 'drillschedules',
  schema: DrillSchedule,
  isPerStack: true,
  path: (stack: string) => stack,
  idOf: ({ stack }) => [stack] as const,
  topics: ['volumes'],
});

/** They outlast their stack, because they say which of its backups are proven. A yearly schedule still finds its last one. */
export const drillRecords = defineRecordKind({
  name: 'drills',
  schema: Drill,
  isPerStack: true,
  path: (stack: string, number: number) => `${stack}/${String(number).padStart(8, '0')}`,
  idOf: ({ stack, number }) => [stack, number] as const,
  topics: ['volumes'],
  finalState: { isReached: ({ result }) => result !== undefined },
  retention: { maxAgeMs: 400 * 86_400_000 },
});
