import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { nextTick } from '../../../protocol/schedule.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import type { Log } from '../../foundation/lib/log.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { isVolumeWork } from '../volumes/core/operations.ts';
import { copyRecords, stewardKeyOf, volumeRecords } from '../volumes/records.ts';
import { dropOrphans, dueSnapshot } from './core/schedules.ts';
import { scheduleRecords, tickRecords } from './records.ts';

const actor: Actor = { id: 'schedule', role: 'admin' };
const REFUSED_RETRY_MS = 10_000;

export type SchedulerDeps = CatalogServices &
  HostsServices &
  OperationsServices & { readonly hostId: HostId; readonly clock: Clock; readonly log: Log };

const stackIn = (recordKey: string): string => recordKey.split('/')[1] ?? '';

/** Starts scheduled snapshots, and deletes unused ticks and schedules, on the steward of a stack's volumes. */
export function runSchedules(deps: SchedulerDeps): void {
  const { controllers, runningOperations, hostChanges, catalog, view, steward, commands, clock, log } = deps;
  const records = catalogViewOf(catalog);
  const schedulesOf = (stack: string) => catalog.keys(scheduleRecords.prefix(stack));
  const kinds = [scheduleRecords, tickRecords, volumeRecords];
  controllers.define({
    name: 'snapshot-schedules',
    watches: [
      watchRecords(catalog, [...kinds, copyRecords], (key) => schedulesOf(stackIn(key))),
      runningOperations.watch(isVolumeWork, ({ stack, state }) => (state === 'running' ? [] : schedulesOf(stack))),
      watch(hostChanges.liveness),
    ],
    keys: () => catalog.keys(scheduleRecords.prefix()),
    stewardKey: (key) => stewardKeyOf(stackIn(key)),
    requires: ['synced'],
    debounceMs: 1_000,
    async reconcile(key, signal) {
      const stored = scheduleRecords.owns(key) ? records.get(key) : undefined;
      if (stored === undefined) return;
      const nowMs = clock.nowMs();
      const command = dueSnapshot(records, stored, view.liveHostIds(), nowMs);
      if (command === undefined) return { requeueAfterMs: (nextTick(stored.schedule, nowMs) ?? Infinity) - nowMs };
      const context = { actor, signal: AbortSignal.any([signal, deadlineAfter(limits.apiCommandMs)]) };
      await commands.run(command, context).catch((error: unknown) => {
        // A team's own limits are no failure of the mesh. The team is notified of the overdue snapshot.
        if (!(error instanceof ShoalError && ['quota-exceeded', 'conflict'].includes(error.code))) throw error;
        log.warn({ key, error }, 'a scheduled snapshot was refused; will retry');
      });
      return { requeueAfterMs: REFUSED_RETRY_MS };
    },
  });
  controllers.define({
    name: 'snapshot-orphans',
    watches: [watchRecords(catalog, [...kinds, stackRecords], (key) => [stackIn(key)])],
    keys: () => [scheduleRecords, tickRecords].flatMap((kind) => catalog.keys(kind.prefix()).map(stackIn)),
    stewardKey: stewardKeyOf,
    requires: ['synced'],
    // A schedule can arrive before its stack.
    debounceMs: 10_000,
    reconcile: (stack) => steward.change(stewardKeyOf(stack), () => dropOrphans(records, stack)),
  });
}
