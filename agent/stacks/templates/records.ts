import Type from 'typebox';
import { TemplateLibraryRecord } from '../../../protocol/schemas/stacks/template.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

export const libraryRecords = defineRecordKind({
  name: 'templatelibraries',
  schema: TemplateLibraryRecord,
  path: (library: string) => library,
  idOf: ({ name }) => [name] as const,
  topics: ['apps'],
});

/** The compressed templates of a library, in `count` pieces that each fit in a record. */
export const chunkRecords = defineRecordKind({
  name: 'templatechunks',
  schema: Type.Object({ text: Type.String(), count: Type.Integer({ minimum: 1 }) }),
  path: (library: string, digest: string, index: number) => `${library}/${digest}/${String(index).padStart(3, '0')}`,
  retention: { isBulk: true },
});
