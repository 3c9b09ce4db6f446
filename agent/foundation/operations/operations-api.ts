import { ShoalError } from '../../../protocol/errors.ts';
import { holdOf } from '../../../protocol/foundation/step-rows.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { isSequential, type Operation, type OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { timestamp } from '../catalog/core/verdict.ts';
import { operationRecords } from '../catalog/records.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { OperationsApi } from './api.ts';
import { CHILD_DEPTH_MAX, childIdsOf } from './core/children.ts';
import { canCancel, readOperation } from './core/lifecycle.ts';
import { stackOf } from './core/locks.ts';
import { isActive } from './core/steps.ts';
import { deadlineMsOfSteps, stallOf } from './core/waits.ts';
import { operationWarnings } from './extension-points.ts';
import { presentSequential } from './present-sequential.ts';
import type { OperationsDeps } from './run-operations.ts';
import { hasQuorum, silentHostsOf } from './run-operations.ts';

/** Creates what routes and later modules use to read operations of all kinds, and to cancel and retry them. */
export function createOperationsApi(deps: OperationsDeps, extensions: WithExtensions['extensions']): OperationsApi {
  const { catalog, records, kindOf } = deps;

  /** Gives every wait of a running operation its deadline, and names the hosts that do not respond. */
  function presentOwn(record: OperationRecord, hasSteps: boolean): Operation {
    const operation = presentKind(record, hasSteps);
    if (record.state !== 'running') return operation;
    const { view, clock } = deps;
    const hasChild = childIdsOf(operation.steps.filter(isActive)).some(
      (id) => readOperation(records, id)?.state === 'running',
    );
    const steward = view.nameOf(operation.steward ?? deps.hostId);
    const wait = operation.waiting ?? (hasChild ? undefined : stallOf(operation, steward, clock.nowMs()));
    if (wait === undefined) return operation;
    if (wait.isForUser) return { ...operation, steps: operation.steps.map(({ until: _until, ...step }) => step) };
    if (isSequential(record) && !hasQuorum(deps, record)) return operation;
    const dueMs = isSequential(record) ? deadlineMsOfSteps(record) : kindOf(record)?.deadlineMsOf?.(record);
    const deadline = dueMs !== undefined && Number.isFinite(dueMs) && { until: timestamp({ nowMs: dueMs }) };
    const silentHosts = silentHostsOf(deps, record);
    return {
      ...operation,
      steps: operation.steps.map((step) => (step.state === 'waiting' ? { ...deadline, ...step } : step)),
      waiting: { ...deadline, ...wait, ...(silentHosts.length > 0 && { silentHosts }) },
    };
  }

  function presentKind(record: OperationRecord, hasSteps: boolean): Operation {
    if (isSequential(record)) return presentSequential(deps, record);
    const operation = kindOf(record)?.present?.(record, hasSteps);
    if (operation === undefined) throw new Error(`no module presents operations of kind ${record.kind}`);
    return operation;
  }

  /** What a child waits for is closer to the cause than a step that waits its turn. A child in another stack is left out. */
  function waitingOf(operation: Operation, stack: string | undefined, depth = 0): Operation['waiting'] {
    const { steps } = operation;
    if (isOwnHold(operation) || depth >= CHILD_DEPTH_MAX) return operation.waiting;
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
        .listReadable(operationRecords.prefix())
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

/** Checks whether something holds up an operation that none of its steps waits for. */
function isOwnHold({ paused, waiting, steps }: Operation): boolean {
  const own = waiting && { detail: waiting.detail, since: waiting.since };
  return holdOf({ ...(paused && { paused }), ...(own && { waiting: own }) }, steps) !== undefined;
}

const hasFailed = ({ state }: OperationRecord): boolean => state !== 'running' && state !== 'succeeded';
