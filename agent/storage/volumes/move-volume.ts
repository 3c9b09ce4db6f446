import type { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { OUTAGE_MS } from '../../foundation/operations/core/steps.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf, STOPS_APPS, USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
import { replicasLock, whyMustKeepRunning } from '../../workloads/apps/core/planned-stops.ts';
import type { VolumesContext } from './context.ts';
import { copiesMadeBy, currentCopy, hasTakenEffect } from './core/copies.ts';
import { changeCopies } from './core/copy-writes.ts';
import { isContainerOf } from './core/mounts.ts';
import type { MoveInput, VolumeMove } from './core/operations.ts';
import { volumeMove } from './core/operations.ts';
import { type MoveSource, notStarted } from './move-source.ts';
import { isOutage } from './retry-timeouts.ts';
import {
  activeUsesOf,
  defineVolumeOperation,
  failureOn,
  isBrieflyDown,
  type VolumeSteps,
  waitForApps,
} from './volume-steps.ts';
import { defineVolumeTask } from './volume-task.ts';
import type { VolumeTasks } from './volume-tasks.ts';

/** How often a move begins, if outages interrupt it. */
const ROUNDS_MAX = 3;
/** The mesh has noticed by then that a host or its Docker engine is down. */
const NOTICE_MS = 10_000;

const checkTask = { ...defineVolumeTask('volumes.check-move', volumeMove), isResumable: true };
const copyTask = { ...defineVolumeTask('volumes.copy-live', volumeMove), isResumable: true };
/** It is not resumable: only discarding the copies tells all hosts that the hand-over is off. */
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
      const { operation: move } = steps;
      const { toHostId, toHostName } = move.input;
      steps.op.atEnd(({ problem }) => (problem ? withdrawals(context, move) : []));
      for (let round = 1; ; round++) {
        const failure = await failureOf(copyAndHandOver(context, steps, round));
        if (failure === undefined) break;
        if (round === ROUNDS_MAX || !isOutage(failure)) throw failure;
        await steps.op.step(inRound(`wait-for-hosts ${toHostName}`, round), (step) =>
          waitForHosts(context, step, move, failure),
        );
      }
      await waitForApps(context, steps, {
        hostId: toHostId,
        hostName: toHostName,
        hasSwitched: () => hasSwitched(context, move),
        notHealthy: (reason) => msg('volumes.not-healthy', { host: toHostName, reason }),
      });
    },
  });
}

/** A worker starts its apps again when it sees that the move has failed. Unlike a member, it cannot know whether the switch was made. */
function withdrawals({ records, view }: VolumesContext, move: VolumeMove): Write[] {
  if (view.abilitiesOf(move.hostId).canRunDataTasks || hasTakenEffect(records, move)) return [];
  const sources = move.input.volumes.flatMap((volume) => currentCopy(records, move.stack, volume) ?? []);
  return changeCopies(records, ...sources.map((copy) => ({ do: 'withdraw', copy }) as const));
}

const inRound = (name: StepName, round: number): StepName => (round === 1 ? name : `${name} (${round})`);

/** After a failure, the apps run on the source, and the next round continues with the copies that are left. */
async function copyAndHandOver(context: VolumesContext, steps: VolumeSteps<MoveInput>, round: number): Promise<void> {
  const { op, operation: move, onHost } = steps;
  const { hostName, toHostName } = move.input;
  if (round > 1) await steps.prepareAgain(inRound(`prepare-host ${hostName}`, round));
  await onHost(inRound(`check-target ${toHostName}`, round), checkTask);
  await onHost(inRound(`copy-live ${toHostName}`, round), copyTask);
  if (move.locks?.some((lock) => lock.startsWith(replicasLock(''))))
    await op.step(inRound('wait-for-replicas', round), (step) => waitForReplicas(context, step, move));
  await onHost(inRound(`stop-and-hand-over ${toHostName}`, round), handOverTask, STOPS_APPS);
}

/** Waits until both hosts and their Docker engines respond again. @throws ShoalError the failure, if they do not */
async function waitForHosts(context: VolumesContext, step: StepScope, move: VolumeMove, failure: ShoalError) {
  const { view, stateOf } = context;
  step.setFacts({ hasStoppedApps: false });
  const away = () =>
    [move.hostId, move.input.toHostId].find(
      (id) => stateOf(id) !== 'up' || view.recordOf(id)?.engine.state !== 'ready',
    );
  const areBack = () => {
    const hostId = away();
    if (hostId !== undefined && stateOf(hostId) !== 'up' && !isBrieflyDown(context, hostId)) throw failure;
    return hostId === undefined;
  };
  const what = () => msg('operations.waiting-for-host', { host: view.nameOf(away() ?? move.hostId) });
  await step.sleep(msg('operations.retrying', { reason: failure.codedMessage }), NOTICE_MS);
  if (await failureOf(step.wait(what, areBack, { timeoutMs: OUTAGE_MS }))) throw failure;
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
  await step.wait(
    () => blocker() ?? msg('catalog.not-synced'),
    () => blocker() === undefined,
    USUAL_TIMEOUT,
  );
}

/** A new steward may not know of the switch yet. @throws ShoalError create-failed if the target has given its copies back */
function hasSwitched(context: VolumesContext, move: VolumeMove): boolean {
  const { records } = context;
  if (hasTakenEffect(records, move)) return true;
  if (copiesMadeBy(records, move).some(({ state }) => state !== 'deleted')) return false;
  throw notStarted(move, failureOn(context, move, move.input.toHostId) ?? msg('volumes.start-refused'));
}
