import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { Git } from '../builds/source/git.ts';
import type { TemplatesApi } from './api.ts';
import { chunkRecords } from './records.ts';
import { libraryResource } from './resources.ts';
import { templateRoutes } from './routes.ts';

export const templatesModule = {
  records: [chunkRecords],
  resources: [libraryResource],
  routes: [templateRoutes],
};

/** Creates the API of the built-in templates and the mesh's libraries. Its code is loaded on first use. */
export function createTemplatesModule({ catalog, git }: Pick<CatalogServices, 'catalog'> & { readonly git: Git }) {
  const deps = { records: catalogViewOf(catalog) };
  const templates: TemplatesApi['templates'] = {
    list: async () => (await import('./find-templates.ts')).listTemplates(deps),
    get: async (...args) => (await import('./find-templates.ts')).getTemplate(deps, ...args),
    fetchLibrary: async (...args) => (await import('./fetch-library.ts')).fetchLibrary(git, ...args),
  };
  return { api: { templates } };
}
