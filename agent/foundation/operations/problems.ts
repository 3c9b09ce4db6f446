import { operationName } from '../../../protocol/foundation/operation-messages.ts';
import type { ProblemKind } from '../../../protocol/health/problem-kinds.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import { fromDetail, msg, optionalMessage } from '../../../protocol/messages/message.ts';
import {
  type AppOperationRecord,
  isSequential,
  type OperationRecord,
} from '../../../protocol/schemas/foundation/operation.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { RecordIndex } from '../catalog/record-index.ts';
import { operationRecords } from '../catalog/records.ts';
import type { CheckedState, Finding } from '../hosts/extension-points.ts';
import { FAILURE_LISTED_MS, MAINTENANCE_MS } from '../hosts/problems.ts';
import { resourceOfOperation } from './resource-of-operation.ts';

/** The kind of problem that a failed operation is. Any other is an `operation.failed`. */
const problemsByKind: readonly (readonly [RegExp, ProblemKind])[] = [
  [/^(deploy|upgrade|restart|rollback)$/, 'deploy.failed'],
  [
    /^(backup|drain|reboot|volume-move|restore|database-convert|database-rotate|database-upgrade)$/,
    'maintenance.failed',
  ],
];

/** Checks whether a stack's history, a job, a backup target, a schedule or a parent reports the failure of an operation. */
const isReportedElsewhere = (operation: OperationRecord): boolean =>
  /^(push|stack-deploy|stack-rollback|backup-(prune|check)|drill|update)$/.test(operation.kind) ||
  (operation.kind === 'backup' && 'cause' in operation.input && operation.input.cause !== 'manual') ||
  ['runId', 'stackOperationId'].some((field) => field in operation) ||
  (isSequential(operation) && 'drainId' in operation.input);

/** Returns what an operation tries to do. A later one with the same goal ends its problem. */
function goalOf(operation: OperationRecord): string {
  const { kind } = operation;
  if ('app' in operation) return [operation.stack, operation.app, kind === 'scale'].join();
  if (isSequential(operation)) return [kind, operation.stack, operation.subject.name].join();
  return [kind, 'stack' in operation && operation.stack, 'hostId' in operation && operation.hostId].join();
}

function about(operation: OperationRecord) {
  return {
    key: operation.id,
    operationId: operation.id,
    resource: resourceOfOperation(operation),
    stack: 'stack' in operation ? operation.stack : undefined,
    app: 'app' in operation ? operation.app : undefined,
    hostId: 'hostId' in operation ? operation.hostId : undefined,
    next: { operation: 'getOperation', params: { operation: operation.id } } as const,
  };
}

/** Says what an app runs after its operation has failed. */
function aboutApp({ stack, app, version }: AppOperationRecord, { view }: CheckedState) {
  const serving = view.containersOf(stack, app).find(({ ready }) => ready);
  return { version, outcome: serving && msg('problems.app-runs', { version: serving.version }) };
}

const isOfRemovedHost = (operation: OperationRecord, { view }: CheckedState): boolean =>
  'hostId' in operation && operation.hostId !== undefined && !view.isHost(operation.hostId);

/** Checks whether an operation keeps apps stopped now. Their replicas then look as if a user had stopped them. */
function isStoppingApps(operation: OperationRecord): boolean {
  if (!isSequential(operation)) return false;
  const { kind, facts = {} } = operation;
  if (kind === 'backup') return facts.isCopyingStoppedApps === true;
  return facts.hasStoppedApps === true;
}

function whyStuck(operation: OperationRecord, { ageMs }: CheckedState): Message | undefined {
  // A user can pause an upgrade too.
  if (operation.kind === 'mesh-upgrade' && operation.paused && operation.steps.some(({ state }) => state === 'failed'))
    return msg('alerts.upgrade-paused', { reason: fromDetail(operation.paused) });
  if (!isStoppingApps(operation) || ageMs(operation.updatedAt ?? operation.createdAt) < MAINTENANCE_MS)
    return undefined;
  return msg('alerts.overdue', { operation: operationName(operation) });
}

/** Returns the check that finds stuck maintenance, and operations that have failed. */
export function createOperationCheck(catalog: Catalog) {
  const ended = new RecordIndex(catalog, operationRecords.prefix(), (operation) => {
    if (operation.state === 'succeeded') return [goalOf(operation)];
    const hasFailed = operation.state === 'failed' && operation.problem?.code !== 'superseded';
    return hasFailed && !isReportedElsewhere(operation) ? [goalOf(operation), 'failed'] : [];
  });
  return function* (state: CheckedState): Generator<Finding> {
    for (const operation of catalog.runningOperations()) {
      const message = whyStuck(operation, state);
      if (message) yield { kind: 'maintenance.stuck', ...about(operation), message };
    }
    for (const [goal, failures] of Map.groupBy(ended.get('failed'), ({ value }) => goalOf(value))) {
      // Ids sort by time.
      const latestId = ended.get(goal).at(-1)?.value.id;
      for (const { value: operation } of failures) {
        const { kind, id, finishedAt: at = operation.createdAt } = operation;
        const container = 'appUid' in operation ? operation.failures.at(-1)?.containerId : undefined;
        yield {
          kind: problemsByKind.find(([pattern]) => pattern.test(kind))?.[1] ?? 'operation.failed',
          ...about(operation),
          message: msg('problems.operation-failed', { operation: operationName(operation) }),
          evidence: optionalMessage(operation.problem),
          isMasked: container !== undefined,
          output: container && { container },
          ...('appUid' in operation && aboutApp(operation, state)),
          at,
          isOver: id !== latestId || isOfRemovedHost(operation, state) || state.ageMs(at) > FAILURE_LISTED_MS,
        };
      }
    }
  };
}
