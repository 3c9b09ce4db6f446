import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ForkRequest } from '../../../protocol/schemas/data/fork.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { actorOf } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { ForksApi } from './api.ts';

const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

export const forkRoutes = defineRoutes<ForksApi & OperationsPlatform>('stacks', (api, { platform }) => {
  api.post(`${path}/forks`, {
    id: 'forkStack',
    needs: ['stack.fork', 'stack'],
    summary: 'Copy a stack with its data and its linked databases',
    description: "The fork belongs to the stack's team. If the operation fails, it removes the fork.",
    params,
    body: ForkRequest,
    example: { name: 'shop-test', secrets: ['APP_KEY'], ttlMs: 86_400_000 },
    returns: { 202: Operation },
    handle: async (request, reply) =>
      runOperation(
        platform,
        request,
        reply,
        await platform.forks.command(request.params.stack, request.body, contextOf(request)),
      ),
  });

  api.post(`${path}/forks/plan`, {
    id: 'planStackFork',
    needs: ['stack.fork', 'stack'],
    config: { isNoCommand: true },
    summary: 'Plan the fork of a stack',
    description: 'A dry run of `forkStack`. Its notices say what the fork does not get.',
    params,
    body: ForkRequest,
    example: { name: 'shop-test' },
    returns: StackPlan,
    handle: (request) => platform.forks.plan(request.params.stack, request.body, contextOf(request)),
  });
});
