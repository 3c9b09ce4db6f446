import { msg } from '../../../protocol/messages/message.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { STOPS_APPS } from '../../foundation/operations/steps.ts';
import { replicasLock, whyMustKeepRunning } from '../../workloads/apps/core/planned-stops.ts';
import type { VolumesContext } from './context.ts';
import { copiesMadeBy, hasTakenEffect } from './core/copies.ts';
import { isContainerOf } from './core/mounts.ts';
import type { VolumeMove } from './core/operations.ts';
import { volumeMove } from './core/operations.ts';
import { type MoveSource, notStarted } from './move-source.ts';
import { activeUsesOf, defineVolumeOperation, failureOn, waitForApps } from './volume-steps.ts';
import { defineVolumeTask } from './volume-task.ts';
import type { VolumeTasks } from './volume-tasks.ts';

const checkTask = defineVolumeTask('volumes.check-move', volumeMove);
const copyTask = defineVolumeTask('volumes.copy-live', volumeMove);
const handOverTask = defineVolumeTask('volumes.hand-over', volumeMove);

/** Moves volumes to another host. The whole hand-over is one task, so the apps are never stopped while they wait for the steward. */
export function moveVolumes(context: VolumesContext, tasks: VolumeTasks, source: MoveSource): OperationKind {
  tasks.serve(checkTask, (task) => source.check(task));
  tasks.serve(copyTask, (task) => source.copy(task));
  tasks.serve(handOverTask, (task) => source.handOver(task));
  return defineVolumeOperation(context, volumeMove, {
    plan: ({ toHostName }) => [
      `check-target ${toHostName}`,
      `copy-live ${toHostName}`,
      `stop-and-hand-over ${toHostName}`,
      `wait-for-apps ${toHostName}`,
    ],
    retry: ({ input: { toHostId } }, volume) => ({ kind: 'volume.move', ...volume, toHostId }),
    async run(steps) {
      const { op, operation: move, onHost } = steps;
      const { toHostId, toHostName } = op.input;
      await onHost(`check-target ${toHostName}`, checkTask);
      await onHost(`copy-live ${toHostName}`, copyTask);
      if (move.locks?.some((lock) => lock.startsWith(replicasLock(''))))
        await op.step('wait-for-replicas', (step) => waitForReplicas(context, step, move));
      await onHost(`stop-and-hand-over ${toHostName}`, handOverTask, STOPS_APPS);
      await waitForApps(context, steps, {
        hostId: toHostId,
        hostName: toHostName,
        hasSwitched: () => hasSwitched(context, move),
        notHealthy: (reason) => msg('volumes.not-healthy', { host: toHostName, reason }),
      });
    },
  });
}

/** Waits until the apps with a primary can spare the replicas that the move stops. */
async function waitForReplicas(context: VolumesContext, step: StepScope, move: VolumeMove): Promise<void> {
  const { records, view } = context;
  const blocker = () => {
    if (view.recordOf(move.hostId) === undefined) return msg('catalog.not-synced');
    const [what] = activeUsesOf(context, move).flatMap((use) => {
      const all = view.containersOf(move.stack, use.app.name);
      const own = all.filter((each) => isContainerOf(use, each));
      return own.flatMap((each) => whyMustKeepRunning(records, each, all, { moveId: move.id }) ?? []);
    });
    return what && msg('roles.waiting', { what });
  };
  await step.wait(blocker, () => blocker() === undefined);
}

/** A new steward may not know of the switch yet. @throws ShoalError create-failed if the target has given its copies back */
function hasSwitched(context: VolumesContext, move: VolumeMove): boolean {
  const { records } = context;
  if (hasTakenEffect(records, move)) return true;
  if (copiesMadeBy(records, move).some(({ state }) => state !== 'deleted')) return false;
  throw notStarted(move, failureOn(context, move, move.input.toHostId) ?? msg('volumes.start-refused'));
}
