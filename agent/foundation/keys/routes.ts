import { MeshKeyStatus } from '../../../protocol/schemas/foundation/mesh-key.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { defineRoutes } from '../http/define-routes.ts';
import type { OperationsPlatform } from '../operations/api.ts';
import { runOperation } from '../operations/run-operation.ts';
import type { KeysApi } from './api.ts';

/** Registers the routes for the mesh key. No response contains a key. */
export const keyRoutes = defineRoutes<KeysApi & OperationsPlatform>('members', (api, { platform }) => {
  api.get('/v1/key', {
    id: 'getMeshKey',
    needs: ['read', 'mesh'],
    description: 'Reports whether the mesh key should be rotated, and the progress of the last rotation.',
    returns: MeshKeyStatus,
    handle: () => platform.meshKeyStatus(),
  });

  api.post('/v1/key/rotations', {
    id: 'rotateMeshKey',
    needs: ['key.rotate', 'mesh'],
    description:
      'Replaces the mesh key with one that evicted hosts never receive, and re-encrypts the records. No container restarts.',
    body: NoRequest,
    returns: { 202: Operation },
    handle: (request, reply) => runOperation(platform, request, reply, { kind: 'key.rotate' }),
  });
});
