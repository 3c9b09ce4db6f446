import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { type Result, watch } from '../../../foundation/lib/controllers/controller.ts';
import { formerRejoinKey } from '../../../foundation/migrations/core/early-format-2/moved-records.ts';
import { rejoinRecords, restoreRecord } from '../../../workloads/apps/records.ts';
import { matchContainers, missingHosts } from './core/match-containers.ts';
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
    const ifNotRejoined = (hostId: HostId) =>
      catalog.get(restoreRecord.key()) && !catalog.get(rejoinRecords.key(hostId)) ? 'all' : [];
    controllers.define({
      name: 'mesh-restore',
      watches: [
        watchRecords(catalog, [restoreRecord, rejoinRecords]),
        watch(hostChanges.record, ({ hostId }) => ifNotRejoined(hostId)),
        watch(hostChanges.liveness, ifNotRejoined),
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
      if (records.get(rejoinRecords.key(hostId)) || view.recordOf(hostId)?.engine.state !== 'ready') continue;
      // A migration is about to move the result that the host already has.
      if (catalog.record(formerRejoinKey(hostId))?.deleted === false) continue;
      signal.throwIfAborted();
      const value = matchContainers(records, hostId, view.containers());
      await steward.change(key, () => [{ key: rejoinRecords.key(hostId), value }]);
      const params = {
        host: view.nameOf(hostId),
        matched: value.matched,
        unmatched: Object.keys(value.unmatched).length,
      };
      if (params.matched + params.unmatched > 0)
        events.record({ kind: 'restore.rejoined', message: msg('backups.event-rejoined', params), host: hostId });
    }
    if (!restore.isWaiting || missingHosts(records).length > 0) return;
    this.#completeSinceMs ??= clock.monotonicMs();
    const requeueAfterMs = this.#completeSinceMs + SETTLE_MS - clock.monotonicMs();
    if (requeueAfterMs > 0) return { requeueAfterMs };
    await steward.change(key, () => [{ key, value: { ...restore, isWaiting: false } }]);
    events.record({ kind: 'restore.finished', message: msg('backups.event-finished') });
  }
}
