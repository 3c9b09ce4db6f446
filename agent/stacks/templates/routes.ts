import Type from 'typebox';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Template, TemplateName, TemplateSummary } from '../../../protocol/schemas/stacks/template.ts';
import { matchesSearch } from '../../../protocol/templates/matches-search.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { TemplatesApi } from './api.ts';

export const templateRoutes = defineRoutes<TemplatesApi>('stacks', (api, { platform }) => {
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
});
