import { msg } from '../../protocol/messages/message.ts';
import { adoptionRecords, restoreRecord } from '../apps/records.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventsServices } from '../events/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { MeshModuleDeps, MeshServices } from '../mesh/index.ts';
import { decideAdoption, missingHosts } from './core/adoption.ts';

/** Time for the last host's records about volumes and images to reach every member. */
const SETTLE_MS = 10_000;

export type RestoreControllerDeps = MeshModuleDeps & MeshServices & CatalogServices & EventsServices & HostsServices;

/** Evaluates hosts one at a time on one steward, so that two containers never get the same slot. Ends the wait when all are back. */
export class RestoreController {
  readonly #deps: RestoreControllerDeps;
  #completeSinceMs: number | undefined;

  constructor(deps: RestoreControllerDeps) {
    this.#deps = deps;
  }

  async round(): Promise<void> {
    const { catalog, view, mesh, steward, transport, events, clock, isReady } = this.#deps;
    const records = catalogViewOf(catalog);
    const key = restoreRecord.key();
    const restore = records.get(key);
    if (restore === undefined || view.stewardOf(key) !== transport.hostId || !isReady() || !mesh.hasEveryRecord())
      return;
    for (const hostId of view.aliveIds()) {
      if (records.get(adoptionRecords.key(hostId)) || view.recordOf(hostId)?.engine.state !== 'ready') continue;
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
    if (clock.monotonicMs() - this.#completeSinceMs < SETTLE_MS) return;
    await steward.change(key, () => [{ key, value: { ...restore, isWaiting: false } }]);
    events.record({ kind: 'restore.finished', message: msg('backups.event-finished') });
  }
}
