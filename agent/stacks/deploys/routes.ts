import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { Stack, StackPlan, StackRequest, StackRollbackRequest } from '../../../protocol/schemas/stacks/stack.ts';
import { PowerRequest, PowerVerb } from '../../../protocol/schemas/stacks/stack-power.ts';
import { StackDiff } from '../../../protocol/schemas/stacks/stack-review.ts';
import { StackChange } from '../../../protocol/schemas/workloads/stack.ts';
import { actorOf, run, sendItem } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { flag } from '../../foundation/http/schemas.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { StacksPlatform } from './api.ts';

const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });
const notFound = (stack: string) => msg('stacks.not-found', { stack });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

/** A promotion copies the files and directories of another stack, so it needs the right to read them. */
function deployContextOf(request: FastifyRequest, { promote }: StackRequest) {
  if (promote) request.authorize('config.read', { type: 'stack', stack: promote.from });
  return contextOf(request);
}

export const stackRoutes = defineRoutes<StacksPlatform>('stacks', (api, { platform }) => {
  api.list('/v1/stacks', {
    id: 'listStacks',
    needs: ['read', 'stack'],
    query: { bin: flag('List the stacks that are in the bin, instead of the others.') },
    item: Stack,
    handle: (request) =>
      platform.stacks
        .list(request.query.bin === 'true')
        .filter(({ name }) => request.may('read', { type: 'stack', stack: name })),
    keyOf: ({ name }) => name,
  });

  api.get(path, {
    id: 'getStack',
    needs: ['read', 'stack'],
    params,
    returns: Stack,
    handle(request, reply) {
      const { stack } = request.params;
      const found = platform.stacks.get(stack);
      const overrides = platform.stacks.overrides(stack);
      return sendItem(reply, found && { ...found, item: { ...found.item, overrides } }, notFound(stack));
    },
  });

  api.patch(path, {
    id: 'setStack',
    needs: ['stack.put', 'stack'],
    description:
      'Changes the description and the defaults of a stack. If it does not exist, this creates it without a source.',
    params,
    body: StackChange,
    example: { description: 'The online shop' },
    returns: { 200: Stack, 201: Stack },
    async handle(request, reply) {
      const { stack } = request.params;
      const { isNew } = await run(platform, request, reply, { kind: 'stack.put', stack, ...request.body });
      return sendItem(reply.code(isNew ? 201 : 200), platform.stacks.get(stack), notFound(stack));
    },
  });

  api.get(`${path}/diff`, {
    id: 'diffStacks',
    needs: ['config.read', 'stack'],
    summary: 'Compare two stacks, or a deploy with the one before it',
    description: 'Give either `to` or `deploy`. Secrets are masked.',
    params,
    query: {
      to: Type.Optional(
        Type.String({
          ...Name,
          description: 'Compares what both run, including overrides. It needs `config.read` on both.',
        }),
      ),
      deploy: Type.Optional(
        Type.String({
          pattern: '^[1-9]\\d{0,9}$',
          description: 'Compares the sources, without overrides and without the values of variables.',
        }),
      ),
    },
    returns: StackDiff,
    handle(request) {
      const { stack } = request.params;
      const { to, deploy } = request.query;
      if ((to === undefined) === (deploy === undefined))
        throw new ShoalError('invalid-request', msg('stacks.diff-needs-one'));
      if (to === undefined) return platform.stacks.diffDeploy(stack, Number(deploy));
      request.authorize('config.read', { type: 'stack', stack: to });
      return { changes: platform.stacks.compare(stack, to), files: [] };
    },
  });

  // A PUT, because the catalog stores a hash of every POST that has an idempotency key, and this body can contain secrets.
  api.put(path, {
    id: 'deployStack',
    needs: ['stack.deploy', 'stack'],
    bodyLimit: limits.apiSpecBodyBytes,
    description:
      'Deploys the apps of a stack in dependency order. While it runs, the same request joins it and any other fails with 409.',
    params,
    body: StackRequest,
    example: { compose: { files: { 'compose.yaml': 'services: {web: {image: nginx}}' } } },
    returns: { 202: Operation },
    handle: async (request, reply) =>
      runOperation(
        platform,
        request,
        reply,
        await platform.stacks.deployCommand(request.params.stack, request.body, deployContextOf(request, request.body)),
      ),
  });

  api.post(`${path}/plan`, {
    id: 'planStack',
    needs: ['stack.deploy', 'stack'],
    config: { isNoCommand: true },
    bodyLimit: limits.apiSpecBodyBytes,
    description:
      'A dry run of `deployStack`. What would make the deploy fail is returned as notices with the level `error`.',
    params,
    body: StackRequest,
    example: { compose: { files: { 'compose.yaml': 'services: {web: {image: nginx}}' } } },
    returns: StackPlan,
    handle: (request) =>
      platform.stacks.plan(request.params.stack, request.body, deployContextOf(request, request.body)),
  });

  api.post(`${path}/rollback`, {
    id: 'rollbackStack',
    needs: ['stack.deploy', 'stack'],
    summary: 'Roll back a stack',
    description:
      'Repeats an earlier deploy with its images, and removes the apps that were added since. Data, passwords and secrets stay as they are.',
    params,
    body: StackRollbackRequest,
    example: { to: 2 },
    returns: { 202: Operation },
    handle: async (request, reply) =>
      runOperation(
        platform,
        request,
        reply,
        await platform.stacks.rollbackCommand(request.params.stack, request.body.to, contextOf(request), request.body),
      ),
  });

  api.post(`${path}/rollback/plan`, {
    id: 'planStackRollback',
    needs: ['stack.deploy', 'stack'],
    config: { isNoCommand: true },
    summary: 'Plan the rollback of a stack',
    description: 'A dry run of `rollbackStack`.',
    params,
    body: StackRollbackRequest,
    example: { to: 2 },
    returns: StackPlan,
    handle: (request) => platform.stacks.planRollback(request.params.stack, request.body.to, contextOf(request)),
  });

  api.post(`${path}/power/:verb`, {
    id: 'actOnStack',
    needs: ['container.power', 'stack'],
    summary: 'Start, stop or restart the apps of a stack',
    description:
      'A start follows the dependencies of the apps, and a stop reverses them. A stopped container stays stopped until it is started or replaced. ' +
      'A restart replaces the containers of one app after another, and ends at the first failure.',
    params: Type.Object({ ...params.properties, verb: PowerVerb }),
    body: PowerRequest,
    example: {},
    returns: { 202: Operation },
    handle(request, reply) {
      const { stack, verb } = request.params;
      return runOperation(platform, request, reply, platform.stacks.powerCommand(stack, verb, request.body));
    },
  });

  api.delete(path, {
    id: 'deleteStack',
    needs: ['stack.delete', 'stack'],
    description:
      'Stops a stack and moves it to the bin for 7 days. Previews, forks and empty stacks are deleted at once. A deleted stack stays listed while anything is left in it, such as volumes.',
    params,
    query: {
      volumes: flag('Also delete its volumes when the stack is deleted.'),
      purge: flag('Delete it at once, whether it is in the bin or not.'),
      sourceOnly: flag('Delete at once what its source has deployed, and keep the rest.'),
    },
    returns: { 202: Operation },
    handle(request, reply) {
      const { volumes, purge, sourceOnly } = request.query;
      return runOperation(platform, request, reply, {
        kind: 'stack.delete',
        ...request.params,
        volumes: volumes === 'true',
        others: sourceOnly === 'true' ? 'keep' : 'remove',
        ...(purge !== 'true' && sourceOnly !== 'true' && { toBin: true }),
      });
    },
  });
});
