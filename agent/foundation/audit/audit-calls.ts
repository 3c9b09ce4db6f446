import Type from 'typebox';
import { AuditEntry } from '../../../protocol/schemas/foundation/audit.ts';
import { Inspection, Search } from '../../../protocol/schemas/foundation/audit-calls.ts';
import { Bytes } from '../../../protocol/schemas/foundation/common.ts';
import { defineCall, NoFields } from '../mesh/define-call.ts';
import { SEGMENT_NAME } from './core/segments.ts';

/** A search without matches reads all of a host's files. */
const timing = { timeoutMs: 20_000, isEndedByHostLoss: true };
const name = Type.String({ pattern: SEGMENT_NAME.source });

export const copyCall = defineCall('audit.copy', {
  request: Type.Object({ name, offset: Bytes, lines: Type.String() }),
  response: Bytes,
  ...timing,
});
export const searchCall = defineCall('audit.search', { request: Search, response: Type.Array(AuditEntry), ...timing });
export const filesCall = defineCall('audit.files', {
  request: NoFields,
  response: Type.Array(Type.Object({ name, sizeBytes: Bytes })),
  ...timing,
});
export const inspectCall = defineCall('audit.inspect', {
  request: Type.Object({ name }),
  response: Inspection,
  ...timing,
});
