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
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { TemplatesApi } from './api.ts';

const tags = ['stacks'];
const params = Type.Object({ library: Name });

export const templateRoutes: Routes<TemplatesApi & Pick<CatalogApi, 'run'>> = (app, { platform }) => {
  app.get(
    '/v1/templates',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'listTemplates',
        tags,
        querystring: query({
          ...pageQuery,
          search: Type.Optional(
            Type.String({ maxLength: 256, description: 'Words of the name, description, category or tags.' }),
          ),
        }),
        response: responses({ 200: pageOf(TemplateSummary) }),
      },
    },
    async (request) =>
      pageOfItems(
        (await platform.templates.list()).filter((template) => matchesSearch(template, request.query.search ?? '')),
        ({ name, library }) => `${name} ${library}`,
        request.query,
      ),
  );

  app.get(
    '/v1/templates/:library/:template',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'getTemplate',
        description: 'To install it, send its `id` and `text` as `template` to `deployStack`.',
        tags,
        params: Type.Object({ library: Name, template: TemplateName }),
        response: responses({ 200: ref(Template) }),
      },
    },
    (request) => platform.templates.get(request.params.library, request.params.template),
  );

  app.get(
    '/v1/template-libraries',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listTemplateLibraries',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(TemplateLibrary) }),
      },
    },
    async (request) => pageOfItems(platform.templates.libraries(), ({ name }) => name, request.query),
  );

  app.put(
    '/v1/template-libraries/:library',
    {
      config: requires('template-library.put', 'mesh'),
      schema: {
        operationId: 'putTemplateLibrary',
        summary: 'Add or update a template library',
        description: "Stores the templates of the branch's latest commit. Installed stacks do not change.",
        tags,
        params,
        body: ref(TemplateLibraryChange),
        response: responses({ 200: ref(TemplateLibrary), 201: ref(TemplateLibrary) }),
      },
    },
    async (request, reply) => {
      const command = await platform.templates.libraryCommand(request.params.library, request.body, request.signal);
      const { body, isNew } = await run(platform, request, reply, command);
      return reply.code(isNew ? 201 : 200).send(body);
    },
  );

  app.delete(
    '/v1/template-libraries/:library',
    {
      config: requires('template-library.delete', 'mesh'),
      schema: {
        operationId: 'deleteTemplateLibrary',
        description: 'Stacks that were installed from it keep running.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'template-library.delete', library: request.params.library });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
