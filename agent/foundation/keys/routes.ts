import { MeshKeyStatus } from '../../../protocol/schemas/foundation/mesh-key.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { run } from '../http/command.ts';
import { requires } from '../http/permission.ts';
import type { Routes } from '../http/route-context.ts';
import { ref, responses } from '../http/schemas.ts';
import type { KeysApi } from './api.ts';

/** Registers the routes for the mesh key. No response contains a key. */
export const keyRoutes: Routes<KeysApi & Pick<CatalogApi, 'run'>> = (app, { platform }) => {
  const common = { tags: ['members'], response: responses({ 200: ref(MeshKeyStatus) }) };
  app.get(
    '/v1/key',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getMeshKey',
        description: 'Reports whether the mesh key should be rotated, and the progress of the last rotation.',
        ...common,
      },
    },
    () => platform.meshKeyStatus(),
  );

  app.post(
    '/v1/key/rotations',
    {
      config: { ...requires('key.rotate', 'mesh'), isNoCommand: true },
      schema: {
        operationId: 'rotateMeshKey',
        description:
          'Replaces the mesh key with one that evicted hosts never receive. Records are re-encrypted in the background, and no container restarts.',
        ...common,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'key.rotate' });
      return platform.meshKeyStatus();
    },
  );
};
