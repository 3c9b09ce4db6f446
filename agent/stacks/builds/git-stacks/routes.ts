import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { GitStack, PushIdSchema } from '../../../../protocol/schemas/stacks/git-stack.ts';
import {
  ConfirmPushRequest,
  GitStackPlan,
  GitStackRequest,
} from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { CatalogApi } from '../../../foundation/catalog/api.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { GitStacksApi } from './api.ts';

const path = '/v1/stacks/:stack/git';
const params = Type.Object({ stack: Name });
const pushParams = Type.Object({ stack: Name, push: PushIdSchema });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

export const gitStackRoutes = defineRoutes<GitStacksApi & CatalogApi>('stacks', (api, { platform }) => {
  api.get(path, {
    id: 'getGitStack',
    needs: ['read', 'stack'],
    summary: "Get a stack's repository, its webhook and its latest push",
    params,
    returns: GitStack,
    handle: (request) => platform.gitStacks.get(request.params.stack),
  });

  api.put(path, {
    id: 'connectStack',
    needs: ['git-stack.put', 'stack'],
    bodyLimit: limits.apiSpecBodyBytes,
    summary: 'Deploy a stack from a git repository',
    description:
      'Saves the settings and queues a deploy, which is returned as `push`. It keeps the commit that the stack runs, unless `head` is set or the URL or the branch changes. Each later commit is deployed too.',
    params,
    body: GitStackRequest,
    example: { url: 'https://git.example.com/acme/shop.git', routes: ['web=shop.example.com:8000'] },
    returns: GitStack,
    async handle(request, reply) {
      const { stack } = request.params;
      for (const command of await platform.gitStacks.connectCommands(stack, request.body, contextOf(request)))
        await run(platform, request, reply, command);
      return reply.removeHeader('etag').send(platform.gitStacks.get(stack));
    },
  });

  api.post(`${path}/plan`, {
    id: 'planGitStack',
    needs: ['git-stack.put', 'stack'],
    config: { isNoCommand: true },
    bodyLimit: limits.apiSpecBodyBytes,
    description: 'A dry run of `connectStack`. It builds nothing.',
    params,
    body: GitStackRequest,
    example: { url: 'https://git.example.com/acme/shop.git', branch: 'main' },
    returns: GitStackPlan,
    handle: (request) => platform.gitStacks.plan(request.params.stack, request.body, contextOf(request)),
  });

  api.get(`${path}/pushes/:push/plan`, {
    id: 'getPushPlan',
    needs: ['git-stack.confirm', 'stack'],
    summary: 'Get the plan of a push',
    params: pushParams,
    returns: GitStackPlan,
    handle: (request) => platform.gitStacks.planPush(request.params.stack, request.params.push, contextOf(request)),
  });

  api.post(`${path}/pushes/:push/confirm`, {
    id: 'confirmPush',
    needs: ['git-stack.confirm', 'stack'],
    summary: 'Confirm the plan of a waiting push',
    description: 'If the plan has changed since, the push waits again.',
    params: pushParams,
    body: ConfirmPushRequest,
    example: { planDigest: 'DIGEST' },
    returns: GitStack,
    async handle(request, reply) {
      const { stack, push: id } = request.params;
      await run(platform, request, reply, { kind: 'git-stack.confirm', stack, id, ...request.body });
      return reply.removeHeader('etag').send(platform.gitStacks.get(stack));
    },
  });
});
