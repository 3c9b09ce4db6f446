import { msg } from '../../../protocol/messages/message.ts';
import { defineDirectCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { commandHandler } from '../catalog/extension-points.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { HostsServices } from '../hosts/index.ts';
import { watch } from '../lib/controllers/controller.ts';
import type { Implementations } from '../lib/extensions.ts';
import type { KeysApi } from './api.ts';
import { KeyRing } from './key-ring.ts';
import { KeyRotation, type KeyRotationDeps, STEWARD_KEY } from './key-rotation.ts';
import { meshKeyRecords } from './records.ts';
import { keyRoutes } from './routes.ts';

const rotateCommand = defineDirectCommand('key.rotate', {
  action: 'key.rotate',
  resource: meshResource,
  event: () => ({ kind: 'key.rotated', message: msg('trust.key-rotated') }),
});

export const keysModule = {
  records: [meshKeyRecords],
  commands: [rotateCommand],
  routes: [keyRoutes],
  adds: { rotateKey: commandHandler('key.rotate') },
};

/** Creates the services that rotate the mesh key. They are idle until the first rotation. */
export function createKeysModule(deps: KeyRotationDeps & HostsServices) {
  const { catalog, cipher, hostChanges, watchers, controllers } = deps;
  const ring = new KeyRing(deps);
  const rotation = new KeyRotation(deps, ring);
  controllers.define({
    name: 'mesh-keys',
    watches: [watchRecords(catalog, [meshKeyRecords])],
    keys: () => catalog.list(meshKeyRecords.prefix()).map(({ value }) => value.id),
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
      (onChange) => catalog.onChange((keys) => onChange(() => keys.filter((key) => rotation.isStale(key)))),
    ],
    // The first key is no record. It runs even if none is stale, because another rotation may be needed.
    keys: () => (rotation.hasRotated ? [STEWARD_KEY, ...rotation.staleRecords()] : []),
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    debounceMs: 1_000,
    concurrency: 1,
    reconcile: (key) => rotation.reencrypt(key),
  });

  const api: KeysApi = { meshKeyStatus: () => rotation.status() };
  const adds: Implementations<typeof keysModule.adds> = {
    rotateKey: async () => {
      await rotation.rotate();
      return { body: {}, isNew: true, replayed: false };
    },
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
