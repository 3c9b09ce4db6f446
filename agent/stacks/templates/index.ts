import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { TemplatesApi } from './api.ts';
import { presentLibrary, templateCommands } from './commands.ts';
import type { TemplatesDeps } from './deps.ts';
import { chunkRecords, libraryRecords } from './records.ts';
import { templateRoutes } from './routes.ts';

export const templatesModule = {
  records: [libraryRecords, chunkRecords],
  commands: templateCommands,
  routes: [templateRoutes],
};

/** Creates the API of the built-in templates and the mesh's libraries. Its code is loaded on first use. */
export function createTemplatesModule({
  catalog,
  git,
  cipher,
}: Omit<TemplatesDeps, 'records'> & { readonly catalog: Parameters<typeof catalogViewOf>[0] }) {
  const deps = { git, cipher, records: catalogViewOf(catalog) };
  const templates: TemplatesApi['templates'] = {
    list: async () => (await import('./find-templates.ts')).listTemplates(deps),
    get: async (...args) => (await import('./find-templates.ts')).getTemplate(deps, ...args),
    libraries: () => deps.records.list(libraryRecords.prefix()).map(({ value }) => presentLibrary(value)),
    libraryCommand: async (...args) => (await import('./fetch-library.ts')).fetchLibrary(deps, ...args),
  };
  return { api: { templates } };
}
