import { MeshKeyStatus } from '../../../protocol/schemas/foundation/mesh-key.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { requires } from '../http/permission.ts';
import type { Routes } from '../http/route-context.ts';
import { ref, responses } from '../http/schemas.ts';
import type { OperationsPlatform } from '../operations/api.ts';
import { runOperation } from '../operations/run-operation.ts';
import type { KeysApi } from './api.ts';

/** Registers the routes for the mesh key. No response contains a key. */
export const keyRoutes: Routes<KeysApi & OperationsPlatform> = (app, { platform }) => {
  const tags = ['members'];
  app.get(
    '/v1/key',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getMeshKey',
        description: 'Reports whether the mesh key should be rotated, and the progress of the last rotation.',
        tags,
        response: responses({ 200: ref(MeshKeyStatus) }),
      },
    },
    () => platform.meshKeyStatus(),
  );

  app.post(
    '/v1/key/rotations',
    {
      config: requires('key.rotate', 'mesh'),
      schema: {
        operationId: 'rotateMeshKey',
        description:
          'Replaces the mesh key with one that evicted hosts never receive, and re-encrypts the records. No container restarts.',
        tags,
        body: ref(NoRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => runOperation(platform, request, reply, { kind: 'key.rotate' }),
  );
};
