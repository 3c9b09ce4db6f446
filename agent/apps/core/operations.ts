import type { OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { problemOf } from '../../../protocol/problem.ts';
import type { App, Deployment } from '../../../protocol/schemas/app.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { type AppOperationRecord, isAppOperation, type OperationRecord } from '../../../protocol/schemas/operation.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { operationRecords } from '../../catalog/records.ts';
import { alreadyEnded } from './messages.ts';

export const readOperation = (view: Pick<CatalogView, 'get'>, id: string): OperationRecord | undefined =>
  view.get(operationRecords.key(id as OperationId));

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
    group: app.group,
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
export function supersede(
  operation: AppOperationRecord,
  by: OperationId,
  context: Pick<DecideContext, 'nowMs'>,
): Write {
  const problem = problemOf('superseded', msg('apps.superseded', { id: by }), operation.id);
  const value: AppOperationRecord = { ...operation, state: 'cancelled', finishedAt: timestamp(context), problem };
  return { key: operationRecords.key(operation.id), value };
}

/**
 * Requests the cancellation of a running operation. The app's controller then restores the previous state. Idempotent. Deleting
 * an app cannot be cancelled, because some of its containers may already be gone.
 */
export function cancelOperation(command: CommandOf<'operation.cancel'>, view: CatalogView): Verdict {
  const key = operationRecords.key(command.operationId);
  const before = readAppOperation(view, command.operationId);
  if (before === undefined || before.group !== command.group || before.app !== command.app) {
    const { operationId: id, group, app } = command;
    return refuse('not-found', msg('apps.operation-not-found', { id, group, app }));
  }
  if (before.state !== 'running') {
    const sentences = [alreadyEnded(before.id, before.state), msg('apps.deploy-or-scale-instead')];
    return refuse('conflict', msg('common.sentences', { sentences }));
  }
  if (before.kind === 'delete-app') return refuse('conflict', msg('apps.cannot-cancel-deletion', { id: before.id }));
  const operation: AppOperationRecord = { ...before, cancelRequested: true };
  const writes = before.cancelRequested === true ? [] : [{ key, value: operation }];
  return { ok: true, writes, body: operation, primaryKey: key, operation };
}
