import { endedOf } from '../../../protocol/ended-replicas.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { isAwaitedRoute, keepsContainers } from '../../../protocol/route-ports.ts';
import { isActive } from '../../../protocol/run-state.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { routeIdOf } from '../../traffic/ingress/core/route-decisions.ts';
import { lateMessage } from '../../workloads/apps/core/deploy/lifecycle.ts';
import { readAppOperation } from '../../workloads/apps/core/operations.ts';
import { appRecords, runRecords } from '../../workloads/apps/records.ts';
import { HEALTHY_DEADLINE_MS } from '../../workloads/runtime/core/startup.ts';
import type { AppChanges, ChangeSet, PinnedApp, RouteChoices } from './core/change-set.ts';
import { isAwaited, isMet, retryDelayMs } from './core/dependencies.ts';
import { firstStartOf } from './core/first-starts.ts';
import { isProtected, readRoute } from './core/plan-routes.ts';
import { releaseCommandsBefore } from './core/release-command-order.ts';
import { type Execution, failureOf } from './execution.ts';
import { jobFailure, withLastOutput } from './last-output.ts';

const EARLY_ROUTE_ATTEMPTS = 5;

/** Deploys one app once its dependencies are met. It stays waiting if one of them fails. @throws ShoalError its failure */
export async function deployApp(
  run: Execution,
  changes: ChangeSet,
  app: PinnedApp,
  planned: AppChanges,
): Promise<void> {
  const { name, spec } = app;
  const { stack } = run;
  const { clock } = run.deps;
  if (run.step(name).state === 'waiting' && !(await awaitDependencies(run, changes, app))) return;
  for (;;) {
    const { state, attempts, change } = run.step(name);
    // Recorded first, so that a revert also covers a deploy whose response was lost.
    if (state === 'waiting') await run.updateStep(name, { state: 'running', attempts: attempts + 1 });
    if (change === 'recreate') await run.perform(`recreate ${name}`, [{ kind: 'app.delete', stack, app: name }]);
    await stopRuns(run, name, ({ id }) => planned.replacedRuns.includes(id));
    const operationId = await run.send(`deploy ${name} ${run.step(name).attempts}`, { ...planned.deploy, spec });
    if (operationId !== undefined) await run.updateStep(name, { operationId });
    await addEarlyRoutes(run, planned);
    const failure = await failureOf(run.succeeded(operationId, firstStartDeadline(run, app)));
    if (failure === undefined) break;
    const mayRetry = failure.code === 'container-exited' && spec.restartRules?.maxAttempts === undefined;
    const delayMs = mayRetry ? retryDelayMs(run.step(name), run.operation.apps) : undefined;
    if (delayMs === undefined) throw await withLastOutput(run, name, failure);
    await run.updateStep(name, { state: 'waiting' }, msg('stacks.retrying'));
    // The delay counts from when the other apps have started, however long their images take to pull.
    await run.until(() =>
      run.operation.apps.every((step) => step.state !== 'running' || step.change !== 'create' || step.attempts > 1),
    );
    const dueMs = clock.monotonicMs() + delayMs;
    await run.until(() => clock.monotonicMs() >= dueMs);
  }
  await restartIfGivenUp(run, name);
  await addRoutes(
    run,
    name,
    planned.routes.filter((choices) => !lateRoutesOf(planned).includes(choices)),
  );
  await checkPortsOfRunning(run, planned);
  if (app.mode === 'job') await awaitJob(run, changes, name);
  await run.updateStep(name, { state: 'done' });
}

/** Returns a check that throws once this deploy has waited too long for a first start. The app's own operation goes on. */
export function firstStartDeadline(
  { deps, stack }: Pick<Execution, 'deps' | 'stack'>,
  { name, rollout }: Pick<PinnedApp, 'name' | 'rollout'>,
): () => void {
  const { records, view, clock } = deps;
  const deadlineMs = rollout?.healthyDeadlineMs ?? HEALTHY_DEADLINE_MS;
  let sinceMs: number | undefined;
  return () => {
    const container = firstStartOf(records, stack, name, view.containersOf(stack, name));
    if (container === undefined) return;
    sinceMs ??= clock.monotonicMs();
    if (clock.monotonicMs() - sinceMs >= deadlineMs)
      throw new ShoalError('container-unhealthy', lateMessage(container, deadlineMs));
  };
}

/** Starts an app again that had used up its restarts before this deploy, as `docker compose up` does. */
async function restartIfGivenUp(run: Execution, app: string): Promise<void> {
  const { stack, deps } = run;
  const [deployment] = deps.records.get(appRecords.key(stack, app))?.deployments ?? [];
  if (deployment === undefined || run.step(app).change !== 'unchanged' || endedOf(deployment).failed.length === 0)
    return;
  await run.perform(`restart ${app}`, [{ kind: 'app.restart', stack, app, cluster: deployment.cluster }]);
}

/** @throws ShoalError if an app has kept its containers, and they do not listen on the port of a new or changed route */
async function checkPortsOfRunning(run: Execution, { name: app, routes }: AppChanges): Promise<void> {
  const { records, platform } = run.deps;
  const operation = readAppOperation(records, run.step(app).operationId ?? '');
  if (operation === undefined || routes.length === 0 || !keepsContainers(operation)) return;
  const ids = routes.flat().map((put) => routeIdOf(records, put, put));
  const changed = platform.ingress
    .routes({ stack: run.stack, app })
    .filter((route) => ids.includes(route.id) && isAwaitedRoute(route));
  const [closed] = (await platform.ingress.withPortWarnings(changed)).flatMap(({ portWarning }) => portWarning ?? []);
  if (closed !== undefined) throw new ShoalError('container-unhealthy', fromDetail(closed));
}

