import { WORKER_MEMORY_LABEL } from '../../../protocol/foundation/worker-labels.ts';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { WorkerAssignment } from '../../../protocol/schemas/foundation/worker.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import { intentOf } from '../../foundation/hosts/core/hosts.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { assignmentRecords, hostIntentRecords, pastAssignmentRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { sortedByKey } from '../../foundation/lib/core/order.ts';
import { repairAssignments } from './core/stale-assignments.ts';
import type { HostCalls } from './host-calls.ts';

type AssignmentsDeps = CatalogServices &
  HostsServices &
  EventsServices & { readonly clock: Clock; readonly hostId: HostId };

/** How many containers without an assignment one run removes. A worker can report a thousand. */
const REMOVALS_MAX = 16;

/** Deletes the assignments of containers that are gone, removes containers that have none, and records each worker's first memory size. */
export function defineAssignments(deps: AssignmentsDeps, hostCalls: HostCalls): void {
  const { catalog, view, hostChanges, steward, clock } = deps;
  const { workers } = hostChanges;
  const differences = new Map<string, ReadonlyMap<ContainerId, number>>();
  const ifWorker = (hostId: string) => (view.isWorker(hostId) ? [hostId] : []);
  const hostOf = (key: string) => key.split('/')[1] ?? '';

  deps.controllers.define({
    name: 'worker-assignments',
    watches: [
      watchRecords(catalog, [assignmentRecords], (key) => [hostOf(key)]),
      watch(hostChanges.record, ({ hostId }) => ifWorker(hostId)),
      watch(hostChanges.status, ifWorker),
    ],
    keys: () => new Set([...view.hostIds().flatMap(ifWorker), ...catalog.keys(assignmentRecords.prefix()).map(hostOf)]),
    stewardKey: (hostId) => hostIntentRecords.key(hostId as HostId),
    requires: ['synced', 'host-records', 'majority'],
    debounceMs: 1_000,
    forget: (hostId) => void differences.delete(hostId),
    async reconcile(key, signal) {
      const hostId = key as HostId;
      const assignments = view.assignmentsOn(hostId);
      const remove = (ended: readonly WorkerAssignment[]) =>
        steward.changeRows(assignmentRecords.prefix(hostId), () => [
          ...ended.map(({ containerId }) => ({ key: assignmentRecords.key(hostId, containerId), value: undefined })),
          ...[...new Map(ended.map((each) => [each.appUid, each])).values()].map(({ stack, app, appUid }) => ({
            key: pastAssignmentRecords.key(hostId, appUid),
            value: { hostId, stack, app, appUid },
          })),
        ]);
      if (view.isEvicted(hostId)) return remove(assignments);
      const record = isReachable(view.effectiveStatusOf(hostId)) ? workers.reportedBy(hostId) : undefined;
      const reported = record?.engine.state === 'ready' ? record.containers.map(({ id }) => id) : undefined;
      const repairs = repairAssignments(assignments, reported, differences.get(key) ?? new Map(), clock.nowMs());
      differences.set(key, repairs.differsSinceMs);
      await remove(assignments.filter(({ containerId }) => repairs.ended.includes(containerId)));
      const memoryBytes = record && view.recordOf(hostId)?.capacity.memoryBytes;
      if (memoryBytes) await recordMemory(deps, hostId, memoryBytes);
      if (repairs.unassigned.length > 0) workers.distrusted.emit(hostId, 'containers');
      // A refusal is audited above, and is no failure of this member.
      const ids = repairs.unassigned.slice(0, REMOVALS_MAX);
      await Promise.allSettled(ids.map((id) => hostCalls.power(hostId, id, 'remove', { why: 'surplus', signal })));
      return { requeueAfterMs: repairs.nextAtMs - clock.nowMs() };
    },
  });

  workers.distrusted.on((hostId, claim) => {
    if (claim !== 'memory' || !view.isSteward(deps.hostId, hostIntentRecords.key(hostId))) return;
    const size = formatBytes(workers.reportedBy(hostId)?.capacity.memoryBytes ?? 0);
    const message = msg('workers.memory-grew', { host: view.nameOf(hostId), size });
    deps.events.record({ kind: 'host.memory-ignored', host: hostId, message });
  });
}

const recordMemory = ({ catalog, steward }: AssignmentsDeps, hostId: HostId, memoryBytes: number): Promise<void> =>
  steward.change(hostIntentRecords.key(hostId), () => {
    const intent = intentOf(catalogViewOf(catalog), hostId);
    if (WORKER_MEMORY_LABEL in intent.labels) return [];
    const labels = sortedByKey({ ...intent.labels, [WORKER_MEMORY_LABEL]: String(Math.ceil(memoryBytes / 1024 ** 2)) });
    return [{ key: hostIntentRecords.key(hostId), value: { ...intent, labels } }];
  });
