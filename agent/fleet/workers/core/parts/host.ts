import { isInCluster } from '../../../../../protocol/foundation/private-cluster.ts';
import { WORKER_LABEL } from '../../../../../protocol/foundation/worker-labels.ts';
import type { Event } from '../../../../../protocol/schemas/foundation/event.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { eventRecords } from '../../../../foundation/events/records.ts';
import { intentOf } from '../../../../foundation/hosts/core/hosts.ts';
import { appsRunBy } from '../../../../foundation/hosts/core/worker-rules.ts';
import {
  activeFeatureRecords,
  assignmentRecords,
  clusterRecords,
  evictionRecords,
  hostIntentRecords,
  memberRecords,
  pastAssignmentRecords,
  supportedFeatureRecords,
} from '../../../../foundation/hosts/records.ts';
import type { WorkerScope } from '../scope.ts';
import { recordsAt, type ViewPart, type ViewRecord } from '../view-part.ts';

/** The events that a host records about itself and its containers. Others, such as `host.dead`, are for members to judge. */
const OWN_EVENT_KINDS =
  /^(container|engine|controller|events|log-source|metrics|shell)\.|^host\.(cleaned|disk-low)$|^network\.(failed|recovered)$|^volume\.(fenced|created|standby-kept)$|^volume-plugin\.(failed|ready)$/;

/** Gives a worker its own settings, and lets it report its features and events. */
export const hostPart: ViewPart = {
  records: ({ catalog, hosts, hostId }) => [
    ...overcommitOf(catalog, {
      ...hosts.recordOf(hostId)?.labels,
      ...intentOf(catalog, hostId).labels,
      [WORKER_LABEL]: 'true',
    }),
    ...recordsAt(
      catalog,
      [memberRecords, evictionRecords, hostIntentRecords, supportedFeatureRecords].map((kind) => kind.key(hostId)),
    ),
    ...catalog.list(assignmentRecords.prefix(hostId)),
    ...catalog.list(pastAssignmentRecords.prefix(hostId)),
    ...catalog.listReadable(activeFeatureRecords.prefix()),
  ],
  mayWrite(scope, { key, value }) {
    if (key === supportedFeatureRecords.key(scope.hostId)) return true;
    return eventRecords.owns(key) && isOwnEvent(scope, value as Event);
  },
};

/** Returns the clusters that set a CPU overcommit ratio for a host with these labels. */
const overcommitOf = (catalog: CatalogView, labels: Readonly<Record<string, string>>): ViewRecord[] =>
  catalog
    .listReadable(clusterRecords.prefix())
    .flatMap(({ key, value: { description: _, ...value } }) =>
      value.cpuOvercommit && isInCluster(labels, value) ? { key, value } : [],
    );

function isOwnEvent({ catalog, hostId }: WorkerScope, event: Event): boolean {
  const { source, host = hostId, stack, app, kind, actor } = event;
  if (source !== hostId || host !== hostId || !OWN_EVENT_KINDS.test(kind) || event.build !== undefined) return false;
  if (stack === undefined) return [app, actor, event.container, event.operation].every((field) => field === undefined);
  // Only the host of a shell knows when it ends. The audit log has the request that opened it.
  if (actor !== undefined && !kind.startsWith('shell.')) return false;
  return appsRunBy(catalog, hostId, { stack, app }).length > 0;
}
