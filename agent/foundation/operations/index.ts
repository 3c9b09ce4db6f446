import { ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { Operation, OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { isSequential } from '../../../protocol/schemas/foundation/operation.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { operationRecords } from '../catalog/records.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { OperationsApi } from './api.ts';
import { operationCommands } from './commands.ts';
import { readOperation } from './core/lifecycle.ts';
import { stackOf } from './core/locks.ts';
import { endSuperseded } from './end-orphaned-operations.ts';
import { operationKind, operationPresenter, operationWarnings } from './extension-points.ts';
import { HostTasks } from './host-tasks.ts';
import { presentSequential } from './present-sequential.ts';
import { operationRoutes } from './routes.ts';
import type { OperationsDeps } from './run-operations.ts';
import { runOperations } from './run-operations.ts';
import { RunningOperations } from './running-operations.ts';

export const operationsModule = { commands: operationCommands, routes: [operationRoutes] };

/** Creates the engine that runs sequential operations, and the API for operations of all kinds. */
export function createOperationsModule(
  base: Omit<OperationsDeps, 'records' | 'hostTasks' | 'senders' | 'kindOf' | 'runningOperations'> & WithExtensions,
) {
  const { catalog, extensions } = base;
  const services = { runningOperations: new RunningOperations(catalog), hostTasks: new HostTasks(base) };
  const deps: OperationsDeps = {
    ...base,
    ...services,
    records: catalogViewOf(catalog),
    senders: new WeakMap(),
    kindOf: ({ kind }) => extensions.all(operationKind(kind))[0],
  };
  runOperations(deps);
  endSuperseded(deps);
  const present = (record: OperationRecord, hasSteps: boolean): Operation => {
    if (isSequential(record)) return presentSequential(deps, record);
    for (const presenter of extensions.all(operationPresenter)) {
      const operation = presenter(record, hasSteps);
      if (operation !== undefined) return operation;
    }
    throw new Error(`no module presents operations of kind ${record.kind}`);
  };
  const api: OperationsApi = {
    operations: ({ stack, app } = {}) =>
      catalog
        .list(operationRecords.prefix())
        .map(({ value }) => value)
        .filter((record) => stack === undefined || ('stack' in record && record.stack === stack))
        .filter((record) => app === undefined || ('app' in record && record.app === app))
        .map((record) => present(record, record.state === 'running')),
    cancellationOf(id) {
      const record = readOperation(deps.records, id);
      const stewardKey = record && deps.kindOf(record)?.stewardKey(record);
      if (record === undefined || stewardKey === undefined)
        throw new ShoalError('not-found', msg('operations.not-found', { id }));
      const stack = stackOf(record);
      return { kind: 'operation.cancel', operationId: record.id, stewardKey, ...(stack && { stack }) };
    },
    operation(id) {
      const stored = catalog.get(operationRecords.key(id as OperationId));
      if (stored === undefined) return undefined;
      const warnings = extensions
        .all(operationWarnings)
        .flatMap((warner) => warner(stored.value))
        .map((message) => toDetail(message, 1_024));
      return { ...present(stored.value, true), ...(warnings.length > 0 && { warnings }) };
    },
  };
  return {
    services: {
      ...services,
      /** Returns the operation that has sent a command, so that a check can let the holder of a lock pass. */
      senderOf: (command: Command) => deps.senders.get(command),
    },
    api,
    stop: () => services.hostTasks.stop(),
  };
}

export type OperationsServices = ReturnType<typeof createOperationsModule>['services'];
