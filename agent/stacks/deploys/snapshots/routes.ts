import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  StackRestorePlan,
  StackRestoreRequest,
  StackSnapshot,
  StackSnapshotParams,
  StackSnapshotRequest,
} from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { run } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { StackSnapshotsPlatform } from './api.ts';

const tags = ['snapshots'];
const path = '/v1/stacks/:stack/snapshots';
const params = Type.Object({ stack: Name });
const CHOOSE_HOSTS_MS = 25_000;

export const stackSnapshotRoutes: Routes<StackSnapshotsPlatform> = (app, { platform }) => {
  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listStackSnapshots',
        description: 'Lists the snapshots of a stack, oldest first, also after the stack was removed.',
        tags,
        params,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(StackSnapshot) }),
      },
    },
    (request) => pageOfItems(platform.stackSnapshots.list(request.params.stack), ({ id }) => id, request.query),
  );

  app.post(
    path,
    {
      config: requires('snapshot.create', 'stack'),
      schema: {
        operationId: 'createStackSnapshot',
        description: 'Copies the local volumes of a stack and of its linked databases within one pause.',
        tags,
        params,
        body: ref(StackSnapshotRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) =>
      runOperation(platform, request, reply, { kind: 'stack-snapshot.create', ...request.params, ...request.body }),
  );

  app.post(
    `${path}/:snapshot/restore/plan`,
    {
      config: { ...requires('snapshot.restore', 'stack'), isNoCommand: true },
      schema: {
        operationId: 'planStackRestore',
        description: 'Says what a restore would do, and changes nothing.',
        tags,
        params: StackSnapshotParams,
        body: ref(StackRestoreRequest),
        response: responses({ 200: ref(StackRestorePlan) }),
      },
    },
    ({ params: { stack, snapshot }, body }) => platform.stackSnapshots.planRestore(stack, snapshot, body),
  );

  app.post(
    `${path}/:snapshot/restore`,
    {
      config: requires('snapshot.restore', 'stack'),
      schema: {
        operationId: 'restoreStackSnapshot',
        description: 'Replaces the data of all volumes in the snapshot, or of none. It does not change the apps.',
        tags,
        params: StackSnapshotParams,
        body: ref(StackRestoreRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const { stack, snapshot } = request.params;
      const signal = deadlineAfter(CHOOSE_HOSTS_MS);
      const command = await platform.stackSnapshots.restoreCommand(stack, snapshot, request.body, signal);
      return runOperation(platform, request, reply, command);
    },
  );

  app.delete(
    `${path}/:snapshot`,
    {
      config: requires('snapshot.delete', 'stack'),
      schema: {
        operationId: 'deleteStackSnapshot',
        description: 'Deletes a stack snapshot, with the snapshots of its volumes.',
        tags,
        params: StackSnapshotParams,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'stack-snapshot.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
