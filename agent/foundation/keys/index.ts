import { msg } from '../../../protocol/messages/message.ts';
import { MeshKeyStatus } from '../../../protocol/schemas/foundation/mesh-key.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { commandHandler } from '../catalog/extension-points.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { HostsServices } from '../hosts/index.ts';
import { defineRoutes } from '../http/define-routes.ts';
import { watch } from '../lib/controllers/controller.ts';
import type { Implementations } from '../lib/extensions.ts';
import { operationKind } from '../operations/extension-points.ts';
import type { OperationsServices } from '../operations/index.ts';
import type { KeysApi } from './api.ts';
import { keyRotation } from './core/rotation.ts';
import { KeyRing } from './key-ring.ts';
import { KeyRotation, type KeyRotationDeps, STEWARD_KEY } from './key-rotation.ts';
import { meshKeyRecords } from './records.ts';
import { rotateAfterPartitions, rotateKey } from './rotate-key.ts';

const keyRoutes = defineRoutes<KeysApi>('members', (api, { platform }) => {
  api.get('/v1/key', {
    id: 'getMeshKey',
    needs: ['read', 'mesh'],
    description: 'Reports whether the mesh key should be rotated, and the progress of the last rotation.',
    returns: MeshKeyStatus,
    handle: () => platform.meshKeyStatus(),
  });
});

const rotateCommand = defineCommand('key.rotate', {
  route: {
    id: 'rotateMeshKey',
    at: 'POST /v1/key/rotations',
    on: 'mesh',
    tag: 'members',
    description:
      'Replaces the mesh key with one that evicted hosts never receive, and re-encrypts the records. No container restarts.',
    body: NoRequest,
    returns: { 202: Operation },
  },
  resource: meshResource,
  stewardKey: () => STEWARD_KEY,
  references: () => [],
  decide: ({ kind: _kind, ...input }, view, context) =>
    keyRotation.start({ title: msg('operation-kinds.key-rotation'), subject: { type: 'mesh' }, input }, view, context),
  event: () => ({ kind: 'key.rotation-started', message: msg('trust.key-rotation-started') }),
});

export const keysModule = {
  records: [meshKeyRecords],
  commands: [rotateCommand],
  routes: [keyRoutes],
  adds: { addEvictions: commandHandler('key.rotate'), rotation: operationKind('key-rotation') },
};

/** Creates the services that rotate the mesh key. They are idle until the first rotation. */
export function createKeysModule(deps: KeyRotationDeps & HostsServices & OperationsServices) {
  const { catalog, cipher, hostChanges, watchers, controllers } = deps;
  const ring = new KeyRing(deps);
  const rotation = new KeyRotation(deps, ring);
  controllers.define({
    name: 'mesh-keys',
    watches: [watchRecords(catalog, [meshKeyRecords])],
    keys: () => catalog.listReadable(meshKeyRecords.prefix()).map(({ value }) => value.id),
    // The members that have the key may be down. The key's status lists this host meanwhile.
    reconcile: async (id) => ((await ring.fetch(id)) ? watchers.touch('members') : { requeueAfterMs: 1_000 }),
  });
  controllers.define({
    name: 'reencryption',
    watches: [
      watchRecords(catalog, [meshKeyRecords]),
      watch(cipher.keyAdded),
      watch(hostChanges.liveness),
      watch(hostChanges.members),
      (onChange) => catalog.onChange((keys) => onChange(() => keys.filter((key) => rotation.isStale(key)), 'record')),
    ],
    keys: () => (rotation.hasRotated ? rotation.staleRecords() : []),
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    debounceMs: 1_000,
    concurrency: 1,
    reconcile: (key) => rotation.reencrypt(key),
  });
  rotateAfterPartitions(deps, rotation);

  const api: KeysApi = { meshKeyStatus: () => rotation.status() };
  const adds: Implementations<typeof keysModule.adds> = {
    addEvictions: (command, context) => deps.runner.submit({ ...command, excluded: rotation.newlyExcluded() }, context),
    rotation: rotateKey(deps, ring, rotation),
  };

  return {
    services: { rotatedKeys: () => ring.all() },
    api,
    adds,
    async init() {
      await ring.load();
      rotation.selectKey();
      catalog.onChange((keys) => {
        if (keys.some(meshKeyRecords.owns)) rotation.selectKey();
      });
    },
  };
}
