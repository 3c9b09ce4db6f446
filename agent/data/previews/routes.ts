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
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import type { PreviewsApi } from './api.ts';

const tags = ['stacks'];
const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });

export const previewRoutes: Routes<PreviewsApi & CatalogApi> = (app, { platform }) => {
  app.get(
    `${path}/previews`,
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'getPreviews',
        summary: "Get a stack's preview settings and pull requests",
        tags,
        params,
        response: responses({ 200: ref(Previews) }),
      },
    },
    (request) => platform.previews.get(request.params.stack),
  );

  app.put(
    `${path}/previews`,
    {
      config: requires('previews.set', 'stack'),
      schema: {
        operationId: 'setPreviews',
        summary: 'Turn previews on or off, or change their settings',
        tags,
        params,
        body: ref(PreviewsChange),
        response: responses({ 200: ref(Previews) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, platform.previews.setCommand(request.params.stack, request.body));
      return platform.previews.get(request.params.stack);
    },
  );

  app.post(
    `${path}/previews/refresh`,
    {
      config: requires('previews.refresh', 'stack'),
      schema: {
        operationId: 'refreshPreviews',
        summary: 'Read the pull requests again',
        description: 'The response does not wait for the forge.',
        tags,
        params,
        body: ref(NoRequest),
        response: responses({ 200: ref(Previews) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'previews.refresh', ...request.params });
      return platform.previews.get(request.params.stack);
    },
  );

  app.post(
    `${path}/previews/:number/approve`,
    {
      config: requires('preview.approve', 'stack'),
      schema: {
        operationId: 'approvePreview',
        summary: 'Let one commit of a fork be built and deployed',
        description: 'Fails with 409 unless it is the latest commit of the pull request.',
        tags,
        params: Type.Object({ stack: Name, number: Type.String({ pattern: '^[1-9][0-9]{0,8}$' }) }),
        body: ref(PreviewApproval),
        response: responses({ 200: ref(Previews) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, {
        kind: 'preview.approve',
        stack: request.params.stack,
        number: Number(request.params.number),
        ...request.body,
      });
      return platform.previews.get(request.params.stack);
    },
  );
};

export const forgeRoutes: Routes<PreviewsApi & CatalogApi> = (app, { platform }) => {
  app.get(
    `${path}/forge`,
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'getStackForge',
        summary: 'Get how a stack calls the API of its forge',
        tags,
        params,
        response: responses({ 200: ref(StackForge) }),
      },
    },
    (request) => platform.previews.forge(request.params.stack),
  );

  app.put(
    `${path}/forge`,
    {
      config: requires('stack-forge.set', 'stack'),
      schema: {
        operationId: 'setStackForge',
        summary: 'Change how a stack calls the API of its forge',
        tags,
        params,
        body: ref(StackForgeChange),
        response: responses({ 200: ref(StackForge) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'stack-forge.set', ...request.params, ...request.body });
      return platform.previews.forge(request.params.stack);
    },
  );

  app.put(
    `${path}/forge/webhook`,
    {
      config: requires('git-stack.set-webhook', 'stack'),
      schema: {
        operationId: 'addForgeWebhook',
        summary: "Add a stack's webhook to its repository",
        description: 'It replaces a webhook with the same URL. The token must be allowed to manage webhooks.',
        tags,
        params,
        body: ref(ForgeWebhookRequest),
        response: responses({ 200: Type.Object({ url: Type.String() }) }),
      },
    },
    async (request) => {
      const context = { actor: actorOf(request), signal: request.signal };
      return { url: await platform.previews.addWebhook(request.params.stack, request.body.origin, context) };
    },
  );
};
