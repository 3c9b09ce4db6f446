import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  StackRestorePlan,
  StackRestoreRequest,
  StackSnapshot,
  StackSnapshotParams,
} from '../../../../protocol/schemas/stacks/stack-snapshot.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { StackSnapshotsPlatform } from './api.ts';

const path = '/v1/stacks/:stack/snapshots';
const params = Type.Object({ stack: Name });
const CHOOSE_HOSTS_MS = 25_000;

export const stackSnapshotRoutes = defineRoutes<StackSnapshotsPlatform>('snapshots', (api, { platform }) => {
  api.list(path, {
    id: 'listStackSnapshots',
    needs: ['read', 'stack'],
    description: 'Lists the snapshots of a stack, oldest first, also after the stack was removed.',
    params,
    item: StackSnapshot,
    handle: (request) => platform.stackSnapshots.list(request.params.stack),
    keyOf: ({ id }) => id,
  });

  api.post(`${path}/:snapshot/restore/plan`, {
    id: 'planStackRestore',
    needs: ['snapshot.restore', 'stack'],
    config: { isNoCommand: true },
    description: 'Says what a restore would do, and changes nothing.',
    params: StackSnapshotParams,
    body: StackRestoreRequest,
    example: { skipDatabases: ['shared/db'] },
    returns: StackRestorePlan,
    handle: ({ params: { stack, snapshot }, body }) => platform.stackSnapshots.planRestore(stack, snapshot, body),
  });

  api.post(`${path}/:snapshot/restore`, {
    id: 'restoreStackSnapshot',
    needs: ['snapshot.restore', 'stack'],
    description: 'Replaces the data of all volumes in the snapshot, or of none. It does not change the apps.',
    params: StackSnapshotParams,
    body: StackRestoreRequest,
    example: { includeDatabases: ['shared/db'] },
    returns: { 202: Operation },
    async handle(request, reply) {
      const { stack, snapshot } = request.params;
      const signal = deadlineAfter(CHOOSE_HOSTS_MS);
      const command = await platform.stackSnapshots.restoreCommand(stack, snapshot, request.body, signal);
      return runOperation(platform, request, reply, command);
    },
  });
});
