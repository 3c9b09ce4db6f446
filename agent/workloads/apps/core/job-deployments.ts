import { operationKindName } from '../../../../protocol/foundation/operation-messages.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Run } from '../../../../protocol/schemas/workloads/run.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { isActive, isJob } from '../../../../protocol/workloads/run-state.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { endOperation, operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
import { newOperation, runningOperation } from './operations.ts';
import { newRun, refuseAnotherRun, runsOf, runWrite } from './runs.ts';
import type { ChosenVersion } from './versions.ts';

/** The fields of a deploy request that apply only to apps with replicas. */
const REPLICA_FIELDS = ['replicas', 'canary', 'traffic', 'hold', 'rollout', 'autoscale'] as const;

/** Says that a job or cron job has no replicas, and how to start a run of it. */
export const hasNoReplicas = ({ stack, name: app, mode }: App) =>
  mode === 'cron'
    ? msg('apps.cron-job-has-no-replicas', { stack, app })
    : msg('apps.job-has-no-replicas', { stack, app });

/**
 * Deploys a version of a job or a cron job. A job gets a run, and the operation ends when that run has started. If the latest run
 * has this version and is active or has succeeded, no run is added, so repeating a deploy does not repeat the work. A cron job
 * gets its runs from its schedule.
 */
export function deployJob(
  command: CommandOf<'app.deploy'>,
  { app, version, writes }: ChosenVersion,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const field = REPLICA_FIELDS.find((name) => (command[name] ?? 1) !== 1);
  if (field !== undefined) {
    const fieldErrors = [{ pointer: `/${field}`, detail: msg('apps.field-not-for-jobs') }];
    return refuse('invalid-request', hasNoReplicas(app), fieldErrors);
  }
  const primaryKey = appRecords.key(app.stack, app.name);
  const target = { cluster: command.cluster, version: version.number };
  const latest = runsOf(view, app).at(-1);
  const isSame = latest?.version === target.version && latest.cluster === target.cluster;
  const kept =
    isSame && command.startsRun !== true && (isActive(latest) || latest.state === 'succeeded') ? latest : undefined;
  const running = latest && runningOperation(view, latest);
  if (running !== undefined && running.id === kept?.operationId) {
    return { ok: true, writes: [], body: running, primaryKey, operation: running };
  }
  if (running !== undefined && command.ifRunning === 'refuse') {
    const params = { id: running.id, kind: operationKindName(running.kind) };
    return refuse('in-progress', msg('apps.operation-in-progress', params));
  }
  const startsRun = command.startsRun === true || (app.mode === 'job' && kept === undefined);
  const refused = startsRun ? refuseAnotherRun(view, app) : undefined;
  if (refused !== undefined) return refused;
  const run = newRun(app, { ...target, createdBy: context.actor.id }, context);
  const runId = startsRun || app.mode === 'job' ? { runId: (kept ?? run).id } : {};
  const size = 'runId' in runId ? { replicas: Number(startsRun) } : {};
  const requested = { id: run.operationId, kind: 'deploy', ...target, ...size } as const;
  const begun = {
    ...newOperation(app, requested, context),
    ...runId,
    ...withoutUndefined({ stackOperationId: command.stackOperationId }),
  };
  const operation = startsRun ? begun : endOperation(begun, undefined, context.nowMs);
  const all = [
    withJobDeployment(app, run, context),
    ...writes,
    ...(startsRun ? [runWrite(run)] : []),
    operationWrite(operation),
  ];
  return { ok: true, writes: all, body: operation, primaryKey, operation };
}

/**
 * Returns the write that sets the cluster and version of a job's next runs. A job has one deployment, without replicas.
 */
function withJobDeployment(
  app: App,
  { cluster, version, operationId }: Pick<Run, 'cluster' | 'version'> & { readonly operationId: string },
  context: DecideContext,
): Write {
  const deployment = { cluster, version, replicas: 0, operationId };
  const value: App = { ...app, deployments: [deployment], updatedAt: timestamp(context) };
  return { key: appRecords.key(app.stack, app.name), value };
}

/** Refuses a version with settings of a job for an app that is not one. */
export function refuseJobSettings(app: App, { spec }: Pick<Version, 'spec'>): Refused | undefined {
  const used = { restart: spec.restart === 'never', retries: 'retries' in spec, timeoutMs: 'timeoutMs' in spec };
  const fieldErrors = Object.entries(used)
    .filter(([, isUsed]) => isUsed)
    .map(([field]) => ({ pointer: `/spec/${field}`, detail: msg('apps.field-only-for-jobs') }));
  if (isJob(app) || fieldErrors.length === 0) return undefined;
  return refuse('invalid-request', msg('apps.not-a-job-settings', { stack: app.stack, app: app.name }), fieldErrors);
}
