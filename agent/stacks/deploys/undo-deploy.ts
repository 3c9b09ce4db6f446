import { msg } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { StackInput } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { fromAllContainers } from '../../../protocol/workloads/extra-containers.ts';
import { findStep } from '../../foundation/operations/core/steps.ts';
import type { Op } from '../../foundation/operations/op.ts';
import { failureOf, LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { copiesOf } from '../../storage/volumes/core/copies.ts';
import { forkOf } from '../../workloads/apps/core/stacks.ts';
import type { AppChanges, ChangeSet } from './core/change-set.ts';
import type { Reverted } from './core/finish-writes.ts';
import { inventoryOf } from './core/inventory.ts';
import type { StackRun } from './core/operation-types.ts';
import { appOf } from './core/progress.ts';
import { releaseCommandJobsOf } from './core/release-command-jobs.ts';
import { deleteUnused, inTurn, objectDeletionsOf } from './delete-parts.ts';
import { stopRuns } from './deploy-app.ts';
import type { StacksDeps } from './deps.ts';
import { seedDeletionsOf } from './directories.ts';
import { forkSteps } from './extension-points.ts';
import { describeLeftovers, isOfKeptSecret, keptApps } from './leftovers.ts';
import { awaitRevertOfPeers } from './peer-steps.ts';
import { stopReleaseCommands } from './run-release-command.ts';
import { onStack, type StackStep } from './stack-step.ts';

const REVERTING_STEPS: readonly StepName[] = ['revert-settings', 'revert-apps', 'revert-routes'];

/** Adds the steps that run after a failure or a cancellation. They run from the last to the first. */
export function addUndoSteps(deps: StacksDeps, op: Op<StackInput>, changes: ChangeSet): void {
  const { rollsBack, undoFirst, undoLast, releaseCommands = [] } = changes;
  const undo = (name: StepName, work: (step: StackStep) => Promise<unknown>) => op.undo(name, onStack(deps, work));
  if (op.record.kind === 'stack-fork' && rollsBack) {
    // A fork has no data that its source lacks.
    op.undo('delete-fork', onStack(deps, deps.extensions.one(forkSteps).remove), LONG_TIMEOUT);
    return;
  }
  // All steps must keep the same apps, although their containers go on starting.
  let kept: ReadonlySet<string> | undefined;
  const keptBy = ({ operation }: StackStep) => {
    kept ??= keptApps(deps, operation, changes);
    return kept;
  };
  undo('clean-up-stack', (step) => deleteUnused(step, leftoverDeletionsOf(step, changes)));
  if (rollsBack && undoLast.length > 0) undo('revert-routes', (step) => performEach(step, undoLast));
  if (rollsBack) undo('revert-apps', (step) => revertApps(step, changes, keptBy(step)));
  if (rollsBack && undoFirst.length > 0)
    undo('revert-settings', (step) =>
      performEach(step, undoFirst, (command) => isOfKeptSecret(changes, keptBy(step), command)),
    );
  if (releaseCommands.length > 0) undo('stop-release-commands', (step) => stopReleaseCommands(step, releaseCommands));
}

/** Runs commands in order, also after one has failed. */
const performEach = (step: StackStep, commands: readonly Command[], isSkipped?: (command: Command) => boolean) =>
  inTurn(
    ...commands.map((command, index) => () => (isSkipped?.(command) ? undefined : step.perform(`${index}`, [command]))),
  );

/** Reverts the apps that the deploy may have changed, and returns those that it keeps. */
async function revertApps(step: StackStep, changes: ChangeSet, kept: ReadonlySet<string>): Promise<string[]> {
  const { deps, scope, operation } = step;
  const apps = changes.apps.filter(
    ({ name, undo }) => !kept.has(name) && appOf(operation, name).attempts > 0 && undo.length > 0,
  );
  const reverted = apps.map(({ name }) => name);
  const revertInTurn = (app: AppChanges) => async (inner: StackStep) => {
    await awaitRevertOfPeers(inner, changes, app.name, reverted);
    await revertApp(inner, changes, app);
  };
  await scope.all(
    apps.map((app) => [`revert ${app.name}`, onStack(deps, revertInTurn(app))]),
    { keepsGoing: true },
  );
  scope.summary =
    apps.length > 0
      ? { message: msg('stacks.apps-reverted', { names: reverted }) }
      : { message: msg('stacks.nothing-to-undo'), isSkipped: true };
  return [...kept];
}

async function revertApp(step: StackStep, changes: ChangeSet, app: AppChanges): Promise<void> {
  const { name, replacedRuns } = app;
  const [undo] = app.undo;
  if (replacedRuns.length > 0 && undo?.kind === 'app.deploy')
    await failureOf(stopRuns(step, name, ({ id, version }) => version !== undo.version || replacedRuns.includes(id)));
  const hasFailed = appOf(step.operation, name).state === 'failed';
  await step.perform('undo', [...app.undo, ...(hasFailed ? restartForSecrets(changes, app) : [])]);
}

/** A failed rollout goes back by itself, while the new secrets are still set. Its containers may therefore have the wrong values. */
function restartForSecrets(
  { document, undoFirst }: ChangeSet,
  { name, deploy: { stack, cluster, mode }, undo }: AppChanges,
): Command[] {
  const used = document.apps
    .filter((app) => app.name === name)
    .flatMap(({ spec }) => fromAllContainers(spec, ({ secrets }) => secrets));
  const isAffected = undoFirst.some(
    (command) => 'secret' in command && used.some((secret) => secret.name === command.secret),
  );
  return isAffected && mode !== 'cron' && mode !== 'job' && undo[0]?.kind === 'app.deploy'
    ? [{ kind: 'app.restart', stack, app: name, cluster }]
    : [];
}

function leftoverDeletionsOf({ deps, stack }: StackStep, changes: ChangeSet): Command[] {
  const seeds = seedDeletionsOf(deps, stack, changes, false);
  if (!changes.rollsBack) return seeds;
  const emptyVolumes = changes.setup.flatMap((command): Command[] =>
    command.kind === 'volume.create' && copiesOf(deps.records, stack, command.volume).length === 0
      ? [{ kind: 'volume.delete', stack, volume: command.volume }]
      : [],
  );
  const created = without(secretsSetBy(changes.setup), secretsSetBy(changes.undoFirst));
  // A source can declare a secret that a user has set before. It gets its old value back, and stays.
  const secrets = without(inventoryOf(deps.records, stack).secrets, without(created, changes.before.secrets));
  return [...objectDeletionsOf(deps, stack, { ...changes.before, secrets }), ...seeds, ...emptyVolumes];
}

const secretsSetBy = (commands: readonly Command[]): string[] =>
  commands.flatMap((command) => (command.kind === 'secret.set' ? command.secret : []));

const without = (names: readonly string[], others: readonly string[]): string[] =>
  names.filter((name) => !others.includes(name));

/** Tells what the undo steps have left behind. If they have undone everything, it also returns the stack's earlier apps and secrets. */
export function outcomeOfUndo(
  deps: StacksDeps,
  operation: StackRun,
  changes: ChangeSet,
): { readonly notes: readonly Message[]; readonly revertedTo?: Reverted } {
  const { records } = deps;
  const { stack, kind, steps } = operation;
  if (!changes.rollsBack) return { notes: describeLeftovers(deps, operation, changes, []) };
  if (kind === 'stack-fork') {
    const { withheldSecrets: names = [] } = forkOf(records, stack) ?? {};
    const hasStarted = steps.some(({ state, hasBegun }) => state === 'failed' && hasBegun);
    const notes = hasStarted && names.length > 0 ? [msg('forks.may-need-secrets', { names })] : [];
    if (findStep(steps, 'delete-fork')?.state !== 'done') return { notes };
    return { notes: [...notes, msg('forks.cleaned-up', { stack })], revertedTo: { apps: [], secrets: [] } };
  }
  const { result } = findStep(steps, 'revert-apps') ?? {};
  const kept: string[] = result === undefined ? [...keptApps(deps, operation, changes)] : JSON.parse(result);
  const hasFailed = REVERTING_STEPS.some((name) => findStep(steps, name)?.code !== undefined);
  // A new stack stays, as failed, for the output of its release command.
  const hasOnlyJobs =
    changes.before.apps.length === 0 && releaseCommandJobsOf(records, stack, inventoryOf(records, stack)).length > 0;
  const isReverted = !hasFailed && kept.length === 0 && !hasOnlyJobs;
  const { apps, secrets, volumes } = changes.before;
  const otherVolumes = changes.existingVolumes.filter((name) => !volumes.includes(name));
  return {
    notes: describeLeftovers(deps, operation, changes, kept),
    ...(isReverted && { revertedTo: { apps, secrets, otherVolumes } }),
  };
}
