import { errors, ShoalError } from '../../../protocol/errors.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { DeployRecord } from '../../../protocol/schemas/stacks/deploy.ts';
import { isStackOperation } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { PROBATION_MS } from '../../../protocol/stacks/deploy-history.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { REPORT_DELAY_MS } from '../../workloads/apps/core/rollout/probation.ts';
import { deployStateOf, previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { type Crash, findCrash, pausesOnFailure } from './core/crashes.ts';
import { currentDeployOf, lastGoodDeployOf, originOf, storedDeploysOf, withDeploy } from './core/history.ts';
import type { StackRun } from './core/operation-types.ts';
import { deploysOf, resultWrites } from './core/push-states.ts';
import { operationActor } from './core/stack-actor.ts';
import { deployStateWrite, runningOperationOf } from './core/stacks.ts';
import type { StacksDeps } from './deps.ts';
import { versionOverridesOf } from './overrides.ts';
import { planDeploy } from './plan/plan-deploy.ts';
import type { DeployCommand } from './plan/stages.ts';
import { hasHalf } from './stack-controllers.ts';
import { readChanges } from './stored-changes.ts';

const CHECK_MS = 2_000;
const DETAIL_LENGTH = 2_048;

const isDeploying = (operation: OperationRecord): operation is StackRun =>
  isStackOperation(operation) || operation.kind === 'push';

/** Stores the result of each deploy, and fails and undoes one whose app crashes soon after its end. The key is the name of a stack. */
export function watchDeploys(deps: StacksDeps): void {
  const { controllers, catalog, runningOperations } = deps;
  const nameIn = (key: string) => key.slice(stackRecords.prefix().length);
  controllers.define({
    name: 'stack-deploys',
    stewardKey: stackRecords.key,
    requires: ['synced', 'connected'],
    debounceMs: 10,
    watches: [
      watchRecords(catalog, [stackRecords], (key) => [nameIn(key)]),
      runningOperations.watch(isDeploying, ({ stack, state }) => (state === 'running' ? [] : [stack])),
    ],
    keys: () => catalog.keys(stackRecords.prefix()).map(nameIn),
    reconcile: (stack, signal) => check(deps, stack, signal),
  });
}

/** Finds an app that a deploy has changed, and that has crashed since. */
export function crashOf({ records, view, clock }: StacksDeps, stack: string, deploy: DeployRecord): Crash | undefined {
  const containers = records
    .list(appRecords.prefix(stack))
    .flatMap(({ value }) => view.containersOf(stack, value.name));
  return findCrash(records, stack, deploy, containers, (atMs) => elapsedMs(clock, atMs));
}

async function check(deps: StacksDeps, stack: string, signal: AbortSignal): Promise<Result> {
  const { records, steward, mesh, clock } = deps;
  const key = stackRecords.key(stack);
  // After a partition, an operation may arrive before the newer history that this would overwrite.
  const isBehind = !mesh.hasEveryRecord();
  const results = () => resultWrites(records, stack, clock.nowMs());
  if (!isBehind && results().length > 0) await steward.change(key, results);
  const watched = deploysOf(records, stack).filter(
    ({ state, undoneBy, apps = [], finishedAt = '' }) =>
      state === 'succeeded' &&
      undoneBy === undefined &&
      apps.length > 0 &&
      Math.abs(elapsedMs(clock, finishedAt)) <= PROBATION_MS + REPORT_DELAY_MS,
  );
  // A minority would undo what the majority may have replaced.
  if (hasHalf(deps)) {
    for (const deploy of watched.toReversed()) {
      const crash = crashOf(deps, stack, deploy);
      if (crash !== undefined) await steward.change(key, () => failureWrites(deps, stack, deploy, crash));
    }
    await undoCrashed(deps, stack, signal);
  }
  const isDue = watched.length > 0 || deployStateOf(records, stack)?.crashedId || (isBehind && results().length > 0);
  return isDue ? { requeueAfterMs: CHECK_MS } : undefined;
}

/** Marks a deploy as failed, which also raises the alert. `crashedId` lets any steward go on from there. */
function failureWrites(deps: StacksDeps, stack: string, deploy: DeployRecord, { app, reason }: Crash): Write[] {
  const { records, events } = deps;
  const { id, number, operationId, finishedAt } = deploy;
  const state = deployStateOf(records, stack);
  if (state === undefined || operationId === undefined || !state.retained.includes(operationId)) return [];
  const changes = readChanges(deps, stack, operationId);
  const isPaused = !changes.rollsBack || pausesOnFailure(records, stack, changes, app);
  const isUndone = !isPaused && deploy.rollbackTo === undefined && previewParentOf(records, stack) === undefined;
  const failed = { state: 'failed', finishedAt, ...toDetail(reason, DETAIL_LENGTH) } as const;
  const history = withDeploy(storedDeploysOf(records, stack), id, failed);
  const message = msg('stacks.event-deploy-failed', { stack, number, reason });
  return [
    deployStateWrite(records, stack, { ...state, ...(isUndone && { crashedId: operationId }) }, undefined, history),
    events.writeOf({ kind: 'stack.deploy-failed', message, stack }),
  ];
}

/** Rolls back the deploy that has crashed, or records why not. The rollback removes `crashedId`, as any new deploy does. */
async function undoCrashed(deps: StacksDeps, stack: string, signal: AbortSignal): Promise<void> {
  const { records, steward } = deps;
  const { crashedId } = deployStateOf(records, stack) ?? {};
  if (crashedId === undefined || runningOperationOf(records, stack) !== undefined) return;
  const refusal = await failureOf(rollBack(deps, stack, crashedId, signal));
  if (refusal === undefined) return;
  if (errors[refusal.code].retryable || signal.aborted) throw refusal;
  await steward.change(stackRecords.key(stack), () => refusalWrites(deps, stack, crashedId, refusal.codedMessage));
}

/** Starts the rollback with the rights that the failed deploy would have now, as the undo steps of its operation do. @throws ShoalError */
async function rollBack(deps: StacksDeps, stack: string, id: string, signal: AbortSignal) {
  const { records, runner, clock } = deps;
  const operation = readOperation(records, id);
  const isCurrent = currentDeployOf(records, stack)?.operationId === id && versionOverridesOf(deps, stack).length === 0;
  if (!isCurrent || operation === undefined || !isStackOperation(operation))
    throw new ShoalError('conflict', msg('stacks.changed-since-deploy'));
  if (lastGoodDeployOf(records, stack) === undefined)
    throw new ShoalError('conflict', msg('stacks.no-good-deploy', { stack }));
  const context = { actor: operationActor(records, operation, clock.nowMs()), signal };
  await runner.run(await automaticRollbackCommand(deps, stack, context), context);
}

/** Plans the return to the last good deploy. No user sees the plan, and a visitor may have caused the crash, so it opens no route. */
async function automaticRollbackCommand(deps: StacksDeps, stack: string, context: PlanContext): Promise<DeployCommand> {
  const options = { cause: 'automatic-rollback', rollback: false } as const;
  const planned = await planDeploy(deps, stack, { kind: 'rollback', to: undefined, options }, context);
  const { risks = [], deploy = 0 } = await planned.describe();
  const blocking = risks.find(({ kind }) => kind === 'access-loosened' || kind === 'overrides-unknown');
  if (blocking)
    throw new ShoalError('conflict', msg('stacks.rollback-needs-user', { stack, risk: fromDetail(blocking) }));
  // Earlier automatic rollbacks are not listed for long, so it names the deploy that they have repeated.
  const rollbackTo = originOf(storedDeploysOf(deps.records, stack), deploy);
  return { ...(await planned.command(risks.map(({ id }) => id))), rollbackTo };
}

function refusalWrites({ records }: StacksDeps, stack: string, crashedId: string, reason: Message): Write[] {
  const state = deployStateOf(records, stack);
  const history = storedDeploysOf(records, stack);
  if (state?.crashedId !== crashedId) return [];
  const { crashedId: _decided, ...rest } = state;
  const { id = '', detail = '', codedDetail } = history.find(({ operationId }) => operationId === crashedId) ?? {};
  const lines = [fromDetail({ detail, codedDetail }), msg('stacks.not-rolled-back', { reason })];
  const explained = { codedDetail: undefined, ...toDetail(msg('common.lines', { lines }), DETAIL_LENGTH) };
  return [deployStateWrite(records, stack, rest, undefined, withDeploy(history, id, explained))];
}
