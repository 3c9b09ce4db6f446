import type { ErrorCode } from '../../../../protocol/errors.ts';
import { problemOf } from '../../../../protocol/foundation/problem.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import { isActive } from '../../../../protocol/workloads/run-state.ts';
import { type CatalogView, refuse, type Verdict, type Write } from '../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { endOperation, operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { activeApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { cancelRun, runWrite } from '../../../workloads/apps/core/runs.ts';
import { runRecords } from '../../../workloads/apps/records.ts';

/** Requests the cancellation of a run. A run that has already finished is returned unchanged. */
export function stopRun({ stack, app, run: id }: CommandOf<'job.stop'>, view: CatalogView): Verdict {
  const found = activeApp(view, stack, app);
  if (!found.ok) return found;
  const primaryKey = runRecords.key(stack, app, id);
  const before = view.get(primaryKey);
  if (before?.appUid !== found.app.uid) return refuse('not-found', msg('jobs.run-not-found', { stack, app, id }));
  const run = cancelRun(before);
  const isChanged = run.cancelRequested !== before.cancelRequested;
  return { ok: true, writes: isChanged ? [runWrite(run)] : [], body: run, primaryKey };
}

/** Returns the writes for a changed run: the run itself and the end of its operation. */
export const writesOf = (run: Run, view: CatalogView, context: Context): Write[] => [
  runWrite(run),
  ...operationEnd(run, view, context),
];

/** The operation of a deploy succeeds when its run has started, and fails if the run ends before that. */
function operationEnd(run: Run, view: CatalogView, context: Context): Write[] {
  const operation = runningOperation(view, run);
  const hasStarted = run.attempts.some(({ startedAt }) => startedAt !== undefined);
  if (operation === undefined || (isActive(run) && !hasStarted)) return [];
  const code = whyNotStarted(run);
  const problem = hasStarted ? undefined : problemOf(code, fromDetail({ detail: '', ...run }), operation.id);
  return [operationWrite(endOperation(operation, problem, context.nowMs))];
}

function whyNotStarted({ state, attempts }: Run): ErrorCode {
  if (state === 'cancelled') return 'cancelled';
  return attempts.length === 0 ? 'unplaceable' : 'create-failed';
}
