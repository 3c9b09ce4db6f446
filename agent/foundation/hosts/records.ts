import Type from 'typebox';
import { PRIVATE_CLUSTER_LABEL } from '../../../protocol/foundation/private-cluster.ts';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { OutsidePause } from '../../../protocol/schemas/data/backups/mesh-restore.ts';
import { Cluster } from '../../../protocol/schemas/foundation/cluster.ts';
import { Timestamp } from '../../../protocol/schemas/foundation/common.ts';
import { HostIntent } from '../../../protocol/schemas/foundation/host.ts';
import { TokenRecord } from '../../../protocol/schemas/foundation/join-token.ts';
import { Reachability } from '../../../protocol/schemas/foundation/reachability.ts';
import { PastAssignment, WorkerAssignment } from '../../../protocol/schemas/foundation/worker.ts';
import { NetworkSettings, SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import { RebalanceRecord } from '../../../protocol/schemas/workloads/move.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

export { memberRecords } from '../access/records.ts';

/** Hosts that were evicted. The key names the host, so an eviction takes effect whatever its value is. */
export const evictionRecords = defineRecordKind({
  name: 'evictions',
  schema: Type.Unknown(),
  path: (hostId: HostId) => hostId,
  topics: ['members'],
  standIn: () => ({}),
});

/** Join tokens. Only the hash of a token's secret is stored. */
export const tokenRecords = defineRecordKind({
  name: 'tokens',
  schema: TokenRecord,
  path: (id: string) => id,
  idOf: (token) => [token.id] as const,
  retention: { isEssential: true },
  topics: ['members'],
  finalState: { isReached: ({ revoked }) => revoked },
  isDroppedByRestore: true,
});

/** What operators have set for a host: labels, cordon and drain. What a host reports about itself is its host record. */
export const hostIntentRecords = defineRecordKind({
  name: 'hosts',
  schema: HostIntent,
  path: (hostId: HostId) => hostId,
  idOf: (intent) => [intent.hostId as HostId] as const,
  retention: { isEssential: true },
  topics: ['hosts'],
  // The host may be private, so it is in a private cluster that cannot exist.
  standIn: ({ id }) => ({ hostId: id, labels: { [PRIVATE_CLUSTER_LABEL]: 'unknown:' }, cordoned: true }),
});

/** Hosts whose agent is restarting for an upgrade. Their containers keep running, and are not replaced before `untilAt`. */
export const restartRecords = defineRecordKind({
  name: 'restarts',
  schema: Type.Object({ untilAt: Timestamp }),
  path: (hostId: HostId) => hostId,
});

/** Named sets of hosts. */
export const clusterRecords = defineRecordKind({
  name: 'clusters',
  schema: Cluster,
  path: (name: string) => name,
  idOf: (cluster) => [cluster.name] as const,
  topics: ['apps'],
});

/** The containers that must leave their hosts for the running rebalance. It exists only while one runs. */
export const rebalanceRecord = defineRecordKind({
  name: 'moves/rebalance',
  schema: RebalanceRecord,
  topics: ['operations'],
  isDroppedByRestore: true,
});

/** The address range of the container network. A host needs it before it joins. It is written when the mesh is created and never changes. */
export const networkSettingsRecord = defineRecordKind({ name: 'settings/network', schema: NetworkSettings });

/** The features that each member's agent supports. Only that member writes its record. */
export const supportedFeatureRecords = defineRecordKind({
  name: 'features/supported',
  schema: Type.Object({ features: Type.Array(Type.String()) }),
  path: (hostId: HostId) => hostId,
  standIn: () => ({ features: [] }),
  retention: { isEssential: true },
  topics: ['hosts'],
  isDroppedByRestore: true,
});

/** How each member is reached. Only that member writes its record. Unlike a host record, it is known right after a restart. */
export const reachabilityRecords = defineRecordKind({
  name: 'reachability',
  schema: Reachability,
  standIn: () => ({}),
  path: (hostId: HostId) => hostId,
  retention: { isEssential: true },
  topics: ['hosts'],
  isDroppedByRestore: true,
});

/** The features that the catalog has used, and that every agent therefore needs. */
export const activeFeatureRecords = defineRecordKind({
  name: 'features/active',
  schema: Type.Object({ feature: Type.String() }),
  path: (feature: string) => feature,
  idOf: ({ feature }) => [feature] as const,
  standIn: ({ id }) => ({ feature: id }),
  retention: { isEssential: true },
});

/** The pause of a mesh that was restored from an off-site backup. See `core/outside-pause.ts`. */
export const outsidePauseRecord = defineRecordKind({
  name: 'settings/outside-pause',
  schema: OutsidePause,
  topics: ['members'],
});

/** The subnet allocated to each host. The `network` module writes it. */
export const subnetRecords = defineRecordKind({
  name: 'subnets',
  schema: SubnetRecord,
  path: (hostId: HostId) => hostId,
  idOf: (allocation) => [allocation.hostId] as const,
  retention: { isEssential: true },
  topics: ['hosts'],
});

/** The replicas that stewards have awarded to workers. */
export const assignmentRecords = defineRecordKind({
  name: 'assignments',
  schema: WorkerAssignment,
  path: (hostId: HostId, containerId: ContainerId) => `${hostId}/${containerId}`,
  idOf: ({ hostId, containerId }) => [hostId, containerId] as const,
  retention: { isEssential: true },
});

/** The apps whose replicas have left a worker. They are kept as long as its history of usage. */
export const pastAssignmentRecords = defineRecordKind({
  name: 'pastassignments',
  schema: PastAssignment,
  path: (hostId: HostId, appUid: string) => `${hostId}/${appUid}`,
  idOf: ({ hostId, appUid }) => [hostId, appUid] as const,
  retention: { maxAgeMs: 31 * 86_400_000 },
});
