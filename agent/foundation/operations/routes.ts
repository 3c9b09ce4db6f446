import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { AppName, Name, OperationIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import {
  AppOperation,
  BackupOperation,
  Decision,
  ImageOperation,
  isAppOperation,
  isBackupOperation,
  isImageOperation,
  isMoveOperation,
  isStackDataOperation,
  isStackOperation,
  isVolumeOperation,
  MeshUpgrade,
  MoveOperation,
  Operation,
  OperationState,
  RebootOperation,
  SequentialOperation,
  StackDataOperation,
  StackOperation,
  VolumeOperation,
} from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import type { EventStream } from '../http/event-stream.ts';
import { pageOfItems } from '../http/pages.ts';
import { requires } from '../http/permission.ts';
import type { RouteContext, Routes } from '../http/route-context.ts';
import { eventStream, pageOf, pageQuery, query, ref, responses } from '../http/schemas.ts';
import type { OperationsPlatform } from './api.ts';
import { resourceOfOperation } from './resource-of-operation.ts';
import { runOperation } from './run-operation.ts';

const params = Type.Object({ operation: OperationIdSchema });
const tags = ['operations'];

export const operationRoutes: Routes<OperationsPlatform> = (app, context) => {
  const { platform, streams } = context;

  app.get(
    '/v1/operations',
    {
      config: requires('read', 'app'),
      schema: {
        operationId: 'listOperations',
        description: 'Lists operations, newest first. Filtering by stack or app excludes image operations.',
        tags,
        querystring: query({
          ...pageQuery,
          stack: Type.Optional(Name),
          app: Type.Optional(AppName),
          state: Type.Optional(OperationState),
          kind: Type.Optional(
            Type.Union([
              AppOperation.properties.kind,
              ImageOperation.properties.kind,
              MoveOperation.properties.kind,
              VolumeOperation.properties.kind,
              StackOperation.properties.kind,
              MeshUpgrade.properties.kind,
              RebootOperation.properties.kind,
              SequentialOperation.properties.kind,
              BackupOperation.properties.kind,
              StackDataOperation.properties.kind,
            ]),
          ),
        }),
        response: responses({ 200: pageOf(Operation) }),
      },
    },
    (request) => {
      const { limit: _limit, cursor: _cursor, state, kind, ...filter } = request.query;
      const found = platform
        .operations(filter)
        .filter((operation) => request.may('read', resourceOfOperation(operation)))
        .filter((operation) => state === undefined || operation.state === state)
        .filter((operation) => kind === undefined || operation.kind === kind);
      return pageOfItems(found, ({ id }) => id, request.query, 'descending');
    },
  );

  app.get(
    '/v1/operations/:operation',
    {
      config: requires('read', 'operation'),
      schema: { operationId: 'getOperation', tags, params, response: responses({ 200: ref(Operation) }) },
    },
    (request) => find(context, request.params.operation),
  );

  app.get(
    '/v1/operations/:operation/decisions',
    {
      config: requires('read', 'operation'),
      schema: {
        operationId: 'listDecisions',
        summary: "List an operation's placement decisions",
        description: 'Explains placement: returns the offers, refusals and awards of each auction.',
        tags,
        params,
        response: responses({ 200: pageOf(Decision) }),
      },
    },
    (request) => {
      const operation = find(context, request.params.operation);
      return { items: isAppOperation(operation) ? operation.decisions : [] };
    },
  );

  app.get(
    '/v1/operations/:operation/events',
    {
      config: requires('read', 'operation'),
      schema: {
        operationId: 'watchOperation',
        description:
          'Streams server-sent events: `operation` with the full operation, immediately and on every change, and `end` when it finishes.',
        tags,
        params,
        response: responses({ 200: eventStream({ operation: ref(Operation), end: Type.Object({}) }) }),
      },
    },
    (request, reply) => {
      const { id } = find(context, request.params.operation);
      return streams.sendEvents(reply, (stream) => follow(context, id, stream));
    },
  );

  app.post(
    '/v1/operations/:operation/cancel',
    {
      config: requires('operation.cancel', 'operation'),
      schema: {
        operationId: 'cancelOperation',
        description:
          'Cancels an operation. A deploy is reverted to the previous state. Hosts stop their part of an image operation. Containers that have already moved stay on their new hosts.',
        tags,
        params,
        body: ref(NoRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const operation = find(context, request.params.operation);
      return runOperation(platform, request, reply, cancellationOf(platform, operation));
    },
  );
};

function cancellationOf(platform: OperationsPlatform, operation: Operation): Command {
  const { id: operationId } = operation;
  if (operation.kind === 'mesh-upgrade') return { kind: 'mesh-upgrade.control', operationId, action: 'cancel' };
  if (operation.kind === 'reboot') return { kind: 'reboot.cancel', operationId };
  if (isBackupOperation(operation)) return { kind: 'backup-operation.cancel', operationId };
  if (isImageOperation(operation)) return { kind: 'image-operation.cancel', operationId };
  if (isStackOperation(operation)) return { kind: 'stack-operation.cancel', stack: operation.stack, operationId };
  if (isStackDataOperation(operation)) return { kind: 'stack-snapshot.cancel', stack: operation.stack, operationId };
  if (isVolumeOperation(operation)) return { kind: 'volume-operation.cancel', stack: operation.stack, operationId };
  if (isMoveOperation(operation)) {
    const { hostId } = operation;
    return hostId === undefined
      ? { kind: 'rebalance.cancel', operationId }
      : { kind: 'drain.cancel', hostId, operationId };
  }
  return platform.cancellationOf(operationId);
}

function find({ platform }: RouteContext<OperationsPlatform>, id: string): Operation {
  const operation = platform.operation(id);
  if (operation === undefined) throw new ShoalError('not-found', msg('operations.not-found', { id }));
  return operation;
}

/** Sends the operation on every change until it finishes. Returns a function that unsubscribes. */
function follow({ platform }: RouteContext<OperationsPlatform>, id: string, stream: EventStream): () => void {
  let sent = '';
  let sequence = 0;
  const sendIfChanged = (): void => {
    const operation = platform.operation(id);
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
    if (topics.has('operations') || topics.has('containers') || topics.has('hosts')) sendIfChanged();
  });
  sendIfChanged();
  return unwatch;
}
