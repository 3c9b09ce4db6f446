import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isActive } from '../../../protocol/run-state.ts';
import type { AppStep } from '../../../protocol/schemas/foundation/operation.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { runsOf } from '../../workloads/apps/core/runs.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { HEALTHY_DEADLINE_MS } from '../../workloads/runtime/core/startup.ts';
import type { ChangeSet, ReleaseCommandChanges } from './core/change-set.ts';
import { isServing } from './core/dependencies.ts';
import { RELEASE_COMMAND_LABEL } from './core/release-command-jobs.ts';
import { stopRuns } from './deploy-app.ts';
import { type Execution, failureOf } from './execution.ts';
import { jobFailure } from './last-output.ts';
import {
  cancelSnapshot,
  runningRestoresOf,
  snapshotBeforeReleaseCommand,
  withSnapshotNote,
} from './snapshots/release-command-snapshot.ts';

/** Adds a step to the operation for each release command, and for each job of one that the stack no longer has. */
export async function addReleaseCommandSteps(
  run: Execution,
  { releaseCommands = [], staleJobs = [] }: ChangeSet,
): Promise<void> {
  const steps = [
    ...releaseCommands.map(({ app, deploy }) => ({
      name: deploy.app,
      change: 'update' as const,
      releaseCommandOf: app,
    })),
    ...staleJobs.map((name) => ({ name, change: 'remove' as const })),
  ]
    .filter(({ name }) => run.operation.apps.every((step) => step.name !== name))
    .map((step): AppStep => ({ ...step, state: 'waiting', attempts: 0 }));
  if (steps.length > 0) await run.update(({ apps }) => ({ apps: [...apps, ...steps] }));
}

/** Runs a release command when its turn comes. It stays waiting if the deploy fails before that. @throws ShoalError its failure */
export async function runReleaseCommand(
  run: Execution,
  changes: ChangeSet,
  releaseCommand: ReleaseCommandChanges,
): Promise<void> {
  const { stack, app, spec } = releaseCommand.deploy;
  if (run.step(app).state === 'waiting') {
    await awaitTurn(run, changes, releaseCommand);
    await snapshotBeforeReleaseCommand(run, changes, releaseCommand);
    // In one write, because the apps stop waiting for a command that had not begun when the deploy failed.
    await run.update(({ problem, apps }) => ({
      apps: apps.map((step) =>
        step.name === app && !problem
          ? {
              name: app,
              change: step.change,
              releaseCommandOf: releaseCommand.app,
              state: 'running',
              attempts: 1,
              ...(step.snapshot && { snapshot: step.snapshot }),
            }
          : step,
      ),
    }));
  }
  if (run.step(app).state !== 'running') return;
  const detail = withSnapshotNote(run, releaseCommand, msg('release-commands.logs', { job: `${stack}/${app}` }));
  if (run.step(app).operationId === undefined) {
    const labels = { [RELEASE_COMMAND_LABEL]: run.operation.id };
    const operationId =
      ownRun(run, app)?.operationId ??
      (await run.send(`release command ${app}`, { ...releaseCommand.deploy, spec: { ...spec, labels } }));
    if (operationId !== undefined) await run.updateStep(app, { operationId }, detail);
  }
  await run.until(() => {
    const job = ownRun(run, app);
    return job === undefined ? readApp(run.deps.records, stack, app) === undefined : !isActive(job);
  });
  const job = ownRun(run, app);
  if (job === undefined) throw new ShoalError('not-found', msg('apps.app-not-found', { stack, app }));
  if (job.state !== 'succeeded') throw await releaseCommandFailure(run, releaseCommand, job);
  await run.updateStep(app, { state: 'done' }, detail);
}

/** Stops the release command of a deploy that has failed or was cancelled. */
export async function stopReleaseCommands(run: Execution, { releaseCommands = [] }: ChangeSet): Promise<void> {
  for (const { app } of releaseCommands.map(({ deploy }) => deploy)) {
    await cancelSnapshot(run, app);
    if (run.step(app).state !== 'running') continue;
    await failureOf(stopRuns(run, app, ({ id }) => id === ownRun(run, app)?.id));
    await run.updateStep(app, { state: ownRun(run, app)?.state === 'succeeded' ? 'done' : 'failed' });
  }
}

/** Returns the run that this operation has started, on this steward or an earlier one. */
function ownRun({ deps: { records }, stack, operation }: Execution, name: string): Run | undefined {
  const job = readApp(records, stack, name);
  return (
    job &&
    runsOf(records, job).find(
      ({ version }) => readVersion(records, job, version)?.spec.labels?.[RELEASE_COMMAND_LABEL] === operation.id,
    )
  );
}

async function awaitTurn(
  run: Execution,
  { releaseCommands = [], document }: ChangeSet,
  releaseCommand: ReleaseCommandChanges,
): Promise<void> {
  const { records, view, clock, platform } = run.deps;
  const { stack, app } = releaseCommand.deploy;
  const { dependsOn = [], rollout } = document.apps.find(({ name }) => name === releaseCommand.app) ?? {};
  const waitFor = async (pending: () => string[], deadlineMs = Number.POSITIVE_INFINITY) => {
    const dueMs = clock.monotonicMs() + deadlineMs;
    const isOver = () => run.operation.problem !== undefined || pending().length === 0;
    if (!isOver()) await run.updateStep(app, {}, msg('stacks.waiting-for', { names: pending() }));
    await run.until(() => isOver() || clock.monotonicMs() >= dueMs);
    if (!isOver())
      throw new ShoalError('container-unhealthy', msg('release-commands.unhealthy', { names: pending(), stack }));
  };
  const earlier = releaseCommands.slice(0, releaseCommands.indexOf(releaseCommand)).map(({ deploy }) => deploy.app);
  await waitFor(() => [...earlier, ...releaseCommand.needs].filter((name) => run.step(name).state !== 'done'));
  // An earlier run may still be stopping, or a user has started one. The job's timeout ends it.
  await waitFor(() =>
    platform
      .runs({ stack, app })
      .filter(isActive)
      .map(({ id }) => id),
  );
  // A restore would replace what the command writes.
  await waitFor(() => runningRestoresOf(run));
  const isHealthy = (name: string) => isServing(readApp(records, stack, name), view.containersOf(stack, name));
  await waitFor(
    () => dependsOn.flatMap(({ app }) => (isHealthy(app) ? [] : app)),
    rollout?.healthyDeadlineMs ?? HEALTHY_DEADLINE_MS,
  );
}

async function releaseCommandFailure(
  run: Execution,
  { app, needs }: ReleaseCommandChanges,
  job: Run,
): Promise<ShoalError> {
  const { code, codedMessage } = await jobFailure(run, job);
  const names = run.operation.apps.flatMap(({ name, change, state }) =>
    change === 'create' && state === 'waiting' && name !== app ? name : [],
  );
  const lines = [codedMessage];
  if (job.state === 'unknown') lines.push(msg('release-commands.unknown'));
  if (job.state === 'timed-out') lines.push(msg('release-commands.timed-out'));
  if (needs.length === 0 && names.length > 0) lines.push(msg('release-commands.undeclared', { name: app, names }));
  if (job.attempts.length > 0)
    lines.push(msg('release-commands.full-output', { job: `${job.stack}/${job.app}`, id: job.id }));
  return new ShoalError(job.attempts.length === 0 ? 'unplaceable' : code, msg('common.lines', { lines }));
}
