import type { HostId } from '../../protocol/ids.ts';
import { ownerRecords } from '../access/records.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { ReconcileLoop } from '../lib/reconcile-loop.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import { settleClaim } from './core/claims.ts';
import { TEAMS_STEWARD_KEY, usedNameRecords } from './records.ts';

export interface ClaimSettlerDeps extends Pick<CatalogServices, 'catalog' | 'steward'> {
  readonly hostId: HostId;
  readonly view: Pick<MeshView, 'stewardOf'>;
  readonly clock: Clock;
  readonly log: Log;
}

/** Creates the controller that lets the older claim of a name win after a partition. The catalog would keep the newer one. */
export function createClaimSettler(
  { catalog, steward, hostId, view, clock, log }: ClaimSettlerDeps,
  records: CatalogView,
): ReconcileLoop {
  const writes = () => records.list(ownerRecords.prefix()).flatMap(({ value }) => settleClaim(records, value));
  const loop = new ReconcileLoop({
    clock,
    log,
    what: 'settling claims',
    soonMs: 100,
    everyMs: 60_000,
    retryMs: 1_000,
    async round() {
      if (view.stewardOf(TEAMS_STEWARD_KEY) === hostId) await steward.change(TEAMS_STEWARD_KEY, writes);
    },
  });
  catalog.onChange((keys) => {
    const changed = keys.map((key) => parseHistoryKey(key)?.of ?? key);
    if (changed.some((key) => ownerRecords.owns(key) || usedNameRecords.owns(key))) loop.wake();
  });
  return loop;
}
