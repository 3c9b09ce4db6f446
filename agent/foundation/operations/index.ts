import type { OperationId } from '../../../protocol/ids.ts';
import { type Message, toDetail } from '../../../protocol/messages/message.ts';
import type { Operation, OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { operationRecords } from '../catalog/records.ts';
import type { OperationsApi } from './api.ts';
import { operationRoutes } from './routes.ts';
import { RunningOperations } from './running-operations.ts';

export const operationsModule = { routes: [operationRoutes] };

/** Combines an operation's record with live progress. Returns undefined for an operation of another module. */
export type OperationPresenter = (record: OperationRecord, hasSteps: boolean) => Operation | undefined;

/** Returns what the user of an operation should know, although it is no failure. */
type Warner = (record: OperationRecord) => readonly Message[];

/** Creates the read side of operations. Each module that starts operations registers a presenter for its own. */
export function createOperationsModule({ catalog }: CatalogServices) {
  const presenters: OperationPresenter[] = [];
  const warners: Warner[] = [];
  const present = (record: OperationRecord, hasSteps: boolean): Operation => {
    for (const presenter of presenters) {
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
    operation(id) {
      const stored = catalog.get(operationRecords.key(id as OperationId));
      if (stored === undefined) return undefined;
      const warnings = warners.flatMap((warner) => warner(stored.value)).map((message) => toDetail(message, 1_024));
      return { ...present(stored.value, true), ...(warnings.length > 0 && { warnings }) };
    },
  };
  const presentOperations = (presenter: OperationPresenter): void => void presenters.push(presenter);
  const addOperationWarnings = (warner: Warner): void => void warners.push(warner);
  return {
    services: { presentOperations, addOperationWarnings, runningOperations: new RunningOperations(catalog) },
    api,
  };
}

export type OperationsServices = ReturnType<typeof createOperationsModule>['services'];
