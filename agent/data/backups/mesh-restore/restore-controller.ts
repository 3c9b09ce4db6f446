import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import { adoptionRecords, restoreRecord } from '../../../workloads/apps/records.ts';
import { decideAdoption, missingHosts } from './core/adoption.ts';
import type { MeshRestoreDeps } from './deps.ts';

/** Time for the last host's records about volumes and images to reach every member. */
const SETTLE_MS = 10_000;

/** Evaluates hosts one at a time on one steward, so that two containers never get the same slot. Ends the wait when all are back. */
export class RestoreController {
  readonly #deps: MeshRestoreDeps;
  #completeSinceMs: number | undefined;

  constructor(deps: MeshRestoreDeps) {
    this.#deps = deps;
    const { catalog, hostChanges, controllers } = deps;
    const ifUnadopted = (hostId: HostId) =>
      catalog.get(restoreRecord.key()) && !catalog.get(adoptionRecords.key(hostId)) ? 'all' : [];
    controllers.define({
      name: 'mesh-restore',
      watches: [
        watchRecords(catalog, [restoreRecord, adoptionRecords]),
        watch(hostChanges.record, ({ hostId }) => ifUnadopted(hostId)),
        watch(hostChanges.liveness, ifUnadopted),
        watch(hostChanges.members),
      ],
      stewardKey: () => restoreRecord.key(),
      requires: ['synced', 'host-records'],
      reconcile: (_key, signal) => this.#reconcile(signal),
    });
  }

  async #reconcile(signal: AbortSignal): Promise<Result> {
    const { catalog, view, steward, events, clock } = this.#deps;
    const records = catalogViewOf(catalog);
    const key = restoreRecord.key();
    const restore = records.get(key);
    if (restore === undefined) return;
    for (const hostId of view.liveHostIds()) {
      if (records.get(adoptionRecords.key(hostId)) || view.recordOf(hostId)?.engine.state !== 'ready') continue;
      signal.throwIfAborted();
      const value = decideAdoption(records, hostId, view.containers());
      await steward.change(key, () => [{ key: adoptionRecords.key(hostId), value }]);
      const params = {
        host: view.nameOf(hostId),
        adopted: value.adopted,
        unmatched: Object.keys(value.unmatched).length,
      };
      if (params.adopted + params.unmatched > 0)
        events.record({ kind: 'restore.adopted', message: msg('backups.event-adopted', params), host: hostId });
    }
    if (!restore.isWaiting || missingHosts(records).length > 0) return;
    this.#completeSinceMs ??= clock.monotonicMs();
    const requeueAfterMs = this.#completeSinceMs + SETTLE_MS - clock.monotonicMs();
    if (requeueAfterMs > 0) return { requeueAfterMs };
    await steward.change(key, () => [{ key, value: { ...restore, isWaiting: false } }]);
    events.record({ kind: 'restore.finished', message: msg('backups.event-finished') });
  }
}
