import type { OperationId } from '../../../../protocol/ids.ts';
import type { DatabaseRecord } from '../../../../protocol/schemas/data/database.ts';
import {
  type DatabaseOperationRecord,
  isDatabaseOperation,
} from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { databaseRecords } from '../records.ts';

export const readDatabase = (view: CatalogView, stack: string, name: string): DatabaseRecord | undefined =>
  view.get(databaseRecords.key(stack, name));

/** Returns the operation that is running on a database, if there is one. */
export function databaseOperationOf(
  view: CatalogView,
  database: { readonly operationId?: OperationId } | undefined,
): DatabaseOperationRecord | undefined {
  const operation = database?.operationId && readOperation(view, database.operationId);
  return operation && isDatabaseOperation(operation) && operation.state === 'running' ? operation : undefined;
}
