import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ForkLimitsChange, ForkRequest } from '../../../protocol/schemas/data/fork.ts';
import { ForkOrigin } from '../../../protocol/schemas/data/fork-origin.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { StackPlan } from '../../../protocol/schemas/stacks/stack.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { ForksApi } from './api.ts';

const tags = ['stacks'];
const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

export const forkRoutes: Routes<ForksApi & OperationsPlatform> = (app, { platform }) => {
  app.post(
    `${path}/forks`,
    {
      config: requires('stack.fork', 'stack'),
      schema: {
        operationId: 'forkStack',
        summary: 'Copy a stack with its data and its linked databases',
        description: "The fork belongs to the stack's team. If the operation fails, it removes the fork.",
        tags,
        params,
        body: ref(ForkRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) =>
      runOperation(
        platform,
        request,
        reply,
        await platform.forks.command(request.params.stack, request.body, contextOf(request)),
      ),
  );

  app.post(
    `${path}/forks/plan`,
    {
      config: { ...requires('stack.fork', 'stack'), isNoCommand: true },
      schema: {
        operationId: 'planStackFork',
        summary: 'Plan the fork of a stack',
        description: 'A dry run of `forkStack`. Its notices say what the fork does not get.',
        tags,
        params,
        body: ref(ForkRequest),
        response: responses({ 200: ref(StackPlan) }),
      },
    },
    (request) => platform.forks.plan(request.params.stack, request.body, contextOf(request)),
  );

  app.post(
    `${path}/limits`,
    {
      config: requires('fork.set-limits', 'stack'),
      schema: {
        operationId: 'setForkLimits',
        summary: 'Lift the limits of a fork, or apply them again',
        description: 'The change needs no deploy, and restarts no container.',
        tags,
        params,
        body: ref(ForkLimitsChange),
        response: responses({ 200: ForkOrigin }),
      },
    },
    async (request, reply) =>
      reply.send(
        (await run(platform, request, reply, { kind: 'fork.set-limits', ...request.params, ...request.body }))
          .body as ForkOrigin,
      ),
  );
};
