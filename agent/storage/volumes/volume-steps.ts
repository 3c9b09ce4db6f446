import assert from 'node:assert/strict';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import { isAsleep } from '../../../protocol/stacks/sleep.ts';
import { endedOf } from '../../../protocol/workloads/ended-replicas.ts';
import { stoppedOf } from '../../../protocol/workloads/stopped-replicas.ts';
import { isSettled } from '../../foundation/hosts/core/placed-container.ts';
import { OUTAGE_MS } from '../../foundation/operations/core/steps.ts';
import type { Op } from '../../foundation/operations/op.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import type { StepOptions } from '../../foundation/operations/steps.ts';
import { failureOf, LONG_TIMEOUT, STOPS_APPS } from '../../foundation/operations/steps.ts';
import { isAppStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { whyNotUp } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import { unusedVolumeWrites } from './core/cleanup-writes.ts';
import { hasTakenEffect } from './core/copies.ts';
import { isContainerOf, type Use, usesOfAll } from './core/mounts.ts';
import type { OnVolumes, VolumeOperation, VolumeOperationType } from './core/operations.ts';
import { stewardKeyOf } from './records.ts';
import type { VolumeTask } from './volume-task.ts';
import { prepareTask, recordsOfTask } from './volume-task.ts';

/** A database first replays its log. */
const HEALTHY_MS = 15 * 60_000;
/** How many members may be lost while they wait to perform an operation for a worker. */
const PERFORMERS_MAX = 3;

/** What the function of a volume operation can do once its host is prepared. */
export interface VolumeSteps<Input extends OnVolumes> {
  readonly op: Op<Input>;
  /** The operation as it was when this run began. */
  readonly operation: VolumeOperation<Input>;
  /** Runs a task on the operation's host, or on the member that performs it for a worker. The task limits its own waits. */
  onHost(name: StepName, task: VolumeTask<Input>, options?: StepOptions): Promise<void>;
  /** Prepares the host again after a task has failed. */
  prepareAgain(name: StepName): Promise<void>;
}

export interface VolumeSequence<Input extends OnVolumes> {
  /** Lists the steps after the one that prepares the host. */
  plan(input: Input): readonly StepName[];
  /** A kind that replaces data has none, because its user must confirm what would be lost now. */
  retry?(operation: VolumeOperation<Input>, volume: { readonly stack: string; readonly volume: string }): Command;
  run(steps: VolumeSteps<Input>): Promise<void>;
}

/**
 * Defines an operation on the data of volumes. Its first step prepares the host. It has no undo steps: only that host knows for sure
 * what is unfinished, and `VolumeTasks` discards it there.
 */
export function defineVolumeOperation<Input extends OnVolumes>(
  context: VolumesContext,
  type: VolumeOperationType<Input>,
  { plan, retry, run }: VolumeSequence<Input>,
): OperationKind {
  const { records, view, stateOf, performerOf } = context;
  return defineOperation(type, {
    stewardKey: ({ stack = '' }) => stewardKeyOf(stack),
    plan: ({ input }) => [`prepare-host ${input.hostName}`, ...plan(input)],
    ...(retry && {
      retry(record) {
        assert(type.is(record));
        return retry(record, { stack: record.stack, volume: record.input.volumes[0] ?? '' });
      },
    }),
    async run(op) {
      const operation = op.record;
      assert(type.is(operation));
      const { hostId } = operation;
      // A lost host may yet return with the data of a new volume.
      op.atEnd(({ problem }) =>
        problem && ['up', 'drained'].includes(stateOf(hostId)) ? unusedVolumeWrites(records, operation) : [],
      );
      // If a member is lost while it prepares a worker, another one can take its place.
      const hasStandIn = !view.abilitiesOf(hostId).canRunDataTasks;
      const performer = await op.step(
        `prepare-host ${op.input.hostName}`,
        async (step) => {
          const chosen = performerOf(hostId);
          await runTask<OnVolumes>(context, step, chosen, prepareTask, operation);
          return chosen;
        },
        {
          ...LONG_TIMEOUT,
          retry: ({ code }, attempt) =>
            code === 'host-unreachable' && hasStandIn && attempt < PERFORMERS_MAX ? 0 : undefined,
        },
      );
      await run({
        op,
        operation,
        prepareAgain: (name) =>
          op.step(name, (step) => runTask<OnVolumes>(context, step, performer, prepareTask, operation), LONG_TIMEOUT),
        onHost: (name, task, options) =>
          op.step(name, (step) => runTask(context, step, performer, task, operation), { ...LONG_TIMEOUT, ...options }),
      });
    },
  });
}

async function runTask<Input extends OnVolumes>(
  context: VolumesContext,
  step: StepScope,
  performer: HostId,
  task: VolumeTask<Input>,
  operation: VolumeOperation<Input>,
): Promise<void> {
  const result = await step
    .onHost(performer, task.hostTask, recordsOfTask(context, task, operation))
    // A host that is lost after its copies have become current has done its work.
    .catch((error: unknown) =>
      error instanceof ShoalError && hasTakenEffect(context.records, operation) ? undefined : Promise.reject(error),
    );
  if (result === undefined) return;
  const { known, summary, ...amounts } = result;
  await context.steward.merge(known);
  step.progress(amounts);
  step.summary = summary && { message: summary };
}

/** Lists the uses of an operation's volumes by apps that keep replicas running. */
export const activeUsesOf = ({ records }: VolumesContext, { stack, input }: VolumeOperation) =>
  usesOfAll(records, stack, input.volumes)
    .filter(({ app, replicas }) => replicas > 0 && !isAsleep(app) && app.state === 'active')
    .filter((use) => !isAppStopped(records, stack, use.app.name) && !staysDown(use));

/** Checks for replicas that are not started again on any host, such as a migration that has finished, or one that a user has stopped. */
function staysDown({ app, cluster, version, numbers }: Use): boolean {
  const deployment = app.deployments.find((each) => each.cluster === cluster);
  if (deployment === undefined || numbers.length === 0) return false;
  const { finished, failed } = endedOf(deployment, version.number);
  const down = [...finished, ...failed, ...stoppedOf(deployment, version.number)];
  return numbers.every((replica) => down.includes(replica));
}

/** Checks whether a host is down, but not yet for so long that operations give up on it. */
export const isBrieflyDown = ({ view, stateOf }: VolumesContext, hostId: HostId): boolean =>
  stateOf(hostId) === 'down' && view.effectiveStatusOf(hostId).hostLostMs < OUTAGE_MS;

/** Returns why the apps of an operation's volumes will not become healthy on a host. */
export function failureOn(context: VolumesContext, operation: VolumeOperation, hostId: HostId): Message | undefined {
  const { view } = context;
  if (isBrieflyDown(context, hostId)) return undefined;
  const unusable = whyNotUp(context, hostId);
  if (unusable !== undefined) return unusable;
  const uses = activeUsesOf(context, operation);
  const failed = view
    .recordOf(hostId)
    ?.containers.find((c) => c.phase === 'failed' && uses.some((use) => isContainerOf(use, c)));
  return failed?.reason && fromDetail(failed.reason);
}

interface Arrival {
  /** The host that has the volumes now. */
  readonly hostId: HostId;
  readonly hostName: string;
  /** Returns false while the switch is not known here. It may throw to end the wait. */
  hasSwitched(): boolean;
  notHealthy(reason: Message): Message;
}

/**
 * Runs the step that waits until the apps are healthy on the new host of their volumes. A user may cancel it, to release the volumes
 * of an app that keeps crashing. That does not undo the switch. @throws ShoalError container-unhealthy
 */
export async function waitForApps<Input extends OnVolumes>(
  context: VolumesContext,
  { op, operation }: VolumeSteps<Input>,
  { hostId, hostName, hasSwitched, notHealthy }: Arrival,
): Promise<void> {
  const unhealthyApps = () => {
    const settled = context.view.recordOf(hostId)?.containers.filter(isSettled) ?? [];
    const left = activeUsesOf(context, operation).filter(
      (use) => settled.filter((container) => isContainerOf(use, container)).length < use.numbers.length,
    );
    return [...new Set(left.map(({ app }) => app.name))];
  };
  const areHealthy = () => {
    const isSwitched = hasSwitched();
    const reason = failureOn(context, operation, hostId);
    if (reason !== undefined && isSwitched) throw new ShoalError('container-unhealthy', notHealthy(reason));
    return isSwitched && unhealthyApps().length === 0;
  };
  const wait = async (step: StepScope) => {
    const what = () =>
      isBrieflyDown(context, hostId)
        ? msg('operations.waiting-for-host', { host: hostName })
        : msg('volumes.waiting-for-apps', { apps: unhealthyApps() });
    const error = await failureOf(step.wait(what, areHealthy, { timeoutMs: HEALTHY_MS }));
    if (error?.code === 'timeout') throw new ShoalError('container-unhealthy', notHealthy(error.codedMessage));
    if (error !== undefined) throw error;
  };
  const failure = await failureOf(op.step(`wait-for-apps ${hostName}`, wait, STOPS_APPS));
  if (failure?.code === 'cancelled') op.note(msg('volumes.already-switched', { host: hostName }));
  if (failure !== undefined) throw failure;
}
