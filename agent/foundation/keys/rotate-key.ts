import { msg } from '../../../protocol/messages/message.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { HostsServices } from '../hosts/index.ts';
import { pause } from '../lib/pause.ts';
import type { OperationsServices } from '../operations/index.ts';
import type { OperationKind } from '../operations/operation-kind.ts';
import { defineOperation } from '../operations/operation-kind.ts';
import { USUAL_TIMEOUT } from '../operations/steps.ts';
import { keyRotation } from './core/rotation.ts';
import type { KeyRing } from './key-ring.ts';
import type { KeyRotationDeps } from './key-rotation.ts';
import { type KeyRotation, STEWARD_KEY } from './key-rotation.ts';
import { meshKeyRecords } from './records.ts';

const POLL_MS = 1_000;
const RECHECK_MS = 30_000;

type Deps = KeyRotationDeps & OperationsServices & Pick<HostsServices, 'controllers'>;

/** Replaces the mesh key. The controller `reencryption` rewrites the records, because it must also catch those that arrive later. */
export const rotateKey = ({ clock, events }: Deps, ring: KeyRing, rotation: KeyRotation): OperationKind =>
  defineOperation(keyRotation, {
    stewardKey: () => STEWARD_KEY,
    plan: () => ['create-key', 'announce-key', 'reencrypt', 'check-key'],
    retry: () => ({ kind: 'key.rotate' }),
    async run(op) {
      // A key that is never announced is never used, so there is nothing to undo.
      const id = await op.step('create-key', () => rotation.createKey(op.input.excluded ?? []));
      await op.commit();
      await op.step('announce-key', async (step) => {
        const find = async () => (await ring.fetch(id)) && ring.all().find(({ record }) => record.id === id)?.record;
        const record = await step.wait(msg('trust.waiting-for-key'), find, { ...USUAL_TIMEOUT, intervalMs: POLL_MS });
        await step.write(() => [{ key: meshKeyRecords.key(id), value: record }]);
        events.record({ kind: 'key.rotated', message: msg('trust.key-rotated'), operation: op.record.id });
      });
      await op.step('reencrypt', async (step) => {
        let stale = rotation.staleRecords();
        while (stale.some((key) => rotation.canRewrite(key))) {
          step.progress({ status: msg('trust.records-left', { count: stale.length }) });
          if (!(await pause(clock, POLL_MS, step.signal))) throw step.signal.reason;
          stale = rotation.staleRecords();
        }
        if (stale.length > 0) op.note(msg('trust.records-pending', { count: stale.length }));
      });
      await op.step('check-key', async () => {
        const hosts = await ring.hostsWithout(id);
        if (hosts.length > 0) op.note(msg('trust.hosts-pending', { hosts }));
      });
    },
  });

/** Starts another rotation if those on the two sides of a partition have excluded different hosts. */
export function rotateAfterPartitions(deps: Deps, rotation: KeyRotation): void {
  const { controllers, catalog, runningOperations, runner, events } = deps;
  controllers.define({
    name: 'concurrent-rotations',
    watches: [watchRecords(catalog, [meshKeyRecords])],
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    debounceMs: POLL_MS,
    async reconcile(_key, signal) {
      if (!rotation.needsAnotherRotation) return;
      if (runningOperations.list(keyRotation.is).length > 0) return { requeueAfterMs: POLL_MS };
      await runner.run({ kind: 'key.rotate' }, { actor: { id: 'key-rotation', role: 'admin' }, signal });
      events.record({ kind: 'key.rotating-again', message: msg('trust.key-rotated-again') });
      return { requeueAfterMs: RECHECK_MS };
    },
  });
}
