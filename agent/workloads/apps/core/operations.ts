import type { OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import { type AppOperationRecord, isAppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import { isActive, isJob } from '../../../../protocol/workloads/run-state.ts';
import {
  type CatalogView,
  type DecideContext,
  timestamp,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { readOperation, supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords, versionRecords } from '../records.ts';
import { runsOf } from './runs.ts';

export function readAppOperation(view: CatalogView, id: string): AppOperationRecord | undefined {
  const operation = readOperation(view, id);
  return operation === undefined || !isAppOperation(operation) ? undefined : operation;
}

/** Returns the operation of a deployment or a run, if it is still running. */
export function runningOperation(
  view: CatalogView,
  deployment: Pick<Deployment, 'operationId'>,
): AppOperationRecord | undefined {
  const operation = readAppOperation(view, deployment.operationId);
  return operation?.state === 'running' ? operation : undefined;
}

/** Checks whether an operation belongs to the deletion of its app, to one of its deployments, or to an active run of a job. */
export function isReferencedByApp(view: CatalogView, { id, stack, app: name }: AppOperationRecord): boolean {
  const app = view.get(appRecords.key(stack, name));
  if (app === undefined || app.state === 'deleting') return app?.deletedBy === id;
  return (isJob(app) ? runsOf(view, app).filter(isActive) : app.deployments).some((each) => each.operationId === id);
}

type OperationFields = Pick<AppOperationRecord, 'id' | 'kind'> &
  Partial<Pick<AppOperationRecord, 'cluster' | 'version' | 'replicas' | 'previous' | 'created' | 'toRemove'>>;

/** Creates the record of an app operation that has just started. */
export function newOperation(
  app: App,
  fields: OperationFields,
  context: Pick<DecideContext, 'nowMs' | 'acceptedBy'> & { readonly actor: { readonly id: string } },
): AppOperationRecord {
  return {
    ...fields,
    state: 'running',
    // Some of the containers may be gone at once.
    ...(fields.kind === 'delete-app' && { isCommitted: true }),
    stack: app.stack,
    app: app.name,
    appUid: app.uid,
    createdAt: timestamp(context),
    actor: context.actor.id,
    acceptedBy: context.acceptedBy,
    decisions: [],
    failures: [],
  };
}

/** Cancels a running operation because a newer request for the same app and cluster has a different goal. */
export const supersede = (operation: AppOperationRecord, by: OperationId, context: { nowMs: number }): Write =>
  supersedeOperation(operation, msg('apps.superseded', { id: by }), context.nowMs);

/** Returns the command that asks for the same as an operation did, or undefined if its app or its version is gone. */
export function retryCommand(view: CatalogView, record: AppOperationRecord): Command | undefined {
  const { kind, stack, app, cluster = 'default', version = 0, replicas = 0, rolloutOptions, awaitedPorts } = record;
  if (view.get(appRecords.key(stack, app))?.uid !== record.appUid) return undefined;
  const target = { stack, app, cluster };
  const policy = rolloutOptions?.rollout && { rollout: rolloutOptions.rollout };
  // It deletes all versions and settings, which its user must confirm each time.
  if (kind === 'delete-app') return undefined;
  if (kind === 'undeploy') return { kind: 'app.undeploy', ...target };
  if (kind === 'scale') return { kind: 'app.scale', ...target, replicas };
  if (kind === 'restart') return { kind: 'app.restart', ...target, ...policy };
  if (view.get(versionRecords.key(stack, app, version)) === undefined) return undefined;
  if (kind === 'rollback') return { kind: 'app.rollback', ...target, to: version, ...policy };
  if (record.runId !== undefined) return { kind: 'app.deploy', ...target, version, startsRun: true };
  // The app may have been scaled since, and a global app has no count of its own.
  const count = record.skipped === undefined && replicas !== record.previous?.replicas && { replicas };
  return { kind: 'app.deploy', ...target, version, ...count, ...rolloutOptions, ...(awaitedPorts && { awaitedPorts }) };
}
