import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  type TemplateLibrary,
  type TemplateLibraryRecord,
  templateLimits,
} from '../../../protocol/schemas/stacks/template.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { type CatalogView, refuse, timestamp } from '../../foundation/catalog/core/verdict.ts';
import { chunkRecords, libraryRecords } from './records.ts';

const CHUNK_LENGTH = limits.recordBytes / 2;

const onLibrary = {
  resource: meshResource,
  stewardKey: () => 'templates',
  references: ({ library }: { readonly library: string }) => [libraryRecords.key(library)],
};

export const presentLibrary = ({ digest: _, encryptedToken, ...library }: TemplateLibraryRecord): TemplateLibrary => ({
  ...library,
  hasToken: encryptedToken !== undefined,
});

const chunkKeysOf = (view: CatalogView, library: string) =>
  view.list(chunkRecords.prefix(library)).map(({ key }) => key);
const deletionOf = (key: string) => ({ key, value: undefined });

export const templateCommands = [
  defineCommand('template-library.put', {
    ...onLibrary,
    decide({ kind: _, library: name, packed, ...fields }, view, context) {
      const key = libraryRecords.key(name);
      const max = templateLimits.libraries;
      if (view.get(key) === undefined && view.list(libraryRecords.prefix()).length >= max)
        return refuse('conflict', msg('templates.too-many-libraries', { max }));
      const count = Math.ceil(packed.length / CHUNK_LENGTH);
      const chunks = Array.from({ length: count }, (_item, index) => ({
        key: chunkRecords.key(name, fields.digest, index),
        value: { text: packed.slice(index * CHUNK_LENGTH, (index + 1) * CHUNK_LENGTH), count },
      }));
      const stale = chunkKeysOf(view, name).filter((old) => chunks.every((chunk) => chunk.key !== old));
      const value = { name, ...fields, updatedAt: timestamp(context) };
      const writes = [...chunks, { key, value }, ...stale.map(deletionOf)];
      return { ok: true, writes, body: presentLibrary(value), primaryKey: key };
    },
    event: ({ library: name, url, commit }) => ({
      kind: 'template-library.saved',
      message: msg('templates.library-saved', { name, url, commit: commit.slice(0, 12) }),
    }),
  }),
  defineCommand('template-library.delete', {
    ...onLibrary,
    decide({ library: name }, view) {
      const key = libraryRecords.key(name);
      if (view.get(key) === undefined) return refuse('not-found', msg('templates.library-not-found', { name }));
      return { ok: true, writes: [key, ...chunkKeysOf(view, name)].map(deletionOf), body: { name }, primaryKey: key };
    },
    event: ({ library: name }) => ({
      kind: 'template-library.deleted',
      message: msg('templates.library-deleted', { name }),
    }),
  }),
];
