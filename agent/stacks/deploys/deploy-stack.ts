import type { ShoalError } from '../../../protocol/errors.ts';
import { fromAllContainers } from '../../../protocol/extra-containers.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import { problemOf } from '../../../protocol/problem.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StackOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { changeOperation } from '../../foundation/operations/change-operation.ts';
import { copiesOf } from '../../storage/volumes/core/copies.ts';
import { readDatabase } from '../../storage/volumes/core/database-owners.ts';
import { storedLinksOf } from '../../traffic/network/core/database-links.ts';
import { whatIsLeftIn } from '../../workloads/apps/check-stack-empty.ts';
import { deployStateOf, forkOf, hasSettings, previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import type { AppChanges, ChangeSet } from './core/change-set.ts';
import { inventoryOf, networksNamedAfter, volumesOf } from './core/inventory.ts';
import { releaseCommandJobsOf } from './core/release-command-jobs.ts';
import { finishWrites } from './core/stacks.ts';
import { addRoutes, deployApp, lateRoutesOf, stopRuns } from './deploy-app.ts';
import { deleteOldSeeds, deleteSeeds } from './directories.ts';
import { type Execution, failureOf } from './execution.ts';
import type { ForkSteps } from './fork-steps.ts';
import { describeLeftovers, isOfKeptSecret, keptApps } from './leftovers.ts';
import { addReleaseCommandSteps, runReleaseCommand, stopReleaseCommands } from './run-release-command.ts';
import { deleteExpiredSnapshots, restoreAdviceOf } from './snapshots/release-command-snapshot.ts';
import { readChanges } from './stored-changes.ts';

const KEPT_DETAIL_MAX = 512;

/** Performs the current phase of an operation. It ends by moving the operation to its next phase, or by finishing it. */
export async function performPhase(run: Execution, forks: ForkSteps): Promise<void> {
  const { id, kind, phase } = run.operation;
  if (kind === 'stack-remove') return removeStack(run, forks);
  if (kind === 'stack-fork' && phase === 'reverting') return removeFailedFork(run, forks);
  const changes = readChanges(run.deps, run.stack, id);
  if (phase === 'copying') return advance(run, changes, forks.copyData(run, changes), 'preparing');
  return { preparing: prepare, deploying: deploy, removing: prune, reverting: revert }[phase](run, changes);
}

/** Records the first failure. If the deploy rolls back, this also changes the phase, which interrupts the other apps. */
function fail(run: Execution, rollsBack: boolean, { code, codedMessage }: ShoalError, app?: string): Promise<void> {
  const releaseCommandOf = app && run.step(app).releaseCommandOf;
  const failed = releaseCommandOf ? 'release-commands.failed' : 'stacks.app-failed';
  const message =
    app === undefined ? codedMessage : msg(failed, { name: releaseCommandOf ?? app, reason: codedMessage });
  return run.update(({ id, problem = problemOf(code, message, id), apps }) => ({
    problem,
    apps: apps.map((step) => (step.name === app ? { ...step, state: 'failed' } : step)),
    // A user can cancel again, to give up a revert that makes no progress.
    ...(rollsBack && { phase: 'reverting', cancelRequested: false }),
  }));
}

async function advance(
  run: Execution,
  changes: ChangeSet,
  work: Promise<void>,
  phase: StackOperationRecord['phase'],
): Promise<void> {
  const failure = await failureOf(work);
  if (failure !== undefined) await fail(run, changes.rollsBack, failure);
  if (run.operation.problem === undefined)
    return run.update(({ cancelRequested = false }) => ({
      phase,
      cancelRequested: cancelRequested && phase !== 'removing',
    }));
  await stopReleaseCommands(run, changes);
  await deleteSeeds(run, changes);
  await finish(run, { notes: describeLeftovers(run, changes) });
}

async function prepare(run: Execution, changes: ChangeSet): Promise<void> {
  await addReleaseCommandSteps(run, changes);
  await advance(run, changes, run.perform('setup', changes.setup), 'deploying');
}

async function deploy(run: Execution, changes: ChangeSet): Promise<void> {
  const performStep = async (name: string, work: () => Promise<void>) => {
    if (['done', 'failed'].includes(run.step(name).state)) return;
    const failure = await failureOf(work());
    if (failure !== undefined)
      await fail(run, changes.rollsBack, failure, run.operation.cancelRequested ? undefined : name);
  };
  await run.all([
    ...changes.document.apps.flatMap((app, index) => {
      const planned = changes.apps[index];
      return planned ? performStep(app.name, () => deployApp(run, changes, app, planned)) : [];
    }),
    ...(changes.releaseCommands ?? []).map((releaseCommand) =>
      performStep(releaseCommand.deploy.app, () => runReleaseCommand(run, changes, releaseCommand)),
    ),
  ]);
  const routes = changes.apps.flatMap(lateRoutesOf);
  const finalize = async () => {
    await addRoutes(run, 'with fallback', routes);
    await run.perform('settings', changes.fork?.settings ?? []);
  };
  await advance(run, changes, finalize(), 'removing');
}

/** Deletes the apps to remove. With a stack's dependencies known, those that depend on others go first. */
function removeApps(run: Execution, order?: ChangeSet): Promise<void> {
  const left = () =>
    pendingRemovals(run).filter(
      ({ name }) => !run.operation.removesOthers || !readDatabase(run.deps.records, run.stack, name),
    );
  return run.all(
    left().map(async ({ name }) => {
      const dependents =
        order?.document.apps.filter(({ dependsOn = [] }) => dependsOn.some(({ app }) => app === name)) ?? [];
      await run.until(() => left().every((step) => dependents.every((dependent) => dependent.name !== step.name)));
      await removeStep(run, name, [{ kind: 'app.delete', stack: run.stack, app: name }]);
    }),
  );
}

const pendingRemovals = (run: Execution) =>
  run.operation.apps.filter(({ change, state }) => change === 'remove' && state !== 'done' && state !== 'failed');

async function removeStep(run: Execution, name: string, commands: readonly Command[]): Promise<void> {
  await run.updateStep(name, { state: 'running' });
  const failure = await failureOf(run.perform(`remove ${name}`, commands));
  await (failure ? fail(run, false, failure, name) : run.updateStep(name, { state: 'done' }));
}

/** Removes the links, databases, secrets, volumes and networks that the inventory does not list. Call it when the apps are gone. */
async function removeOthers(
  run: Execution,
  others: NonNullable<StackOperationRecord['removesOthers']>,
  latest: ChangeSet | undefined,
): Promise<void> {
  const { deps, stack } = run;
  const volumes = run.operation.volumesSince !== undefined;
  for (const { app, env, database } of storedLinksOf(deps.records, stack))
    await run.deleteIfUnused(`${env} ${app}`, { kind: 'database.unlink', stack, ...(app && { app }), env, database });
  await run.all(
    pendingRemovals(run).map(({ name }) =>
      removeStep(run, name, [{ kind: 'database.delete', stack, database: name, volumes }]),
    ),
  );
  for (const secret of others.secrets) await run.deleteIfUnused(secret, { kind: 'secret.delete', stack, secret });
  for (const volume of others.volumes) await deleteVolume(run, volume);
  for (const network of networksNamedAfter(deps.records, stack))
    if (!latest?.document.networks?.some(({ name, external }) => external && name === network))
      await run.deleteIfUnused(network, { kind: 'network.delete', network });
}

async function deleteVolume(run: Execution, volume: string): Promise<void> {
  const refusal = await run.deleteIfUnused(volume, { kind: 'volume.delete', stack: run.stack, volume });
  await (refusal === undefined ? deleteOldSeeds(run, volume, 0) : fail(run, false, refusal));
}

async function prune(run: Execution, changes: ChangeSet): Promise<void> {
  const { networks = [], secrets = [] } = changes.document;
  await removeApps(run);
  await deleteObjects(run, { networks: networks.map(({ name }) => name), secrets: secrets.map(({ name }) => name) });
  await deleteSeeds(run, changes);
  await finish(run);
}

/** Removes all of a fork that could not be created. It has no data that its source lacks. */
async function removeFailedFork(run: Execution, forks: ForkSteps): Promise<void> {
  const stack = run.stack;
  const { withheldSecrets: names = [] } = forkOf(run.deps.records, stack) ?? {};
  const hasStarted = run.operation.apps.some(({ state }) => state === 'failed');
  const notes = hasStarted && names.length > 0 ? [msg('forks.may-need-secrets', { names })] : [];
  const failure = await failureOf(forks.remove(run));
  if (failure !== undefined) return finish(run, { notes: [...notes, failure.codedMessage] });
  await run.update(({ apps }) => ({
    apps: apps.map((step) => (step.attempts === 0 || step.state === 'failed' ? step : { ...step, state: 'reverted' })),
  }));
  await finish(run, { revertedTo: [], notes: [...notes, msg('forks.cleaned-up', { stack })] });
}

async function removeStack(run: Execution, forks: ForkSteps): Promise<void> {
  const { deps, stack } = run;
  const { volumesSince } = run.operation;
  const latest = deployStateOf(deps.records, stack)?.revisions.at(-1);
  let order: ChangeSet | undefined;
  await failureOf(
    (async () => {
      order = latest && readChanges(deps, stack, latest.operationId);
    })(),
  );
  await removeApps(run, order);
  if (forkOf(deps.records, stack)) {
    const failure = await failureOf(forks.remove(run));
    if (failure !== undefined) await fail(run, false, failure);
    return finish(run);
  }
  if (run.operation.removesOthers) await removeOthers(run, run.operation.removesOthers, order);
  await deleteObjects(run, { networks: [], secrets: [] });
  for (const { name: volume, createdAt } of volumesOf(deps.records, stack, inventoryOf(deps.records, stack)))
    if (volumesSince !== undefined && createdAt >= volumesSince) await deleteVolume(run, volume);
  await deleteExpiredSnapshots(run);
  await finish(run);
}

async function revert(run: Execution, changes: ChangeSet): Promise<void> {
  const { deps, stack } = run;
  const failures: Message[] = [];
  const attempt = async (key: string, commands: readonly Command[]) => {
    const failure = await failureOf(run.perform(`undo ${key}`, commands));
    if (failure !== undefined) failures.push(failure.codedMessage);
    return failure;
  };
  await stopReleaseCommands(run, changes);
  const kept = keptApps(run, changes);
  for (const [index, command] of changes.undoFirst.entries())
    if (!isOfKeptSecret(changes, kept, command)) await attempt(`-first ${index}`, [command]);
  await run.all(
    changes.apps.map(async (app) => {
      const { name, attempts, state } = run.step(app.name);
      if (kept.has(name) && state === 'running')
        await run.updateStep(name, { state: 'waiting' }, msg('stacks.left-running'));
      if (kept.has(name) || attempts === 0 || app.undo.length === 0 || state === 'reverted') return;
      if (state !== 'failed') await run.updateStep(name, { state: 'reverting' });
      const [undo] = app.undo;
      if (app.replacedRuns.length > 0 && undo?.kind === 'app.deploy')
        await failureOf(
          stopRuns(run, name, ({ id, version }) => version !== undo.version || app.replacedRuns.includes(id)),
        );
      const failure = await attempt(name, [
        ...app.undo,
        ...(state === 'failed' ? restartForSecrets(changes, app) : []),
      ]);
      if (state !== 'failed')
        await run.updateStep(name, { state: failure ? 'failed' : 'reverted' }, failure?.codedMessage);
    }),
  );
  for (const [index, command] of changes.undoLast.entries()) await attempt(`-last ${index}`, [command]);
  await deleteObjects(run, changes.before);
  await deleteSeeds(run, changes);
  for (const command of changes.setup) {
    if (command.kind === 'volume.create' && copiesOf(deps.records, stack, command.volume).length === 0)
      await run.deleteIfUnused(command.volume, { kind: 'volume.delete', stack, volume: command.volume });
  }
  const [reason] = failures;
  const notes = describeLeftovers(run, changes, kept);
  if (reason !== undefined)
    return finish(run, { code: 'conflict', notes: [msg('stacks.revert-failed', { reason }), ...notes] });
  // A new stack stays, as failed, for the output of its release command.
  const hasOnlyJobs =
    changes.before.apps.length === 0 &&
    releaseCommandJobsOf(deps.records, stack, inventoryOf(deps.records, stack)).length > 0;
  await finish(run, { notes, ...(kept.size === 0 && !hasOnlyJobs && { revertedTo: changes.before.apps }) });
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

/** Deletes the stack's networks and secrets, except those to keep and those that are still in use. */
async function deleteObjects(run: Execution, keep: Pick<ChangeSet['before'], 'networks' | 'secrets'>): Promise<void> {
  const { stack } = run;
  const { networks, secrets } = inventoryOf(run.deps.records, stack);
  for (const network of networks)
    if (!keep.networks.includes(network)) await run.deleteIfUnused(network, { kind: 'network.delete', network });
  for (const secret of secrets)
    if (!keep.secrets.includes(secret)) await run.deleteIfUnused(secret, { kind: 'secret.delete', stack, secret });
}

/** Says that a removal without the volumes keeps the stack for the hosts of its data paths. */
function keptPins({ deps, stack, operation }: Execution): Message | undefined {
  const paths = Object.keys(inventoryOf(deps.records, stack).pins);
  return paths.length > 0 && operation.volumesSince === undefined
    ? msg('stacks.keeps-pins', { stack, paths })
    : undefined;
}

interface Outcome {
  /** The stack's earlier apps, if a failure was fully undone. */
  readonly revertedTo?: string[];
  /** Lines to append to the operation's problem. */
  readonly notes?: readonly Message[];
  /** Replaces the code of that problem. */
  readonly code?: 'conflict';
}

async function finish(run: Execution, { revertedTo, notes: given = [], code }: Outcome = {}): Promise<void> {
  const notes = [...restoreAdviceOf(run.operation), ...given];
  const { records, clock } = run.deps;
  const { id, kind, phase, stack, problem: first } = run.operation;
  const problem =
    first && notes.length > 0
      ? problemOf(code ?? first.code, msg('common.lines', { lines: [fromDetail(first), ...notes] }), id)
      : first;
  await changeOperation(run.deps, stackRecords.key(stack), () => {
    // A preview is deleted by its parent. A failed first deploy keeps the settings that a user gave the stack.
    const isUndone = phase === 'reverting' && (kind === 'stack-fork' || !hasSettings(records, stack));
    const mayGo = (kind === 'stack-remove' || isUndone) && previewParentOf(records, stack) === undefined;
    const left = mayGo ? whatIsLeftIn(run.deps, stack) : undefined;
    const reason = kind === 'stack-remove' && mayGo && (left ?? keptPins(run));
    const kept = reason && toDetail(reason, KEPT_DETAIL_MAX);
    const ended = { ...run.operation, ...(problem && { problem }), ...(kept && { kept }) };
    return finishWrites(records, ended, { revertedTo, isEmpty: mayGo && left === undefined }, clock.nowMs());
  });
}
