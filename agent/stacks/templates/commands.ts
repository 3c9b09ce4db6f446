import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  type TemplateCatalog,
  type TemplateCatalogRecord,
  templateLimits,
} from '../../../protocol/schemas/stacks/template.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { type CatalogView, refuse, timestamp } from '../../foundation/catalog/core/verdict.ts';
import { catalogRecords, chunkRecords } from './records.ts';

const CHUNK_LENGTH = limits.recordBytes / 2;

const onCatalog = {
  resource: meshResource,
  stewardKey: () => 'templates',
  references: ({ catalog }: { readonly catalog: string }) => [catalogRecords.key(catalog)],
};

export const presentCatalog = ({ digest: _, encryptedToken, ...catalog }: TemplateCatalogRecord): TemplateCatalog => ({
  ...catalog,
  hasToken: encryptedToken !== undefined,
});

const chunkKeysOf = (view: CatalogView, catalog: string) =>
  view.list(chunkRecords.prefix(catalog)).map(({ key }) => key);
const deletionOf = (key: string) => ({ key, value: undefined });

export const templateCommands = [
  defineCommand('template-catalog.put', {
    ...onCatalog,
    action: 'template-catalog.put',
    decide({ kind: _, catalog: name, packed, ...fields }, view, context) {
      const key = catalogRecords.key(name);
      const max = templateLimits.catalogs;
      if (view.get(key) === undefined && view.list(catalogRecords.prefix()).length >= max)
        return refuse('conflict', msg('templates.too-many-catalogs', { max }));
      const count = Math.ceil(packed.length / CHUNK_LENGTH);
      const chunks = Array.from({ length: count }, (_item, index) => ({
        key: chunkRecords.key(name, fields.digest, index),
        value: { text: packed.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH), count },
      }));
      const stale = chunkKeysOf(view, name).filter((old) => chunks.every((chunk) => chunk.key !== old));
      const value = { name, ...fields, updatedAt: timestamp(context) };
      const writes = [...chunks, { key, value }, ...stale.map(deletionOf)];
      return { ok: true, writes, body: presentCatalog(value), primaryKey: key };
    },
    event: ({ catalog: name, url, commit }) => ({
      kind: 'template-catalog.saved',
      message: msg('templates.catalog-saved', { name, url, commit: commit.slice(0, 12) }),
    }),
  }),
  defineCommand('template-catalog.delete', {
    ...onCatalog,
    action: 'template-catalog.delete',
    decide({ catalog: name }, view) {
      const key = catalogRecords.key(name);
      if (view.get(key) === undefined) return refuse('not-found', msg('templates.catalog-not-found', { name }));
      return { ok: true, writes: [key, ...chunkKeysOf(view, name)].map(deletionOf), body: { name }, primaryKey: key };
    },
    event: ({ catalog: name }) => ({
      kind: 'template-catalog.deleted',
      message: msg('templates.catalog-deleted', { name }),
    }),
  }),
];
