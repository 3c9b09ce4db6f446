import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { drillLimits } from '../../../../protocol/schemas/data/drill.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { commandCheck } from '../../../foundation/catalog/extension-points.ts';
import { checkResumed } from '../../../foundation/hosts/core/outside-pause.ts';
import type { Implementations } from '../../../foundation/lib/extensions.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { backupsOf } from '../stacks/core/saved-stack.ts';
import type { StackBackupsModuleDeps } from '../stacks/deps.ts';
import type { DrillsApi } from './api.ts';
import { cancelDrill, setSchedule, startDrill, turnOff } from './core/decisions.ts';
import { drilledStacks, drillProblems, nextDrillMs, visibleDrillsOf } from './core/history.ts';
import { DRILLS_STEWARD_KEY, drillRecords, drillScheduleRecords } from './records.ts';
import { drillRoutes } from './routes.ts';
import { runDrills } from './run-drills.ts';

type OnStack = { readonly stack: string };

/** A drill is a fork, so it needs the same permission. */
const onStack = (kind: string, describe: (stack: string) => Message) => ({
  action: 'stack.fork' as const,
  resource: ({ stack }: OnStack): Resource => ({ type: 'stack', stack }),
  stewardKey: () => DRILLS_STEWARD_KEY,
  references: ({ stack }: OnStack) => [stackRecords.key(stack), drillScheduleRecords.key(stack)],
  event: ({ stack }: OnStack) => ({ kind, message: describe(stack), stack }),
});

const commands = [
  defineCommand('drill.start', {
    ...onStack('drill.requested', (stack) => msg('drills.event-started', { stack })),
    decide: startDrill,
  }),
  defineCommand('drill.cancel', {
    route: {
      id: 'cancelDrill',
      at: 'POST /v1/stacks/:stack/drills/cancel',
      on: 'stack',
      tag: 'backups',
      summary: 'Cancel a drill',
      body: NoRequest,
    },
    ...onStack('drill.cancelled', (stack) => msg('drills.event-cancelled', { stack })),
    decide: cancelDrill,
  }),
  defineCommand('drill.schedule', {
    ...onStack('drill.scheduled', (stack) => msg('drills.event-scheduled', { stack })),
    decide: setSchedule,
  }),
  defineCommand('drill.unschedule', {
    route: {
      id: 'deleteDrillSchedule',
      at: 'DELETE /v1/stacks/:stack/drills/schedule',
      on: 'stack',
      tag: 'backups',
      summary: 'Turn drills off',
      description: 'Removes the schedule, and ends the incident of a failed drill.',
    },
    ...onStack('drill.unscheduled', (stack) => msg('drills.event-unscheduled', { stack })),
    decide: turnOff,
  }),
];

export const drillsModule = {
  records: [drillScheduleRecords, drillRecords],
  commands,
  routes: [drillRoutes],
  adds: { backupExists: commandCheck('drill.start') },
};

/** Creates the controller that proves backups by restoring them. */
export function createDrillsModule(base: StackBackupsModuleDeps) {
  const deps = { ...base, records: catalogViewOf(base.catalog) };
  const { records, clock, meshId } = deps;
  runDrills(deps);
  const drills: DrillsApi['drills'] = {
    stacks: () => drilledStacks(records),
    of(stack) {
      const [schedule, nextMs] = [records.get(drillScheduleRecords.key(stack)), nextDrillMs(records, stack)];
      return {
        stack,
        ...(schedule && { schedule }),
        ...(nextMs < Infinity && { nextAt: timestamp({ nowMs: nextMs }) }),
        drills: visibleDrillsOf(records, stack).reverse(),
        problems: drillProblems(records, stack, clock.nowMs()).map(({ kind, message }) => ({
          kind,
          ...toDetail(message, drillLimits.detailLength),
        })),
      };
    },
  };
  const adds: Implementations<typeof drillsModule.adds> = {
    backupExists: ({ stack }) => {
      checkResumed(records);
      if (backupsOf(records, { stack, meshId }, { id: '', role: 'member' }).next().done)
        throw new ShoalError('not-found', msg('stack-backups.not-found', { stack }));
    },
  };
  return { api: { drills }, adds };
}
