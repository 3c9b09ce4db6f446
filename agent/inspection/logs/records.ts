import { LogForwardRecord } from '../../../protocol/schemas/inspection/log-forward.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Destinations that container logs are forwarded to. */
export const logForwardRecords = defineRecordKind({
  name: 'forwards',
  schema: LogForwardRecord,
  path: (name: string) => name,
  idOf: (forward) => [forward.name] as const,
  topics: ['hosts'],
});
