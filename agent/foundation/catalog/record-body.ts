import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { ANCESTORS_MAX } from '../mesh/core/records/check-record.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';

/** The schema of a catalog record in the body of a call. Its content is validated when the catalog merges it. */
export const CatalogRecordSchema = Type.Unsafe<CatalogRecord>(
  Type.Object({
    key: Type.String({ maxLength: 512 }),
    hlc: Type.String({ maxLength: 128 }),
    author: Type.String({ maxLength: 128 }),
    deleted: Type.Boolean(),
    value: Type.String({ maxLength: limits.recordBytes }),
    ancestors: Type.Array(Type.String({ maxLength: 128 }), { maxItems: ANCESTORS_MAX }),
    writtenAtMs: Type.Optional(Type.Integer({ minimum: 0 })),
  }),
);

export const CatalogRecords = Type.Unsafe<readonly CatalogRecord[]>(
  Type.Array(CatalogRecordSchema, { maxItems: 4_096 }),
);
