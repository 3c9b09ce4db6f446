import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { BuildWebhook } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { GitStack, PushIdSchema } from '../../../../protocol/schemas/stacks/git-stack.ts';
import {
  ConfirmPushRequest,
  GitStackPlan,
  GitStackRequest,
} from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import { addDeliveryRoute } from '../triggers/routes.ts';
import type { GitStacksApi } from './api.ts';

const tags = ['stacks'];
const path = '/v1/stacks/:stack/git';
const params = Type.Object({ stack: Name });
const pushParams = Type.Object({ stack: Name, push: PushIdSchema });
const withStack = responses({ 200: ref(GitStack) });
const withPlan = responses({ 200: ref(GitStackPlan) });
const withWebhook = responses({ 200: ref(BuildWebhook) });
const empty = responses({ 204: Type.Null() });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

export const gitStackRoutes: Routes<GitStacksApi & CatalogApi> = (app, { platform }) => {
  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'getGitStack',
        summary: "Get a stack's repository and its latest pushes",
        tags,
        params,
        response: withStack,
      },
    },
    (request) => platform.gitStacks.get(request.params.stack),
  );

  app.put(
    path,
    {
      config: requires('git-stack.put', 'stack'),
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'connectStack',
        summary: 'Deploy a stack from a git repository',
        description:
          'Saves the settings and queues a push of the latest commit, which is the first of `pushes`. Each later commit is deployed too. An empty body deploys the latest commit again.',
        tags,
        params,
        body: ref(GitStackRequest),
        response: withStack,
      },
    },
    async (request, reply) => {
      const { stack } = request.params;
      for (const command of await platform.gitStacks.connectCommands(stack, request.body, contextOf(request)))
        await run(platform, request, reply, command);
      return reply.removeHeader('etag').send(platform.gitStacks.get(stack));
    },
  );

  app.post(
    `${path}/plan`,
    {
      config: { ...requires('git-stack.put', 'stack'), isNoCommand: true },
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'planGitStack',
        description: 'A dry run of `connectStack`. It builds nothing.',
        tags,
        params,
        body: ref(GitStackRequest),
        response: withPlan,
      },
    },
    (request) => platform.gitStacks.plan(request.params.stack, request.body, contextOf(request)),
  );

  app.delete(
    path,
    {
      config: requires('git-stack.delete', 'stack'),
      schema: {
        operationId: 'disconnectStack',
        summary: 'Stop following a repository',
        description: 'The apps keep running.',
        tags,
        params,
        response: empty,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'git-stack.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    `${path}/pushes/:push/plan`,
    {
      config: requires('git-stack.confirm', 'stack'),
      schema: {
        operationId: 'getPushPlan',
        summary: 'Get the plan of a push',
        tags,
        params: pushParams,
        response: withPlan,
      },
    },
    (request) => platform.gitStacks.planPush(request.params.stack, request.params.push, contextOf(request)),
  );

  app.post(
    `${path}/pushes/:push/confirm`,
    {
      config: requires('git-stack.confirm', 'stack'),
      schema: {
        operationId: 'confirmPush',
        summary: 'Confirm the plan of a waiting push',
        description: 'If the plan has changed since, the push waits again.',
        tags,
        params: pushParams,
        body: ref(ConfirmPushRequest),
        response: withStack,
      },
    },
    async (request, reply) => {
      const { stack, push: id } = request.params;
      await run(platform, request, reply, { kind: 'git-stack.confirm', stack, id, ...request.body });
      return reply.removeHeader('etag').send(platform.gitStacks.get(stack));
    },
  );
};

export const stackWebhookRoutes: Routes<GitStacksApi & CatalogApi> = (app, { platform }) => {
  app.get(
    `${path}/webhook`,
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'getStackWebhook',
        summary: "Get a stack's webhook and its latest deliveries",
        tags,
        params,
        response: withWebhook,
      },
    },
    (request) => platform.stackWebhooks.get(request.params.stack),
  );

  app.put(
    `${path}/webhook`,
    {
      config: requires('git-stack.set-webhook', 'stack'),
      schema: {
        operationId: 'setStackWebhook',
        summary: "Enable a stack's webhook, or replace its secret",
        description: 'Generates a secret, which only this response contains. The previous secret stops working.',
        tags,
        params,
        response: withWebhook,
      },
    },
    async (request, reply) => {
      const { stack } = request.params;
      const { secret, encrypted } = platform.stackWebhooks.generate(stack);
      await run(platform, request, reply, { kind: 'git-stack.set-webhook', stack, encrypted });
      return reply.header('cache-control', 'no-store').send({ ...platform.stackWebhooks.get(stack), secret });
    },
  );

  app.delete(
    `${path}/webhook`,
    {
      config: requires('git-stack.set-webhook', 'stack'),
      schema: {
        operationId: 'deleteStackWebhook',
        summary: "Disable a stack's webhook",
        tags,
        params,
        response: empty,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'git-stack.set-webhook', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  addDeliveryRoute(app, { operationId: 'deliverStackWebhook', tags }, ['stack'], ({ stack }, request, signal) =>
    platform.stackWebhooks.receive(stack, request, signal),
  );
};
