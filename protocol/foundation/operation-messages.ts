import type { Message } from '../messages/message.ts';
import { fromDetail, msg } from '../messages/message.ts';
import {
  type AppOperationRecord,
  isMoveOperation,
  isSequential,
  type OperationRecord,
} from '../schemas/foundation/operation.ts';

const nameCodes = {
  deploy: 'apps.kind-deploy',
  upgrade: 'apps.kind-upgrade',
  restart: 'apps.kind-restart',
  rollback: 'apps.kind-rollback',
  scale: 'apps.kind-scale',
  undeploy: 'apps.kind-undeploy',
  'delete-app': 'apps.kind-delete-app',
  drain: 'apps.kind-drain',
  rebalance: 'apps.kind-rebalance',
} as const;

const stateCodes = {
  succeeded: 'apps.operation-succeeded',
  failed: 'apps.operation-failed',
  cancelled: 'apps.operation-cancelled',
  superseded: 'operations.was-superseded',
} as const;

export const operationKindName = (kind: AppOperationRecord['kind']): Message => msg(nameCodes[kind]);

/** Names an operation, for example "upgrade of team/web". */
export function operationName(record: OperationRecord): Message {
  if (isSequential(record)) return fromDetail(record.title);
  const kind = msg(nameCodes[record.kind]);
  const subject = 'app' in record ? `${record.stack}/${record.app}` : isMoveOperation(record) && record.hostName;
  return subject ? msg('apps.operation-of', { kind, subject }) : kind;
}

/** Returns the event for the end of an operation. */
export function endEvent(record: OperationRecord) {
  if (record.state === 'running') return undefined;
  const move = isMoveOperation(record) ? record : undefined;
  const label = msg(stateCodes[record.state], { operation: operationName(record) });
  const text = record.problem
    ? fromDetail(record.problem)
    : move &&
      msg('apps.containers-moved', { count: move.moves.length - move.unmoved.length, total: move.moves.length });
  return {
    kind: `operation.${record.state}`,
    message: text === undefined ? label : msg('common.labelled', { label, text }),
    operation: record.id,
    ...('stack' in record && record.stack !== undefined && { stack: record.stack }),
    ...('app' in record && { app: record.app }),
    ...(move?.hostId && { host: move.hostId }),
  };
}
