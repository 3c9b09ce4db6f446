import { newId, type OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { RUN_DETAIL_MAX, type Run } from '../../../../protocol/schemas/workloads/run.ts';
import { isActive, runOrder } from '../../../../protocol/workloads/run-state.ts';
import {
  type CatalogView,
  type Refused,
  refuse,
  timestamp,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { runRecords } from '../records.ts';

/** Returns the kept runs of a job, oldest first. */
export const runsOf = (view: Pick<CatalogView, 'list'>, app: App): Run[] =>
  view
    .list(runRecords.prefix(app.stack, app.name))
    .map(({ value }) => value)
    .filter(({ appUid }) => appUid === app.uid)
    .sort((a, b) => compareText(runOrder(a), runOrder(b)));

export const runWrite = (run: Run): Write => ({ key: runRecords.key(run.stack, run.app, run.id), value: run });

/** The fields that the creator of a run chooses. The job's deployment has the current `cluster` and `version`. */
export interface NewRun extends Pick<Deployment, 'cluster' | 'version'>, Pick<Run, 'createdBy' | 'scheduledAt'> {
  /** Default: a new unique id. */
  readonly id?: string;
}

/** Creates a pending run. Once it is written, under the steward key of its app, the jobs module starts it. */
export function newRun(app: App, { id, cluster, version, createdBy, scheduledAt }: NewRun, context: Context): Run {
  return {
    id: id ?? newId<string>('run', context.nowMs, context.rng),
    stack: app.stack,
    app: app.name,
    appUid: app.uid,
    cluster,
    version,
    operationId: newId<OperationId>('operation', context.nowMs, context.rng),
    state: 'pending',
    attempts: [],
    ...(scheduledAt === undefined ? {} : { scheduledAt }),
    createdAt: timestamp(context),
    createdBy,
  };
}

/** Ends a run that has no attempt in progress. */
export const endRun = (run: Run, state: Run['state'], why: Message, context: Context): Run => ({
  ...run,
  state,
  ...toDetail(why, RUN_DETAIL_MAX),
  finishedAt: timestamp(context),
});

/** Requests the cancellation of an active run. The jobs module stops its container, and then ends it as `cancelled`. */
export const cancelRun = (run: Run): Run => (isActive(run) ? { ...run, cancelRequested: true } : run);

/** Refuses another run of a job that already has the maximum number of active runs. */
export function refuseAnotherRun(view: Pick<CatalogView, 'list'>, app: App): Refused | undefined {
  if (runsOf(view, app).filter(isActive).length < limits.activeRunsPerJob) return undefined;
  const params = { stack: app.stack, app: app.name, max: limits.activeRunsPerJob };
  return refuse('conflict', msg('apps.too-many-runs', params));
}
