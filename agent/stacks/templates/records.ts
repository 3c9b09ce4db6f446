import Type from 'typebox';
import { type TemplateLibraryRecord, templateLibraries } from '../../../protocol/schemas/stacks/template.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../foundation/catalog/core/resource-records.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';

export const libraryRecords = resourceRecords(templateLibraries);

/** The compressed templates of a library, in `count` pieces that each fit in a record. */
export const chunkRecords = defineRecordKind({
  name: 'templatechunks',
  schema: Type.Object({ text: Type.String(), count: Type.Integer({ minimum: 1 }) }),
  path: (library: string, digest: string, index: number) => `${library}/${digest}/${String(index).padStart(3, '0')}`,
  retention: { isBulk: true },
});

/** Returns the chunks of a library in order, or undefined if this member lacks any. */
export function chunksOf(view: CatalogView, { name, digest }: TemplateLibraryRecord): string[] | undefined {
  const chunks = view.list(chunkRecords.prefix(name, digest)).map(({ value }) => value);
  return chunks.length === chunks[0]?.count ? chunks.map(({ text }) => text) : undefined;
}