/** Stops the selected runs of a job, and waits until they have released their volumes and ports. */
export async function stopRuns(run: Execution, app: string, isSelected: (job: Run) => boolean): Promise<void> {
  const { stack, deps } = run;
  const active = () =>
    deps.records.list(runRecords.prefix(stack, app)).filter(({ value }) => isActive(value) && isSelected(value));
  for (const { value } of active())
    await run.send(`stop ${app} ${value.id}`, { kind: 'job.stop', stack, app, run: value.id });
  await run.until(() => active().length === 0);
}

/** Waits for an app's dependencies, and for the release commands that come before it. Returns false if that would never end. */
async function awaitDependencies(
  run: Execution,
  { document, releaseCommands = [] }: ChangeSet,
  { name, dependsOn = [] }: PinnedApp,
): Promise<boolean> {
  const jobsBefore = (app: string) =>
    run.step(app).change === 'unchanged'
      ? []
      : releaseCommandsBefore(releaseCommands, app).map(({ deploy }) => deploy.app);
  const unmet = () => [
    ...dependsOn
      .filter((each) => !isMet(each, run.step(each.app), run.deps.view.containersOf(run.stack, each.app)))
      .map(({ app }) => app),
    ...jobsBefore(name).filter((job) => run.step(job).state !== 'done'),
  ];
  const isBlocked = () => {
    if (run.operation.problem === undefined) return false;
    const needed = new Set(unmet());
    for (const next of needed) {
      const { state, releaseCommandOf } = run.step(next);
      if (state === 'failed' || (state === 'waiting' && releaseCommandOf !== undefined)) return true;
      if (state !== 'waiting') continue;
      for (const job of jobsBefore(next)) needed.add(job);
      for (const { app } of document.apps.find((each) => each.name === next)?.dependsOn ?? []) needed.add(app);
    }
    return false;
  };
  if (unmet().length > 0) await run.updateStep(name, {}, msg('stacks.waiting-for', { names: unmet() }));
  await run.until(() => unmet().length === 0 || isBlocked());
  return !isBlocked();
}

/** Returns the routes that can be added only after another app exists. Open routes also wait for a protected one among them. */
export function lateRoutesOf({ routes }: AppChanges): readonly RouteChoices[] {
  const late = routes.filter(
    ([put]) =>
      'app' in (put?.options?.fallback ?? {}) || put?.options?.policies?.some(({ forwardAuth }) => forwardAuth),
  );
  return late.some(([put]) => isProtected(put)) ? routes : late;
}

/**
 * Adds the new routes for names that are passed through. A proxy orders its certificates as soon as it starts, and Traefik does not
 * try again, so the challenges must reach it before it is ready.
 */
async function addEarlyRoutes(run: Execution, planned: AppChanges): Promise<void> {
  const { records, clock } = run.deps;
  const puts = lateRoutesOf(planned).length > 0 ? [] : planned.routes.flatMap(([put]) => put ?? []);
  const names = puts.flatMap(({ protocol, host }) => (protocol === 'tls' ? host : []));
  for (const [index, put] of puts.entries()) {
    if (!names.includes(put.host) || readRoute(records, put) !== undefined) continue;
    for (let attempt = 1; ; attempt++) {
      const refusal = await failureOf(run.send(`early route ${planned.name} ${index}`, put));
      if (refusal === undefined) break;
      // The steward of the routes may not know a new app yet. Other refusals are reported when all routes are added.
      if (refusal.code !== 'not-found' || attempt === EARLY_ROUTE_ATTEMPTS) return;
      await pause(clock, 100 * attempt, run.signal);
    }
  }
}

export async function addRoutes(run: Execution, key: string, routes: readonly RouteChoices[]): Promise<void> {
  for (const [index, choices] of routes.entries()) {
    for (const [choice, put] of choices.entries()) {
      const refusal = await failureOf(run.send(`route ${key} ${index} ${choice}`, put));
      if (refusal === undefined) break;
      if (refusal.code !== 'conflict' || put === choices.at(-1)) throw refusal;
    }
  }
}

/**
 * Waits for a job to complete if another app needs that. Otherwise it is enough that it is ready, because `restart: "no"` is
 * also used for servers.
 */
async function awaitJob(run: Execution, { document }: ChangeSet, name: string): Promise<void> {
  const { records, view } = run.deps;
  const { runId = '' } = readAppOperation(records, run.step(name).operationId ?? '') ?? {};
  const current = () => records.get(runRecords.key(run.stack, name, runId));
  const mustComplete = isAwaited(document.apps, name, 'completed');
  if (mustComplete && run.step(name).change !== 'unchanged') await run.updateStep(name, {}, msg('stacks.awaiting-job'));
  await run.until(() => {
    const job = current();
    const isReady = view
      .containersOf(run.stack, name)
      .some(({ ready, operationId }) => ready && operationId === job?.operationId);
    if (job === undefined && records.get(appRecords.key(run.stack, name)) === undefined)
      throw new ShoalError('not-found', msg('apps.app-not-found', { stack: run.stack, app: name }));
    return job !== undefined && (!isActive(job) || (isReady && !mustComplete));
  });
  const job = current();
  if (job !== undefined && !isActive(job) && job.state !== 'succeeded') throw await jobFailure(run, job);
}
