import { ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { type Drill, drillLimits } from '../../../../protocol/schemas/data/drill.ts';
import { isStackOperation } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import { outsidePauseRecord } from '../../../foundation/hosts/records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { isTransient } from '../../../foundation/operations/journal.ts';
import type { StackRun } from '../../../stacks/deploys/core/operation-types.ts';
import { appsOf } from '../../../stacks/deploys/core/progress.ts';
import { DRILL_ACTOR_ID } from '../../../stacks/deploys/core/stack-actor.ts';
import { runningOperationOf } from '../../../stacks/deploys/core/stacks.ts';
import { deployStateOf, forkOf } from '../../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { HEALTHY_DEADLINE_MS } from '../../../workloads/runtime/core/startup.ts';
import { forkActorOf } from '../../forks/core/forks.ts';
import { runningPrune } from '../offsite/maintenance.ts';
import { about, storedStackOf } from '../stacks/core/saved-stack.ts';
import type { StackBackupsDeps } from '../stacks/deps.ts';
import { openStack } from '../stacks/plan-restore.ts';
import { drillWrite, isNext, queueWrites, whyUnprovable, withResult } from './core/decisions.ts';
import { activeDrillOf, drilledStacks, hasStack, nextDrillMs } from './core/history.ts';
import { DRILLS_STEWARD_KEY, drillRecords, drillScheduleRecords } from './records.ts';

const POLL_MS = 1_000;
const DRILL_HOURS_MAX = 12;
/** For this long, a drill starts again after an error that says nothing about its backup. */
const RETRIED_MS = 15 * 60_000;
/** A drill leaves this much of a host's disk to production. */
const SPARE_BYTES = 1024 ** 3;

const toNotices = (messages: readonly Message[]) => messages.map((each) => toDetail(each, drillLimits.noticeLength));

/** Runs the drills of each stack, and removes their copies. All state is in the catalog, so any steward can continue. */
export function runDrills(deps: StackBackupsDeps): void {
  const { controllers, catalog, records } = deps;
  const nameIn = (key: string) => key.split('/')[1] ?? '';
  const sourceOf = (name: string) =>
    [forkOf(records, name) ?? []].flat().flatMap(({ drill, source }) => (drill ? source : []));
  controllers.define({
    name: 'drills',
    watches: [
      watchRecords(catalog, [drillRecords, drillScheduleRecords], (key) => [nameIn(key)]),
      watchRecords(catalog, [stackRecords], (key) => sourceOf(nameIn(key))),
      watchRecords(catalog, [stackRecords], (key) =>
        records.get(drillScheduleRecords.key(nameIn(key))) ? [nameIn(key)] : [],
      ),
      watchRecords(catalog, [outsidePauseRecord]),
    ],
    keys: () => [...drilledStacks(records), ...catalog.keys(stackRecords.prefix()).map(nameIn).flatMap(sourceOf)],
    stewardKey: () => DRILLS_STEWARD_KEY,
    requires: ['synced', 'host-records', 'majority'],
    async reconcile(stack, signal): Promise<Result> {
      const isRemoving = await removeCopies(deps, stack, signal);
      const drill = activeDrillOf(records, stack);
      if (drill !== undefined) await advance(deps, drill, isRemoving, signal);
      return drill !== undefined || isRemoving ? { requeueAfterMs: POLL_MS } : followSchedule(deps, stack);
    },
  });
}

async function followSchedule({ records, steward, clock }: StackBackupsDeps, stack: string): Promise<Result> {
  const key = drillScheduleRecords.key(stack);
  if (records.get(key) === undefined) return;
  if (!hasStack(records, stack))
    return steward.change(DRILLS_STEWARD_KEY, () => (hasStack(records, stack) ? [] : [{ key, value: undefined }]));
  const leftMs = nextDrillMs(records, stack) - clock.nowMs();
  if (leftMs > 0) return leftMs === Infinity ? undefined : { requeueAfterMs: leftMs };
  await steward.change(DRILLS_STEWARD_KEY, () =>
    activeDrillOf(records, stack) ? [] : queueWrites(records, stack, {}, clock.nowMs()),
  );
}

/** Removes the forks that drills of a stack have created and no longer need. Returns whether there are any. */
async function removeCopies({ records, runner }: StackBackupsDeps, stack: string, signal: AbortSignal) {
  const active = activeDrillOf(records, stack);
  const copies = records
    .list(stackRecords.prefix())
    .filter(({ value: { fork } }) => fork?.source === stack && fork.drill !== undefined)
    .filter(({ value: { fork } }) => active?.phase !== 'restoring' || fork?.drill !== active.number);
  const context = { actor: { id: DRILL_ACTOR_ID, role: 'admin' }, isAutomatic: true, signal } as const;
  for (const stack of copies.map(({ value }) => value.name)) {
    const { kind, problem } = runningOperationOf(records, stack) ?? {};
    if (forkOf(records, stack)?.drill === undefined || kind === 'stack-remove' || problem !== undefined) continue;
    await runner.run({ kind: 'stack.delete', stack, volumes: true }, context);
  }
  return copies.length > 0;
}

/** Changes a drill, unless it has left its phase meanwhile, as by a cancellation. */
const update = (
  { records, steward }: StackBackupsDeps,
  { stack, number, phase }: Drill,
  change: (drill: Drill) => Drill | false,
) =>
  steward.change(DRILLS_STEWARD_KEY, () => {
    const current = records.get(drillRecords.key(stack, number));
    const changed = current?.phase === phase && change(current);
    return changed ? [drillWrite(changed)] : [];
  });

async function advance(deps: StackBackupsDeps, drill: Drill, isRemoving: boolean, signal: AbortSignal): Promise<void> {
  const { records, clock } = deps;
  const end = (result: 'failed' | 'cancelled', problem?: Message) =>
    update(deps, drill, (each) => withResult(each, result, clock.nowMs(), problem));
  if (drill.phase === 'removing')
    return isRemoving ? undefined : update(deps, drill, (each) => ({ ...each, phase: 'done' }));
  if (outsidePauseOf(records) !== undefined || !hasStack(records, drill.stack)) return end('cancelled');
  if (drill.phase === 'waiting') {
    if (isRemoving || runningPrune(deps) || !isNext(records, drill)) return;
    const startedAt = timestamp({ nowMs: clock.nowMs() });
    return update(deps, drill, (each) => isNext(records, each) && { ...each, phase: 'restoring', startedAt });
  }
  const ageMs = elapsedMs(clock, drill.startedAt ?? '');
  const operation = drill.operationId && readOperation(records, drill.operationId);
  if (operation && isStackOperation(operation) && operation.state !== 'running')
    return update(deps, drill, (each) => resultOf(deps, each, operation));
  if (ageMs > DRILL_HOURS_MAX * 3_600_000) return end('failed', msg('drills.too-slow', { hours: DRILL_HOURS_MAX }));
  if (drill.operationId !== undefined) return;
  try {
    const refusal = await startFork(deps, drill, signal);
    if (refusal !== undefined) await end('failed', refusal);
  } catch (error) {
    if (!(error instanceof ShoalError) || signal.aborted || (isTransient(error) && ageMs < RETRIED_MS)) throw error;
    await end('failed', msg('drills.not-started', { reason: error.codedMessage }));
  }
}

/** Starts the fork of a drill, or finds the one that an earlier steward has started. Returns why the backup cannot be proven. */
async function startFork(deps: StackBackupsDeps, drill: Drill, signal: AbortSignal): Promise<Message | undefined> {
  const { records, runner, platform } = deps;
  const { stack, number, copy: name, secrets = [], healthyDeadlineMs = HEALTHY_DEADLINE_MS } = drill;
  let operationId = forkOf(records, name)?.drill === number ? deployStateOf(records, name)?.operationId : undefined;
  if (operationId === undefined) {
    // It has the rights of the stack's team, so that team's quotas and grants apply.
    const context = { actor: { ...forkActorOf(records, stack), id: DRILL_ACTOR_ID }, signal };
    const saved = await openStack(deps, stack, drill.backup, context);
    await update(deps, drill, (each) => ({ ...each, backup: saved.backup.id, notices: toNotices(saved.notices) }));
    const refusal = whyUnprovable(saved, drill);
    if (refusal !== undefined) return refusal;
    const stored = storedStackOf(saved, SPARE_BYTES);
    const options = {
      name,
      secrets,
      stored,
      drill: number,
      emptyVolumes: true,
      healthyDeadlineMs,
    };
    const command = await platform.forks.command(stack, options, context);
    if (activeDrillOf(records, stack)?.phase !== 'restoring') return undefined;
    const idempotencyKey = `drill ${stack} ${drill.createdAt}`;
    ({ operationId } = await runner.run(command, {
      ...context,
      idempotencyKey,
      originalRequest: name,
      isAutomatic: true,
    }));
  }
  await update(deps, drill, (each) => ({ ...each, ...(operationId && { operationId }) }));
  return undefined;
}

function resultOf({ view, clock }: StackBackupsDeps, drill: Drill, operation: StackRun): Drill {
  const { problem, state, finishedAt = '' } = operation;
  const apps = appsOf(operation);
  const nowMs = clock.nowMs();
  // A user has cancelled the operation, or removed the copy.
  if (state === 'cancelled') return withResult(drill, 'cancelled', nowMs);
  if (problem !== undefined) {
    const failedApp = apps.find((step) => step.state === 'failed')?.name;
    return { ...withResult(drill, 'failed', nowMs, fromDetail(problem)), ...(failedApp && { failedApp }) };
  }
  const unchecked = apps
    .map(({ name }) => name)
    .filter((name) => !view.containersOf(drill.copy, name).some(({ health }) => health === 'healthy'));
  return {
    ...withResult(drill, 'passed', nowMs),
    restoreMs: Math.max(0, Date.parse(finishedAt) - Date.parse(drill.startedAt ?? '') || 0),
    notices: [...drill.notices, ...toNotices(about(unchecked, (names) => msg('drills.unchecked', { names })))],
  };
}
