import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import {
  OthersChoice,
  Stack,
  StackPlan,
  StackRequest,
  StackRollbackRequest,
} from '../../../protocol/schemas/stacks/stack.ts';
import { RevisionDiff, StackDiff } from '../../../protocol/schemas/stacks/stack-review.ts';
import { StackChange } from '../../../protocol/schemas/workloads/stack.ts';
import { actorOf, run, sendItem } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { flag, pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { StacksPlatform } from './api.ts';

const tags = ['stacks'];
const path = '/v1/stacks/:stack';
const params = Type.Object({ stack: Name });
const accepted = responses({ 202: ref(Operation) });
const notFound = (stack: string) => msg('stacks.not-found', { stack });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

/** A promotion copies the files and directories of another stack, so it needs the right to read them. */
function deployContextOf(request: FastifyRequest, { promote }: StackRequest) {
  if (promote) request.authorize('config.read', { type: 'stack', stack: promote.from });
  return contextOf(request);
}

export const stackRoutes: Routes<StacksPlatform> = (app, { platform }) => {
  app.get(
    '/v1/stacks',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listStacks',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Stack) }),
      },
    },
    (request) =>
      pageOfItems(
        platform.stacks.list().filter(({ name }) => request.may('read', { type: 'stack', stack: name })),
        ({ name }) => name,
        request.query,
      ),
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getStack', tags, params, response: responses({ 200: ref(Stack) }) },
    },
    (request, reply) => {
      const { stack } = request.params;
      const found = platform.stacks.get(stack);
      const overrides = platform.stacks.overrides(stack);
      return sendItem(reply, found && { ...found, item: { ...found.item, overrides } }, notFound(stack));
    },
  );

  app.patch(
    path,
    {
      config: requires('stack.put', 'stack'),
      schema: {
        operationId: 'setStack',
        description:
          'Changes the description and the defaults of a stack. If it does not exist, this creates it without a source.',
        tags,
        params,
        body: ref(StackChange),
        response: responses({ 200: ref(Stack), 201: ref(Stack) }),
      },
    },
    async (request, reply) => {
      const { stack } = request.params;
      const { isNew } = await run(platform, request, reply, { kind: 'stack.put', stack, ...request.body });
      return sendItem(reply.code(isNew ? 201 : 200), platform.stacks.get(stack), notFound(stack));
    },
  );

  app.get(
    `${path}/diff`,
    {
      config: requires('config.read', 'stack'),
      schema: {
        operationId: 'diffStacks',
        summary: 'Compare two stacks',
        description: 'Compares what they run, including overrides. Secrets are masked. It needs `config.read` on both.',
        tags,
        params,
        querystring: query({ to: Name }),
        response: responses({ 200: ref(StackDiff) }),
      },
    },
    (request) => {
      const [{ stack: from }, { to }] = [request.params, request.query];
      request.authorize('config.read', { type: 'stack', stack: to });
      return { from, to, changes: platform.stacks.compare(from, to) };
    },
  );

  app.get(
    `${path}/diff/:revision`,
    {
      config: requires('config.read', 'stack'),
      schema: {
        operationId: 'diffRevision',
        summary: 'Compare a revision with the previous one',
        description: 'Compares their sources, without overrides. Secrets and the values of variables are masked.',
        tags,
        params: Type.Object({ ...params.properties, revision: Type.String({ pattern: '^[1-9]\\d{0,9}$' }) }),
        response: responses({ 200: ref(RevisionDiff) }),
      },
    },
    ({ params: { stack, revision } }) => platform.stacks.diffRevision(stack, Number(revision)),
  );

  // A PUT, because the catalog stores a hash of every POST that has an idempotency key, and this body can contain secrets.
  app.put(
    path,
    {
      config: requires('stack.deploy', 'stack'),
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'deployStack',
        description:
          'Deploys the apps of a stack in dependency order. While it runs, the same request joins it and any other fails with 409.',
        tags,
        params,
        body: ref(StackRequest),
        response: accepted,
      },
    },
    async (request, reply) =>
      runOperation(
        platform,
        request,
        reply,
        await platform.stacks.deployCommand(request.params.stack, request.body, deployContextOf(request, request.body)),
      ),
  );

  app.post(
    `${path}/plan`,
    {
      config: { ...requires('stack.deploy', 'stack'), isNoCommand: true },
      bodyLimit: limits.apiSpecBodyBytes,
      schema: {
        operationId: 'planStack',
        description:
          'A dry run of `deployStack`. What would make the deploy fail is returned as notices with the level `error`.',
        tags,
        params,
        body: ref(StackRequest),
        response: responses({ 200: ref(StackPlan) }),
      },
    },
    (request) => platform.stacks.plan(request.params.stack, request.body, deployContextOf(request, request.body)),
  );

  app.post(
    `${path}/rollback`,
    {
      config: requires('stack.deploy', 'stack'),
      schema: {
        operationId: 'rollbackStack',
        summary: 'Roll back a stack',
        description:
          'Deploys an earlier revision again, with its images and secrets, and removes the apps that were added since.',
        tags,
        params,
        body: ref(StackRollbackRequest),
        response: accepted,
      },
    },
    async (request, reply) =>
      runOperation(
        platform,
        request,
        reply,
        await platform.stacks.rollbackCommand(request.params.stack, request.body.to, contextOf(request), request.body),
      ),
  );

  app.post(
    `${path}/rollback/plan`,
    {
      config: { ...requires('stack.deploy', 'stack'), isNoCommand: true },
      schema: {
        operationId: 'planStackRollback',
        summary: 'Plan the rollback of a stack',
        description: 'A dry run of `rollbackStack`.',
        tags,
        params,
        body: ref(StackRollbackRequest),
        response: responses({ 200: ref(StackPlan) }),
      },
    },
    (request) => platform.stacks.planRollback(request.params.stack, request.body.to, contextOf(request)),
  );

  app.delete(
    path,
    {
      config: requires('stack.delete', 'stack'),
      schema: {
        operationId: 'deleteStack',
        description:
          "Removes a stack's apps, networks and secrets. The stack itself stays while anything is left in it, such as volumes.",
        tags,
        params,
        querystring: query({ volumes: flag('Also delete its volumes.'), others: Type.Optional(OthersChoice) }),
        response: accepted,
      },
    },
    (request, reply) =>
      runOperation(platform, request, reply, {
        kind: 'stack.delete',
        ...request.params,
        volumes: request.query.volumes === 'true',
        ...(request.query.others && { others: request.query.others }),
      }),
  );
};
