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
import type { WebhookRequest } from './webhook-request.ts';

const tags = ['builds'];
const path = '/v1/stacks/:stack/build-definitions/:definition';
const params = Type.Object({ stack: Name, definition: Name });

/** Registers the routes that return a definition's webhook. */
export const webhookRoutes = defineRoutes<BuildTriggersApi & BuildsPlatform>('builds', (api, { platform }) => {
  api.get(path, {
    id: 'getBuildDefinition',
    needs: ['read', 'stack'],
    summary: 'Get a build definition, with its webhook',
    params,
    returns: BuildDefinitionDetails,
    handle({ params: { stack, definition } }, reply) {
      const found = platform.builds.definitions(stack).find(({ item }) => item.name === definition);
      const shown = found && { ...found, item: { ...found.item, webhook: platform.webhooks.get(stack, definition) } };
      return sendItem(reply, shown, definitionNotFound({ stack, definition }));
    },
  });

  api.put(`${path}/webhook`, {
    id: 'setBuildWebhook',
    needs: ['build-webhook.set', 'stack'],
    summary: "Enable or disable a build definition's webhook",
    params,
    body: WebhookChange,
    example: { isEnabled: true },
    returns: BuildWebhook,
    async handle(request, reply) {
      const { stack, definition: name } = request.params;
      const { secret, command } = request.body.isEnabled ? platform.webhooks.generate(stack, name) : {};
      await run(platform, request, reply, command ?? { kind: 'build-webhook.set', stack, name });
      return reply.header('cache-control', 'no-store').send({ ...platform.webhooks.get(stack, name), secret });
    },
  });
});

export const deliveryRoutes: Routes<BuildTriggersApi> = (app, { platform }) =>
  addDeliveryRoute(app, { operationId: 'deliverBuildWebhook', tags }, ['stack', 'definition'], (names, ...delivery) =>
    platform.webhooks.receive(names.stack, names.definition, ...delivery),
  );

/** Registers a route that forges call. It has its own scope, in which bodies are not parsed. */
export function addDeliveryRoute<Param extends string>(
  app: Api,
  schema: { readonly operationId: string; readonly tags: string[] },
  names: readonly Param[],
  receive: (names: Record<Param, string>, request: WebhookRequest, signal: AbortSignal) => Promise<WebhookReceipt>,
): void {
  app.register(async (scope: Api) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
    scope.post(
      `/v1/webhooks/:${names.join('/:')}`,
      {
        config: { ...publicRoute, isNoCommand: true },
        schema: {
          ...schema,
          summary: 'Report a git push',
          description:
            "GitHub, GitLab, Gitea, Gitee and Bitbucket call this. The webhook's secret authenticates the request.",
          security: [],
          params: Type.Object(Object.fromEntries(names.map((name) => [name, Name]))),
          response: responses({ 200: WebhookReceipt }),
        },
      },
      ({ params: given, headers, body }) =>
        receive(
          given as Record<Param, string>,
          { headers, body: Buffer.isBuffer(body) ? body : Buffer.alloc(0) },
          deadlineAfter(limits.apiCommandMs),
        ),
    );
  });
}
