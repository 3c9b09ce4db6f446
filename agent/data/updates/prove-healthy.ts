import { ShoalError } from '../../../protocol/errors.ts';
import { findMessage } from '../../../protocol/messages/find-message.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { UpdateSettings } from '../../../protocol/schemas/data/update.ts';
import type { UpdateCheck } from '../../../protocol/schemas/data/update-settings.ts';
import { formatDuration } from '../../../protocol/units.ts';
import { isObserved } from '../../foundation/hosts/core/placed-container.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf, USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
import { maskOutput } from '../../stacks/deploys/known-values.ts';
import { lastLines, withLastOutput } from '../../stacks/deploys/last-output.ts';
import { runningAppsOf } from './core/stack-images.ts';
import { crashKeyOf, faultOf } from './core/trial.ts';
import type { UpdatesDeps } from './deps.ts';

const LOOK_MS = 1_000;
/** Time in which the apps were not checked, as during a freeze of this host, does not count as healthy. */
const GAP_MAX_MS = 5_000;
const CHECK_TIMEOUT_MS = 5 * 60_000;

/** Watches the apps of a trial for some time. @throws ShoalError container-exited or container-unhealthy, with their last output */
async function watchApps(deps: UpdatesDeps, step: StepScope, copy: string, healthyForMs: number): Promise<void> {
  const { records, view, clock } = deps;
  const containers = runningAppsOf(records, copy).flatMap(({ app }) => view.containersOf(copy, app.name));
  const known = new Set(containers.map(crashKeyOf));
  let watchedMs = 0;
  let lastMs = clock.monotonicMs();
  const isOver = async () => {
    watchedMs += Math.min(clock.monotonicMs() - lastMs, GAP_MAX_MS);
    lastMs = clock.monotonicMs();
    const mustServe = watchedMs >= healthyForMs;
    for (const running of runningAppsOf(records, copy)) {
      const { name } = running.app;
      const fault = faultOf(records, running, view.containersOf(copy, name), { known, mustServe });
      if (fault === undefined) continue;
      const scope = { deps, stack: copy, signal: step.signal };
      const { codedMessage: reason } = await withLastOutput(scope, name, new ShoalError(fault.code, fault.reason));
      throw new ShoalError(fault.code, msg('stacks.app-failed', { name, reason }));
    }
    return mustServe;
  };
  const what = msg('updates.watching', { duration: formatDuration(healthyForMs) });
  await step.wait(what, isOver, { timeoutMs: healthyForMs + USUAL_TIMEOUT.timeoutMs, intervalMs: LOOK_MS });
}

/** Runs a check command in a container of the trial. @throws ShoalError container-exited if it fails or does not end */
async function runCheck(deps: UpdatesDeps, step: StepScope, copy: string, { app, command }: UpdateCheck) {
  const { view, access, databaseTasks, clock } = deps;
  const container = view.containersOf(copy, app).find((each) => each.ready && isObserved(each));
  if (container === undefined) throw new ShoalError('conflict', msg('updates.check-no-container', { app }));
  step.progress({ status: msg('updates.checking', { app }) });
  const late = new AbortController();
  using timer = new DisposableStack();
  timer.defer(
    clock.after(CHECK_TIMEOUT_MS, () => late.abort(new ShoalError('timeout', msg('updates.checking', { app })))),
  );
  const place = { hostId: container.hostId, containerId: container.id, tenant: access.tenantOf(step.actor, copy) };
  let output = '';
  const run = async () => {
    for await (const bytes of databaseTasks.exec(
      place,
      command,
      undefined,
      AbortSignal.any([step.signal, late.signal]),
    ))
      output = lastLines(output + Buffer.from(bytes).toString());
  };
  const failure = await failureOf(run());
  step.signal.throwIfAborted();
  if (failure === undefined) return;
  if (late.signal.aborted)
    throw new ShoalError(
      'container-exited',
      msg('updates.check-too-slow', { app, duration: formatDuration(CHECK_TIMEOUT_MS) }),
    );
  const exit = findMessage(failure.codedMessage, 'databases.task-failed')?.params;
  if (exit === undefined) throw failure;
  const text = `${output.trim()}\n${String(exit.output)}`.trim();
  const message = msg('updates.check-failed', { app, exitCode: Number(exit.exitCode), output: text });
  throw new ShoalError(failure.code, maskOutput(deps, copy, message));
}

/** Checks that the apps of a trial stay healthy, and then that its check commands pass. @throws ShoalError */
export async function proveHealthy(deps: UpdatesDeps, step: StepScope, copy: string, settings: UpdateSettings) {
  await watchApps(deps, step, copy, settings.healthyForMs);
  for (const check of settings.checks) await runCheck(deps, step, copy, check);
}
