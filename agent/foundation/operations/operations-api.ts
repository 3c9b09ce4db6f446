import { ShoalError } from '../../../protocol/errors.ts';
import { holdOf } from '../../../protocol/foundation/step-rows.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { isSequential, type Operation, type OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { operationRecords } from '../catalog/records.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { OperationsApi } from './api.ts';
import { CHILD_DEPTH_MAX, childIdsOf } from './core/children.ts';
import { canCancel, readOperation } from './core/lifecycle.ts';
import { stackOf } from './core/locks.ts';
import { isActive } from './core/steps.ts';
import { operationWarnings } from './extension-points.ts';
import { presentSequential } from './present-sequential.ts';
import type { OperationsDeps } from './run-operations.ts';

/** Creates what routes and later modules use to read operations of all kinds, and to cancel and retry them. */
export function createOperationsApi(deps: OperationsDeps, extensions: WithExtensions['extensions']): OperationsApi {
  const { catalog, records, kindOf } = deps;

  function presentOwn(record: OperationRecord, hasSteps: boolean): Operation {
    if (isSequential(record)) return presentSequential(deps, record);
    const operation = kindOf(record)?.present?.(record, hasSteps);
    if (operation === undefined) throw new Error(`no module presents operations of kind ${record.kind}`);
    return operation;
  }

  /** What a child waits for is closer to the cause than a step that waits its turn. A child in another stack is left out. */
  function waitingOf(operation: Operation, stack: string | undefined, depth = 0): Operation['waiting'] {
    const { steps } = operation;
    if (holdOf(operation, steps) !== undefined || depth >= CHILD_DEPTH_MAX) return operation.waiting;
    for (const id of childIdsOf(steps.filter(isActive))) {
      const child = readOperation(records, id);
      const isShown = child?.state === 'running' && (stack === undefined || stackOf(child) === stack);
      const waiting = isShown && waitingOf(presentOwn(child, true), stack, depth + 1);
      if (waiting) return waiting;
    }
    return operation.waiting;
  }

  function present(record: OperationRecord, hasSteps: boolean): Operation {
    const operation = presentOwn(record, hasSteps);
    const kind = kindOf(record);
    const waiting = record.state === 'running' && waitingOf(operation, stackOf(record));
    const canRetry = hasFailed(record) && kind?.retry !== undefined && kind.canRetry?.(record) !== false;
    return { ...operation, ...(waiting && { waiting }), canCancel: canCancel(record), canRetry };
  }

  function find(id: string) {
    const record = readOperation(records, id);
    const kind = record && kindOf(record);
    if (record === undefined || kind === undefined)
      throw new ShoalError('not-found', msg('operations.not-found', { id }));
    return { record, kind };
  }

  return {
    operations: ({ stack, app } = {}) =>
      catalog
        .list(operationRecords.prefix())
        .map(({ value }) => value)
        .filter((record) => stack === undefined || stackOf(record) === stack)
        .filter((record) => app === undefined || ('app' in record && record.app === app))
        .map((record) => present(record, record.state === 'running')),
    operation(id) {
      const record = readOperation(records, id);
      if (record === undefined) return undefined;
      const operation = present(record, true);
      const added = extensions.all(operationWarnings).flatMap((warner) => warner(record));
      const warnings = [...(operation.warnings ?? []), ...added.map((message) => toDetail(message, 1_024))];
      return { ...operation, ...(warnings.length > 0 && { warnings }) };
    },
    cancellationOf(id) {
      const { record, kind } = find(id);
      const stack = stackOf(record);
      const stewardKey = kind.stewardKey(record);
      return { kind: 'operation.cancel', operationId: record.id, stewardKey, ...(stack && { stack }) };
    },
    async retryOf(id, context) {
      const { record, kind } = find(id);
      if (!hasFailed(record)) throw new ShoalError('conflict', msg('operations.not-failed', { id }));
      if (kind.retry === undefined) throw new ShoalError('conflict', msg('operations.no-retry', { id }));
      return kind.retry(record, context);
    },
  };
}

const hasFailed = ({ state }: OperationRecord): boolean => state === 'failed' || state === 'cancelled';
