import Type from 'typebox';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import {
  Template,
  TemplateLibrary,
  TemplateLibraryChange,
  TemplateName,
  TemplateSummary,
} from '../../../protocol/schemas/stacks/template.ts';
import { matchesSearch } from '../../../protocol/templates/matches-search.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { TemplatesApi } from './api.ts';

const params = Type.Object({ library: Name });

export const templateRoutes = defineRoutes<TemplatesApi & Pick<CatalogApi, 'run'>>('stacks', (api, { platform }) => {
  api.list('/v1/templates', {
    id: 'listTemplates',
    needs: ['read', 'self'],
    query: {
      search: Type.Optional(
        Type.String({ maxLength: 256, description: 'Words of the name, description, category or tags.' }),
      ),
    },
    item: TemplateSummary,
    handle: async (request) =>
      (await platform.templates.list()).filter((template) => matchesSearch(template, request.query.search ?? '')),
    keyOf: ({ name, library }) => `${name} ${library}`,
  });

  api.get('/v1/templates/:library/:template', {
    id: 'getTemplate',
    needs: ['read', 'self'],
    description: 'To install it, send its `id` and `text` as `template` to `deployStack`.',
    params: Type.Object({ library: Name, template: TemplateName }),
    returns: Template,
    handle: (request) => platform.templates.get(request.params.library, request.params.template),
  });

  api.list('/v1/template-libraries', {
    id: 'listTemplateLibraries',
    needs: ['read', 'mesh'],
    item: TemplateLibrary,
    handle: async () => platform.templates.libraries(),
    keyOf: ({ name }) => name,
  });

  api.put('/v1/template-libraries/:library', {
    id: 'putTemplateLibrary',
    needs: ['template-library.put', 'mesh'],
    summary: 'Add or update a template library',
    description: "Stores the templates of the branch's latest commit. Installed stacks do not change.",
    params,
    body: TemplateLibraryChange,
    example: { url: 'https://git.example.com/platform/templates.git' },
    returns: { 200: TemplateLibrary, 201: TemplateLibrary },
    async handle(request, reply) {
      const command = await platform.templates.libraryCommand(request.params.library, request.body, request.signal);
      const { body, isNew } = await run(platform, request, reply, command);
      return reply.code(isNew ? 201 : 200).send(body);
    },
  });

  api.delete('/v1/template-libraries/:library', {
    id: 'deleteTemplateLibrary',
    needs: ['template-library.delete', 'mesh'],
    description: 'Stacks that were installed from it keep running.',
    params,
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'template-library.delete', library: request.params.library }),
  });
});
