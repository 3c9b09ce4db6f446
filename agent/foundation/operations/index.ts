import type { OperationId } from '../../../protocol/ids.ts';
import { toDetail } from '../../../protocol/messages/message.ts';
import type { Operation, OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { operationRecords } from '../catalog/records.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { OperationsApi } from './api.ts';
import { operationPresenter, operationWarnings } from './extension-points.ts';
import { operationRoutes } from './routes.ts';
import { RunningOperations } from './running-operations.ts';

export const operationsModule = { routes: [operationRoutes] };

/** Creates the read side of operations. Each module that starts operations adds a presenter for its own. */
export function createOperationsModule({ catalog, extensions }: CatalogServices & WithExtensions) {
  const present = (record: OperationRecord, hasSteps: boolean): Operation => {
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
    services: { runningOperations: new RunningOperations(catalog) },
    api,
  };
}

export type OperationsServices = ReturnType<typeof createOperationsModule>['services'];
