import type { OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isActive, isJob } from '../../../../protocol/run-state.ts';
import { type AppOperationRecord, isAppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import {
  type CatalogView,
  type DecideContext,
  timestamp,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { readOperation, supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords } from '../records.ts';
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
