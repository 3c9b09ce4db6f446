import Type from 'typebox';
import {
  ForgeWebhookRequest,
  PreviewApproval,
  Previews,
  PreviewsChange,
  StackForge,
  StackForgeChange,
} from '../../../protocol/schemas/data/preview.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { PreviewsApi } from './api.ts';

const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });

export const previewRoutes = defineRoutes<PreviewsApi & CatalogApi>('stacks', (api, { platform }) => {
  api.get(`${path}/previews`, {
    id: 'getPreviews',
    needs: ['read', 'stack'],
    summary: "Get a stack's preview settings, pull requests and forge",
    params,
    returns: Previews,
    handle: (request) => platform.previews.get(request.params.stack),
  });

  api.put(`${path}/previews`, {
    id: 'setPreviews',
    needs: ['previews.set', 'stack'],
    summary: 'Turn previews on or off, or change their settings',
    description: 'An empty body only reads the pull requests again. The response does not wait for the forge.',
    params,
    body: PreviewsChange,
    example: { isEnabled: true, variables: { STRIPE_MODE: 'test' } },
    returns: Previews,
    async handle(request, reply) {
      const { stack } = request.params;
      const isChange = Object.keys(request.body).length > 0;
      const command = isChange ? platform.previews.setCommand(stack, request.body) : undefined;
      await run(platform, request, reply, command ?? { kind: 'previews.refresh', stack });
      return platform.previews.get(stack);
    },
  });

  api.post(`${path}/previews/:number/approve`, {
    id: 'approvePreview',
    needs: ['preview.approve', 'stack'],
    summary: 'Let one commit of a fork be built and deployed',
    description: 'Fails with 409 unless it is the latest commit of the pull request.',
    params: Type.Object({ stack: Name, number: Type.String({ pattern: '^[1-9][0-9]{0,8}$' }) }),
    body: PreviewApproval,
    example: { commit: '3f786850e387550fdab836ed7e6dc881de23001b' },
    returns: Previews,
    async handle(request, reply) {
      await run(platform, request, reply, {
        kind: 'preview.approve',
        stack: request.params.stack,
        number: Number(request.params.number),
        ...request.body,
      });
      return platform.previews.get(request.params.stack);
    },
  });
});

export const forgeRoutes = defineRoutes<PreviewsApi & CatalogApi>('stacks', (api, { platform }) => {
  api.put(`${path}/forge`, {
    id: 'setStackForge',
    needs: ['stack-forge.set', 'stack'],
    summary: 'Change how a stack calls the API of its forge',
    params,
    body: StackForgeChange,
    example: { type: 'gitea' },
    returns: StackForge,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'stack-forge.set', ...request.params, ...request.body });
      return platform.previews.get(request.params.stack).forge;
    },
  });

  api.put(`${path}/forge/webhook`, {
    id: 'addForgeWebhook',
    needs: ['webhook.set', 'stack'],
    summary: "Add a stack's webhook to its repository",
    description: 'It replaces a webhook with the same URL. The token must be allowed to manage webhooks.',
    params,
    body: ForgeWebhookRequest,
    example: { origin: 'https://shoal.example.com' },
    returns: Type.Object({ url: Type.String() }),
    async handle(request) {
      const context = { actor: actorOf(request), signal: request.signal };
      return { url: await platform.previews.addWebhook(request.params.stack, request.body.origin, context) };
    },
  });
});
