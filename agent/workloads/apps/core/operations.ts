import type { OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isActive, isJob } from '../../../../protocol/run-state.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type AppOperationRecord, isAppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import {
  alreadyEnded,
  readOperation,
  requestCancel,
  supersedeOperation,
} from '../../../foundation/operations/core/lifecycle.ts';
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

/**
 * Requests the cancellation of a running operation. The app's controller then restores the previous state. Idempotent. Deleting
 * an app cannot be cancelled, because some of its containers may already be gone.
 */
export function cancelOperation(command: CommandOf<'operation.cancel'>, view: CatalogView): Verdict {
  const before = readAppOperation(view, command.operationId);
  if (before === undefined || before.stack !== command.stack || before.app !== command.app) {
    const { operationId: id, stack, app } = command;
    return refuse('not-found', msg('apps.operation-not-found', { id, stack, app }));
  }
  if (before.state !== 'running') {
    const sentences = [alreadyEnded(before.id, before.state), msg('apps.deploy-or-scale-instead')];
    return refuse('conflict', msg('common.sentences', { sentences }));
  }
  if (before.kind === 'delete-app') return refuse('conflict', msg('apps.cannot-cancel-deletion', { id: before.id }));
  return requestCancel(before);
}
