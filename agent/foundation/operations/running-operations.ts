import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { operationRecords } from '../catalog/records.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { Affected, Watch } from '../lib/controllers/controller.ts';

/** Selects operations by their kind, as `isAppOperation` does. */
type KindGuard<T extends OperationRecord> = (operation: OperationRecord) => operation is T;

/** Lets controllers find and watch the operations of their kinds. */
export class RunningOperations {
  readonly #catalog: Catalog;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  list<T extends OperationRecord>(isWanted: KindGuard<T>): T[] {
    return this.#catalog.runningOperations().filter(isWanted);
  }

  /** Watches the start, the changes and the end of operations. By default, a controller's key is the operation's id. */
  watch<T extends OperationRecord>(isWanted: KindGuard<T>, keysOf = ({ id }: T): Affected => [id]): Watch {
    return watchRecords(this.#catalog, [operationRecords], (key) => {
      const operation = operationRecords.owns(key) ? this.#catalog.get(key)?.value : undefined;
      return operation !== undefined && isWanted(operation) ? keysOf(operation) : [];
    });
  }
}
