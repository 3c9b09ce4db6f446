import { msg } from '../../../../protocol/messages/message.ts';
import type { Bids } from './bids.ts';
import type { Outage, Remedy, Scenario, Workload } from './state.ts';

/** Patroni needs a majority of its three etcd servers, and a commit needs a standby. */
const QUORUM = 2;
const PROMOTION_MS = 30_000;

export const survivingReplicasOf = ({ replicas }: Workload, { lost }: Scenario): number =>
  replicas.filter(({ hostId, isReady }) => isReady && hostId !== undefined && !lost.has(hostId)).length;

/** Recommends high availability for a single PostgreSQL server, if two other hosts could run it. */
export function replicationRemedy(workload: Workload, { survivors }: Scenario, bids: Bids): Remedy | undefined {
  if (workload.postgres?.isReplicated !== false || workload.isPreview || workload.isIdle) return undefined;
  if (survivors.filter((host) => bids.of(workload, host).slots > 0).length < QUORUM) return undefined;
  return { text: msg('whatif.replicate'), command: `shoal db ha ${workload.key}` };
}

/** Returns how a highly available database stops, unless it only loses a standby. */
export function replicatedOutage(workload: Workload, scenario: Scenario): Outage | undefined {
  const { postgres, key: database } = workload;
  if (!postgres?.isReplicated) return undefined;
  if (survivingReplicasOf(workload, scenario) < QUORUM) {
    const remedy = { text: msg('whatif.spread-replicas', { database }) };
    return { until: 'host-returns', reason: msg('whatif.no-quorum'), remedy };
  }
  if (postgres.primaryHost === undefined || !scenario.lost.has(postgres.primaryHost)) return undefined;
  const remedy = { text: msg('whatif.reconnect') };
  return { until: 'failover', estimatedMs: PROMOTION_MS, reason: msg('whatif.promotes'), remedy };
}
