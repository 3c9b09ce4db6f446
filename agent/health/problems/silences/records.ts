import { SilenceRecord } from '../../../../protocol/schemas/health/silence.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

export const silenceRecords = defineRecordKind({
  name: 'silences',
  schema: SilenceRecord,
  path: (id: string) => id,
  idOf: ({ id }) => [id] as const,
  topics: ['hosts'],
});
