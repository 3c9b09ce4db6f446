import { msg } from '../../protocol/messages/message.ts';
import { defineDirectCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import type { HostsServices } from '../hosts/index.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import type { KeysApi } from './api.ts';
import { KeyRing } from './key-ring.ts';
import { KeyRotation, type KeyRotationDeps } from './key-rotation.ts';
import { meshKeyRecords } from './records.ts';
import { keyRoutes } from './routes.ts';

const rotateCommand = defineDirectCommand('key.rotate', {
  action: 'key.rotate',
  resource: meshResource,
  event: () => ({ kind: 'key.rotated', message: msg('trust.key-rotated') }),
});

export const keysModule = { records: [meshKeyRecords], commands: [rotateCommand], routes: [keyRoutes] };

/** Creates the services that rotate the mesh key. They are idle until the first rotation. */
export function createKeysModule(deps: KeyRotationDeps & HostsServices) {
  const { catalog, cipher, runner, hostChanges, watchers, clock, log } = deps;
  const stopping = new AbortController();
  const ring = new KeyRing(deps);
  const rotation = new KeyRotation(deps, ring);
  const common = { clock, log, everyMs: 3_600_000 };
  const fetch = () => rotation.fetchMissing();
  const reencrypt = () => rotation.reencrypt(stopping.signal).then(() => watchers.touch('members'));
  const loops = [
    new ReconcileLoop({ ...common, what: 'fetching mesh keys', soonMs: 0, retryMs: 1_000, round: fetch }),
    new ReconcileLoop({ ...common, what: 're-encrypting records', soonMs: 1_000, retryMs: 10_000, round: reencrypt }),
  ];
  const wake = (): void => {
    if (rotation.hasRotated) for (const loop of loops) loop.wake();
  };

  runner.handle('key.rotate', async () => {
    await rotation.rotate();
    return { body: {}, isNew: true, replayed: false };
  });
  const api: KeysApi = { meshKeyStatus: () => rotation.status() };

  return {
    services: { rotatedKeys: () => ring.all() },
    api,
    async init() {
      await ring.load();
      rotation.selectKey();
      catalog.onChange((keys) => {
        const hasNewKey = keys.some((key) => meshKeyRecords.owns(key));
        if (hasNewKey) rotation.selectKey();
        if (hasNewKey || (rotation.hasRotated && keys.some((key) => rotation.isStale(key)))) wake();
      });
    },
    start() {
      cipher.keyAdded.on(wake);
      hostChanges.liveness.on(wake);
      hostChanges.members.on(wake);
      wake();
    },
    stop() {
      stopping.abort();
      for (const loop of loops) loop.stop();
    },
  };
}
