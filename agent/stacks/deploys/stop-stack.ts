import { msg } from '../../../protocol/messages/message.ts';
import type { StackStop } from '../../../protocol/schemas/workloads/stack.ts';
import { isAsleep } from '../../../protocol/stacks/sleep.ts';
import { countFinished, endedOf } from '../../../protocol/workloads/ended-replicas.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { isGone, isReachable, isSettled } from '../../foundation/hosts/core/placed-container.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf, USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../workloads/apps/core/operations.ts';
import { controlledAmong } from '../../workloads/apps/core/restore-pause.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { withStop } from '../../workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { startOrderOf } from './core/start-order.ts';
import type { StacksDeps } from './deps.ts';
import { dependenciesOf } from './present.ts';

/** How long a group of apps may take to become healthy before the next one starts. */
export const START_MS = 5 * 60_000;

/**
 * Stops the apps of a stack in reverse dependency order, and waits until their containers are gone. Those on a lost host are removed
 * when it returns. The command that starts the operation must have stored a `newStop`.
 */
export async function stopStack(deps: StacksDeps, step: StepScope, stack: string): Promise<void> {
  const isRunning = (name: string) =>
    containersOf(deps, stack, name).length > 0 ||
    readApp(deps.records, stack, name)?.deployments.some((each) => runningOperation(deps.records, each));
  for (const group of startOrderOf(deps.records, stack, dependenciesOf(deps, stack)).toReversed()) {
    await changeStop(deps, step, stack, ({ runningApps = [], ...stop }) => {
      const left = runningApps.filter((name) => !group.includes(name));
      return { ...stop, ...(left.length > 0 && { runningApps: left }) };
    });
    const apps = () => group.filter(isRunning);
    await step.wait(
      () => msg('stopped-stacks.waiting-for-stop', { apps: apps() }),
      () => apps().length === 0,
      USUAL_TIMEOUT,
    );
  }
}

/**
 * Starts the apps of a stopped stack in dependency order. The stop ends when the last of them start. It runs no job again.
 *
 * @returns the apps that have not become healthy. They do not hold back the others.
 */
export async function startStack(deps: StacksDeps, step: StepScope, stack: string): Promise<string[]> {
  const groups = startOrderOf(deps.records, stack, dependenciesOf(deps, stack));
  const awaitStart = async (group: readonly string[]) => {
    const apps = () => group.filter((name) => healthOf(deps, stack, name) === 'starting');
    const what = () => msg('stopped-stacks.waiting-for-start', { apps: apps() });
    await failureOf(step.wait(what, () => apps().length === 0, { timeoutMs: START_MS }));
    step.signal.throwIfAborted();
  };
  for (const group of groups.slice(0, -1)) {
    await changeStop(deps, step, stack, (stop) => ({
      ...stop,
      runningApps: [...new Set([...(stop.runningApps ?? []), ...group])],
    }));
    await awaitStart(group);
  }
  await changeStop(deps, step, stack, () => undefined);
  await awaitStart(groups.at(-1) ?? []);
  return groups.flat().filter((name) => healthOf(deps, stack, name) !== 'healthy');
}

/** Changes the stop of a stack, if it belongs to the step's operation. */
const changeStop = (
  { records, clock }: StacksDeps,
  step: StepScope,
  stack: string,
  change: (stop: StackStop) => StackStop | undefined,
): Promise<void> =>
  step.write(() => {
    const record = readStack(records, stack);
    if (record?.stop?.operationId !== step.record.id) return [];
    const stop = change(record.stop);
    return [{ key: stackRecords.key(stack), value: withStop(record, stop, stop ? undefined : clock.nowMs()) }];
  });

export const containersOf = ({ records, view }: StacksDeps, stack: string, app: string) =>
  controlledAmong(records, view.containersOf(stack, app)).filter(isReachable);

export function healthOf(deps: StacksDeps, stack: string, name: string): 'healthy' | 'starting' | 'failing' {
  const app = readApp(deps.records, stack, name);
  if (app?.state !== 'active' || isJob(app) || isAsleep(app)) return 'healthy';
  const containers = containersOf(deps, stack, name);
  const wanted = app.deployments.reduce((sum, { replicas }) => sum + replicas, 0) - countFinished(app);
  if (containers.filter((c) => isSettled(c) && !isGone(c)).length >= wanted) return 'healthy';
  const isFailing =
    app.deployments.some((each) => endedOf(each).failed.length > 0) ||
    containers.some((c) => c.phase === 'failed' || c.restarts > 1 || c.isLeftUnhealthy || c.isOverdue);
  return isFailing ? 'failing' : 'starting';
}
