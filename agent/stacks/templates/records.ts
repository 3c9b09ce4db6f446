import Type from 'typebox';
import { TemplateCatalogRecord } from '../../../protocol/schemas/stacks/template.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

export const catalogRecords = defineRecordKind({
  name: 'templatecatalogs',
  schema: TemplateCatalogRecord,
  path: (catalog: string) => catalog,
  idOf: ({ name }) => [name] as const,
  topics: ['apps'],
});

/** The compressed templates of a catalog, in `count` pieces that each fit in a record. */
export const chunkRecords = defineRecordKind({
  name: 'templatechunks',
  schema: Type.Object({ text: Type.String(), count: Type.Integer({ minimum: 1 }) }),
  path: (catalog: string, digest: string, index: number) => `${catalog}/${digest}/${String(index).padStart(3, '0')}`,
  retention: { isBulk: true },
});
