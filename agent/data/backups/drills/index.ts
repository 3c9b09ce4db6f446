import { msg } from '../../../../protocol/messages/message.ts';
import { isCopyName } from '../../../../protocol/stacks/internal-names.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import { problemCheck, timedProblemCheck } from '../../../foundation/hosts/extension-points.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { operationKind } from '../../../foundation/operations/extension-points.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { drillAdmin } from '../restore/temporary-fork.ts';
import { scheduleKeyOf, scheduleRecords, stackIn } from '../schedules/records.ts';
import { hasCopy, runningDrillsOf, sourceOfLeftover, startDrill } from './core/decisions.ts';
import { nextDrillMs } from './core/results.ts';
import { awaitsFirstBackup, backupToProve, type DrillsDeps, defineDrill } from './drill.ts';
import { findFailedDrills, findMissedDrills } from './problems.ts';
import { DRILLS_STEWARD_KEY, drillRecords } from './records.ts';

const REMOVAL_RETRY_MS = 5 * 60_000;
const FIRST_BACKUP_POLL_MS = 10_000;

const startCommand = defineCommand('drill.start', {
  action: 'backup.restore',
  resource: ({ stack }) => ({ type: 'stack', stack }),
  stewardKey: () => DRILLS_STEWARD_KEY,
  references: ({ stack }) => [stackRecords.key(stack), scheduleKeyOf(stack)],
  decide: startDrill,
  event: ({ stack }) => ({ kind: 'drill.requested', message: msg('drills.event-started', { stack }), stack }),
});

export const drillsModule = {
  records: [drillRecords],
  commands: [startCommand],
  adds: { problemCheck, timedProblemCheck, backupExists: commandCheck('drill.start'), drill: operationKind('drill') },
};

/** Starts the drills that are due, and removes the copies that drills, table restores and updates have left, as after a partition. */
function runDrills({ controllers, catalog, records, runningOperations, commands, runner, clock }: DrillsDeps): void {
  const isWanted = (stack: string) => isCopyName(stack) || records.get(scheduleKeyOf(stack))?.drill !== undefined;
  controllers.define({
    name: 'drills',
    watches: [
      // A failed removal changes the record of its copy, and must not be repeated at once.
      watchRecords(catalog, [scheduleRecords, stackRecords], (key) =>
        records.get(scheduleKeyOf(stackIn(key)))?.drill ? [stackIn(key)] : [],
      ),
      runningOperations.watch(hasCopy, ({ state }) => (state === 'running' ? [] : 'all')),
    ],
    keys: () => catalog.keys(stackRecords.prefix()).map(stackIn).filter(isWanted),
    stewardKey: () => DRILLS_STEWARD_KEY,
    requires: ['synced', 'majority', 'resumed'],
    async reconcile(stack, signal): Promise<Result> {
      const context = { actor: drillAdmin, isAutomatic: true, signal };
      if (sourceOfLeftover(records, stack) !== undefined) {
        await runner.run({ kind: 'stack.delete', stack, volumes: true }, context);
        return { requeueAfterMs: REMOVAL_RETRY_MS };
      }
      const leftMs = nextDrillMs(records, stack) - clock.nowMs();
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      if (awaitsFirstBackup(records, stack, clock.nowMs())) return { requeueAfterMs: FIRST_BACKUP_POLL_MS };
      if (runningDrillsOf(records).every((drill) => drill.stack !== stack))
        await commands.run({ kind: 'drill.start', stack }, context);
    },
  });
}

/** Creates the operation that proves backups by restoring them, and its schedule. */
export function createDrillsModule(base: Omit<DrillsDeps, 'records'>) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  runDrills(deps);
  const adds: Implementations<typeof drillsModule.adds> = {
    problemCheck: findFailedDrills,
    timedProblemCheck: findMissedDrills,
    backupExists(command) {
      checkResumed(deps.records);
      backupToProve(deps.records, command.stack, command);
    },
    drill: defineDrill(deps),
  };
  return { adds };
}
