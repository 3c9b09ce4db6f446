import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { StackInput } from '../../../protocol/schemas/stacks/stack-operation.ts';
import type { CatalogView, Write } from '../../foundation/catalog/core/verdict.ts';
import type { Op } from '../../foundation/operations/op.ts';
import { failureOf, LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { whatIsLeftIn } from '../../workloads/apps/check-stack-empty.ts';
import { hasSettings, previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { AppStarts } from './app-starts.ts';
import type { ChangeSet } from './core/change-set.ts';
import { pausesOnFailure } from './core/crashes.ts';
import { finishWrites } from './core/finish-writes.ts';
import { storedDeploysOf } from './core/history.ts';
import { asStackRun } from './core/operation-types.ts';
import { removedAppsOf, summarizeSteps } from './core/progress.ts';
import { operationActor } from './core/stack-actor.ts';
import { isCurrent } from './core/stacks.ts';
import { restoreAdviceOf } from './data-operations.ts';
import { cleanUp, deleteApps, inTurn, objectDeletionsOf } from './delete-parts.ts';
import { addRoutes, deployAppStep, lateRoutesOf } from './deploy-app.ts';
import type { StacksDeps } from './deps.ts';
import { seedDeletionsOf } from './directories.ts';
import { forkSteps } from './extension-points.ts';
import { maskOutput } from './known-values.ts';
import { chunkRecords } from './records.ts';
import { releaseCommandStep } from './run-release-command.ts';
import { onStack, type StackStep } from './stack-step.ts';
import { readChanges } from './stored-changes.ts';
import { addUndoSteps, outcomeOfUndo } from './undo-deploy.ts';
import { crashOf } from './watch-deploys.ts';

/** Lists the steps that every user of a deploy expects. The others exist only if they have something to do. */
export function deployStepsOf({ apps, copiesData }: StackInput): StepName[] {
  const ofApps = apps.flatMap(({ name, change, hasReleaseCommand }): StepName[] => {
    if (change === 'remove') return [`delete-app ${name}`];
    return hasReleaseCommand ? [`release-command ${name}`, `deploy ${name}`] : [`deploy ${name}`];
  });
  return copiesData ? ['copy-stack', ...ofApps] : ofApps;
}

/** Returns what the operations that perform a stack's change set, or remove it, have in common. */
export const stackSequence = (deps: StacksDeps) => ({
  stewardKey: ({ stack = '' }: SequentialRecord) => stackRecords.key(stack),
  isReferenced: (view: CatalogView, record: SequentialRecord) => isCurrent(view, asStackRun(record)),
  actor: (record: SequentialRecord) => operationActor(deps.records, asStackRun(record), deps.clock.nowMs()),
  summarize: summarizeSteps,
  // After a key rotation, a new steward may get the change set before its key.
  isReady: ({ id, stack = '' }: SequentialRecord) =>
    !deps.cipher.lacksKeyFor(deps.records.get(chunkRecords.key(stack, id, 0))?.text ?? ''),
});

/** The stage *perform*: sends the change set of a deploy, a rollback, a fork or an adoption. `begin` runs its first steps, and `verify` the last that can undo it. */
export async function performDeploy(
  deps: StacksDeps,
  op: Op<StackInput>,
  begin?: (changes: ChangeSet) => Promise<void>,
  verify?: (changes: ChangeSet) => Promise<void>,
): Promise<void> {
  const changes = readChanges(deps, op.stack, op.record.id);
  const { setup, fork, document, rollsBack } = changes;
  const step = (name: StepName, work: (step: StackStep) => Promise<void>) => op.step(name, onStack(deps, work));
  op.atEnd(() => endDeploy(deps, op, changes));
  // A partition can hide a rename. The commands would then create another stack under the old name, on empty volumes.
  if (changes.apps.some(({ deploy }) => deploy.stack !== op.stack))
    throw new ShoalError('conflict', msg('renames.deploy-outdated'));
  addUndoSteps(deps, op, changes);
  await begin?.(changes);

  const copyData = (each: StackStep) => deps.extensions.one(forkSteps).copyData(each, changes);
  if (op.input.copiesData) await op.step('copy-stack', onStack(deps, copyData), LONG_TIMEOUT);
  if (setup.length > 0) await step('prepare-stack', (each) => each.perform('setup', setup));

  const failure = await failureOf(op.all(appStepsOf(deps, changes), { keepsGoing: !rollsBack }));
  if (failure !== undefined && rollsBack) throw failure;
  const routes = changes.apps.flatMap(lateRoutesOf);
  const finalize = async () => {
    if (routes.length > 0) await step('add-routes', (each) => addRoutes(each, routes));
    if (fork?.settings.length) await step('apply-settings', (each) => each.perform('settings', fork.settings));
  };
  // Without a rollback, the apps that work still get their routes.
  const lateFailure = await failureOf(finalize());
  if (failure ?? lateFailure) throw failure ?? lateFailure;

  await verify?.(changes);
  if (!op.record.isCommitted) checkNoCrash(deps, op, changes);
  await op.commit();
  const removed = removedAppsOf(asStackRun(op.record), changes);
  const kept = { networks: namesOf(document.networks), secrets: namesOf(document.secrets) };
  await inTurn(
    () => deleteApps(deps, op, removed),
    () =>
      cleanUp(deps, op, () => [
        ...objectDeletionsOf(deps, op.stack, kept),
        ...seedDeletionsOf(deps, op.stack, changes, true),
      ]),
  );
}

/** Fails a deploy if an app has crashed while the others were deployed. A first deploy or a rollback has nothing better to return to. @throws ShoalError */
function checkNoCrash(deps: StacksDeps, { stack, record }: Op<StackInput>, changes: ChangeSet): void {
  const deploy = storedDeploysOf(deps.records, stack).find(({ operationId }) => operationId === record.id);
  const canReturn =
    record.kind === 'stack-adopt' || (deploy?.previous !== undefined && deploy.rollbackTo === undefined);
  const crash = deploy !== undefined && canReturn && crashOf(deps, stack, deploy);
  if (crash && !pausesOnFailure(deps.records, stack, changes, crash.app))
    throw new ShoalError('container-exited', maskOutput(deps, stack, crash.reason));
}

const namesOf = (objects: readonly { readonly name: string }[] = []): string[] => objects.map(({ name }) => name);

/** Returns a step for each app and each release command. They start together, and each waits for its turn. */
function appStepsOf(deps: StacksDeps, changes: ChangeSet) {
  const starts = new AppStarts(deps.clock);
  return changes.document.apps.flatMap((app, index) => {
    const planned = changes.apps[index];
    const releaseCommand = changes.releaseCommands?.find((each) => each.app === app.name);
    return [
      ...(releaseCommand ? [releaseCommandStep(deps, changes, releaseCommand)] : []),
      ...(planned ? [deployAppStep(deps, changes, app, planned, starts)] : []),
    ];
  });
}

/** Says what a failure has left behind, and returns the writes that end the deploy. */
function endDeploy(deps: StacksDeps, op: Op<StackInput>, changes: ChangeSet): Write[] {
  const { records } = deps;
  const operation = asStackRun(op.record);
  const { stack, kind, problem, isCommitted } = operation;
  if (problem === undefined) return finishWrites(records, operation, { isEmpty: false });
  const { notes = [], revertedTo } = isCommitted ? {} : outcomeOfUndo(deps, operation, changes);
  for (const note of [...restoreAdviceOf(deps, operation), ...notes]) op.note(note);
  // A failed fork or adoption deletes the stack that it has created. Any other stack stays for the next try.
  // A preview is deleted by its parent, which would otherwise create it again at once, and repeat the failed copy.
  const isOwnFork = kind === 'stack-fork' && previewParentOf(records, stack) === undefined;
  const isDiscarded = isOwnFork || (kind === 'stack-adopt' && !hasSettings(records, stack));
  const isEmpty = isDiscarded && changes.rollsBack && !isCommitted && whatIsLeftIn(deps, stack) === undefined;
  return finishWrites(records, operation, { revertedTo, isEmpty });
}
