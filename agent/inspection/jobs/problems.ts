import { msg, optionalMessage } from '../../../protocol/messages/message.ts';
import { hasResult } from '../../../protocol/workloads/run-state.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { FAILURE_LISTED_MS } from '../../foundation/hosts/problems.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { runRecords } from '../../workloads/apps/records.ts';

/** Finds the runs that have failed. A cron job has that problem until a later run has a result, so a run in progress does not hide it. */
export function* findFailedRuns({ records, ageMs }: CheckedState): Generator<Finding> {
  const results = records
    .list(runRecords.prefix())
    .flatMap(({ value }) => (hasResult(value) ? value : []))
    .sort((a, b) => compareText(a.createdAt, b.createdAt));
  const latest = new Map(results.map((run) => [run.appUid, run]));
  for (const run of results.filter(({ state }) => state !== 'succeeded')) {
    const { id, stack, app, appUid, finishedAt: at = run.createdAt } = run;
    // The deploy of a stack reports the failure of its release command or job.
    if ('stackOperationId' in (readOperation(records, run.operationId) ?? {})) continue;
    const job = readApp(records, stack, app);
    const isRepeated = job?.cron !== undefined && !job.cron.suspended;
    yield {
      kind: 'job.failed',
      key: `${appUid}/${id}`,
      stack,
      app,
      message: msg('problems.job-failed', { id, app: `${stack}/${app}` }),
      evidence: optionalMessage(run),
      output: { run },
      next: { operation: 'readRunLogs', params: { stack, app, run: id } },
      version: run.version,
      at,
      isOver: run !== latest.get(job?.uid ?? '') || (!isRepeated && ageMs(at) > FAILURE_LISTED_MS),
    };
  }
}
