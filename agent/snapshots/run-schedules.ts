import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { Clock } from '../lib/clock.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import type { Log } from '../lib/log.ts';
import { stewardKeyOf } from '../volumes/records.ts';
import { dropOrphans, dueSnapshot } from './core/schedules.ts';
import { scheduleRecords, tickRecords } from './records.ts';

const actor: Actor = { id: 'schedule', role: 'admin' };

export type SchedulerDeps = CatalogServices &
  HostsServices & { readonly hostId: HostId; readonly clock: Clock; readonly log: Log };

/** Starts the snapshots that are due in the groups that this member is the steward of. */
export async function runSchedules(deps: SchedulerDeps): Promise<void> {
  const { catalog, view, steward, commands, clock, log, hostId } = deps;
  const records = catalogViewOf(catalog);
  const all = [...records.list(scheduleRecords.prefix()), ...records.list(tickRecords.prefix())];
  for (const group of new Set(all.map(({ value }) => value.group))) {
    if (!deps.isReady() || view.stewardOf(stewardKeyOf(group)) !== hostId) continue;
    await steward.change(stewardKeyOf(group), () => dropOrphans(records, group));
    for (const { value: schedule } of records.list(scheduleRecords.prefix(group))) {
      const command = dueSnapshot(records, schedule, view.aliveIds(), clock.nowMs());
      if (command === undefined) continue;
      await commands.run(command, { actor, signal: deadlineAfter(limits.apiCommandMs) }).catch((error: unknown) => {
        if (!(error instanceof ShoalError)) throw error;
        log.warn({ group, volume: command.volume, error }, 'could not start a scheduled snapshot; retrying');
      });
    }
  }
}
