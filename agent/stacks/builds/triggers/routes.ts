import Type from 'typebox';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import {
  BuildDefinitionDetails,
  BuildWebhook,
  WebhookChange,
  WebhookReceipt,
} from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { run, sendItem } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { publicRoute } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { responses } from '../../../foundation/http/schemas.ts';
import type { Api } from '../../../foundation/http/typed.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { BuildsPlatform } from '../api.ts';
import { definitionNotFound } from '../core/queue.ts';
import type { BuildTriggersApi } from './api.ts';

/** Registers the routes that return a webhook. */
export const webhookRoutes = defineRoutes<BuildTriggersApi & BuildsPlatform>('builds', (api, { platform }) => {
  api.get('/v1/stacks/:stack/build-definitions/:definition', {
    id: 'getBuildDefinition',
    needs: ['read', 'stack'],
    summary: 'Get a build definition, with its webhook',
    params: Type.Object({ stack: Name, definition: Name }),
    returns: BuildDefinitionDetails,
    handle({ params: { stack, definition } }, reply) {
      const found = platform.builds.definitions(stack).find(({ item }) => item.name === definition);
      const shown = found && {
        ...found,
        item: { ...found.item, webhook: platform.webhooks.get({ stack, definition }) },
      };
      return sendItem(reply, shown, definitionNotFound({ stack, definition }));
    },
  });

  api.put('/v1/stacks/:stack/git/webhook', {
    id: 'setWebhook',
    needs: ['webhook.set', 'stack'],
    summary: 'Enable or disable the webhook of a git stack or a build definition',
    params: Type.Object({ stack: Name }),
    body: WebhookChange,
    example: { isEnabled: true },
    returns: BuildWebhook,
    async handle(request, reply) {
      const { isEnabled, ...named } = request.body;
      const id = { ...request.params, ...named };
      const { secret, command } = isEnabled ? platform.webhooks.generate(id) : {};
      await run(platform, request, reply, command ?? { kind: 'webhook.set', ...id });
      return reply.header('cache-control', 'no-store').send({ ...platform.webhooks.get(id), secret });
    },
  });
});

/** Registers the route that forges call. It has its own scope, in which bodies are not parsed. */
export const deliveryRoutes: Routes<BuildTriggersApi> = (app, { platform }) =>
  void app.register(async (scope: Api) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
    scope.post(
      '/v1/webhooks/:webhook',
      {
        config: { ...publicRoute, isNoCommand: true },
        schema: {
          operationId: 'deliverWebhook',
          tags: ['builds'],
          summary: 'Report a git push',
          description:
            "GitHub, GitLab, Gitea, Gitee and Bitbucket call this. The webhook's secret authenticates the request.",
          security: [],
          params: Type.Object({ webhook: Type.String({ pattern: '^[a-z0-9][a-z0-9._-]*$', maxLength: 132 }) }),
          response: responses({ 200: WebhookReceipt }),
        },
      },
      ({ params: { webhook }, headers, body }) =>
        platform.webhooks.receive(
          webhook,
          { headers, body: Buffer.isBuffer(body) ? body : Buffer.alloc(0) },
          deadlineAfter(limits.apiCommandMs),
        ),
    );
  });
