import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name, OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import {
  Operation,
  OperationDecision,
  OperationKindName,
  OperationState,
} from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { actorOf } from '../http/command.ts';
import { defineRoutes } from '../http/define-routes.ts';
import type { EventStream } from '../http/event-stream.ts';
import { pageOfItems, positionKey } from '../http/pages.ts';
import type { RouteContext } from '../http/route-context.ts';
import { eventStream, pageOf, pageQuery, ref } from '../http/schemas.ts';
import type { OperationsPlatform } from './api.ts';
import type { ReadChild } from './core/children.ts';
import { decisionsUnder, runningChildrenOf } from './core/children.ts';
import { resourceOfOperation } from './resource-of-operation.ts';
import { runOperation } from './run-operation.ts';

type Context = RouteContext<OperationsPlatform>;

const params = Type.Object({ operation: OperationIdSchema });
const PROGRESS_TOPICS = ['operations', 'apps', 'containers', 'hosts'] as const;

export const operationRoutes = defineRoutes<OperationsPlatform>('operations', (api, context) => {
  const { platform, streams } = context;

  api.get('/v1/operations', {
    id: 'listOperations',
    needs: ['read', 'app'],
    description: 'Lists operations, newest first. Filtering by stack or app excludes image operations.',
    query: {
      ...pageQuery,
      stack: Type.Optional(Name),
      app: Type.Optional(AppName),
      state: Type.Optional(OperationState),
      kind: Type.Optional(OperationKindName),
    },
    returns: pageOf(Operation),
    handle(request) {
      const { limit: _limit, cursor: _cursor, state, kind, ...filter } = request.query;
      const found = platform
        .operations(filter)
        .filter((operation) => request.may('read', resourceOfOperation(operation)))
        .filter((operation) => state === undefined || operation.state === state)
        .filter((operation) => kind === undefined || operation.kind === kind);
      return pageOfItems(request.listed(found), ({ id }) => id, request.query, 'descending');
    },
  });

  api.get('/v1/operations/:operation', {
    id: 'getOperation',
    needs: ['read', 'operation'],
    params,
    returns: Operation,
    handle: (request) => withChildren(context, request, find(context, request.params.operation)),
  });

  api.list('/v1/operations/:operation/decisions', {
    id: 'listDecisions',
    needs: ['read', 'operation'],
    summary: "List an operation's placement decisions",
    description:
      'Explains placement: returns the offers, refusals and awards of each auction, also of child operations.',
    params,
    item: OperationDecision,
    handle(request) {
      const operation = find(context, request.params.operation);
      return decisionsUnder(operation, childReader(context, request, operation));
    },
    keyOf: ({ operationId }, index) => `${operationId} ${positionKey(index)}`,
  });

  api.get('/v1/operations/:operation/events', {
    id: 'watchOperation',
    needs: ['read', 'operation'],
    description:
      'Streams server-sent events: `operation` with the full operation and its running children, immediately and on every change, and `end` when it finishes.',
    params,
    returns: eventStream({ operation: ref(Operation), end: Type.Object({}) }),
    handle(request, reply) {
      const { id } = find(context, request.params.operation);
      return streams.sendEvents(reply, (stream) => follow(context, request, id, stream));
    },
  });

  api.post('/v1/operations/:operation/cancel', {
    id: 'cancelOperation',
    needs: ['operation.cancel', 'operation'],
    description:
      'Cancels an operation, which undoes its changes where it can. Containers that have already moved stay on their new hosts.',
    params,
    body: NoRequest,
    returns: { 202: Operation },
    handle: (request, reply) =>
      runOperation(platform, request, reply, platform.cancellationOf(request.params.operation)),
  });

  api.post('/v1/operations/:operation/retry', {
    id: 'retryOperation',
    needs: ['operation.retry', 'operation'],
    description:
      'Tries a failed or cancelled operation again, and returns the new operation. It needs the same permission as the original request.',
    params,
    body: NoRequest,
    returns: { 202: Operation },
    async handle(request, reply) {
      const sender = { actor: actorOf(request), signal: request.signal };
      return runOperation(platform, request, reply, await platform.retryOf(request.params.operation, sender));
    },
  });
});

function find({ platform }: Context, id: string): Operation {
  const operation = platform.operation(id);
  if (operation === undefined) throw new ShoalError('not-found', msg('operations.not-found', { id }));
  return operation;
}

/** A response is redacted by the stack of its operation, so it has a child in another stack only if nothing of that is hidden. */
function childReader({ platform }: Context, request: FastifyRequest, parent: Operation): ReadChild {
  const own = resourceOfOperation(parent);
  return (id) => {
    const child = platform.operation(id);
    if (child === undefined) return undefined;
    const resource = resourceOfOperation(child);
    const isForeign = own.type === 'stack' && (resource.type !== 'stack' || resource.stack !== own.stack);
    return request.may(isForeign ? 'config.read' : 'read', resource) ? child : undefined;
  };
}

function withChildren(context: Context, request: FastifyRequest, operation: Operation): Operation {
  const children = runningChildrenOf(operation.steps ?? [], childReader(context, request, operation));
  return children.length === 0 ? operation : { ...operation, children };
}

/** Sends the operation on every change until it finishes. A slow client skips updates. Returns a function that unsubscribes. */
function follow(context: Context, request: FastifyRequest, id: string, stream: EventStream): () => void {
  const { platform } = context;
  let sent = '';
  let sequence = 0;
  const sendIfChanged = (): void => {
    if (stream.isFull) {
      stream.whenRead(() => queueMicrotask(sendIfChanged));
      return;
    }
    const found = platform.operation(id);
    const operation = found && withChildren(context, request, found);
    const now = JSON.stringify(operation);
    if (operation !== undefined && now !== sent) {
      stream.send({ id: String(++sequence), event: 'operation', data: operation });
      sent = now;
    }
    if (operation?.state === 'running') return;
    stream.send({ event: 'end', data: {} });
    stream.end();
  };
  const unwatch = platform.watch((topics) => {
    if (PROGRESS_TOPICS.some((topic) => topics.has(topic))) sendIfChanged();
  });
  sendIfChanged();
  return unwatch;
}
