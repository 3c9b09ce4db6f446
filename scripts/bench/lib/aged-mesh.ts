import { dataFiles } from '../../../agent/daemon/data-dir.ts';
import type { CatalogRecord } from '../../../agent/foundation/mesh/core/records/record.ts';
import { LevelStore } from '../../../agent/foundation/mesh/level/level-store.ts';
import { storeRecords } from '../../../agent/foundation/mesh/mesh-disk.ts';
import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import { waitFor } from '../../../test/framework/wait.ts';
import { pastEvents, pastTombstones } from './past-records.ts';

/** Set by `scripts/bench/run --aged`. */
export const isAged = process.env.BENCH_AGED === '1';

/** Records per batch. The agent would replay one large batch in memory, and the memory freed afterwards could hide a leak. */
const WRITTEN_AT_ONCE = 1_000;

/** Restarts all agents with the catalog of a long-running mesh, which holds the maximum number of events and tombstones. */
export async function age(cluster: RealCluster): Promise<void> {
  const nowMs = Date.now();
  await restartWith(cluster, [...pastTombstones(nowMs), ...pastEvents(nowMs)]);
}

/** Restarts all agents with additional records in their catalogs. */
export async function restartWith(cluster: RealCluster, records: readonly CatalogRecord[]): Promise<void> {
  // After a kill, the agents would trace their controllers, which costs CPU time.
  for (const host of cluster.hosts) await host.stop('agent');
  for (const host of cluster.hosts) {
    const path = dataFiles.store(cluster.dataDirOf(host));
    const store = await waitFor(`the store of ${host.name} to be free`, () => LevelStore.open(path));
    for (let at = 0; at < records.length; at += WRITTEN_AT_ONCE)
      await storeRecords(store, records.slice(at, at + WRITTEN_AT_ONCE));
    await store.close();
  }
  for (const host of cluster.hosts) await cluster.script('start', host.name, 'agent');
}
