import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { RecordIndex } from '../catalog/record-index.ts';
import { operationRecords } from '../catalog/records.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { Affected, Watch } from '../lib/controllers/controller.ts';

/** Selects operations by their `kind` alone, as `isStackOperation` does. */
type KindGuard<T extends OperationRecord> = (operation: OperationRecord) => operation is T;

/** Finds the running operations without reading the finished ones. */
export class RunningOperations {
  readonly #catalog: Catalog;
  readonly #byKind: RecordIndex<OperationRecord>;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
    this.#byKind = new RecordIndex(catalog, operationRecords.prefix(), (op) =>
      op.state === 'running' ? [op.kind] : [],
    );
  }

  list<T extends OperationRecord>(isWanted: KindGuard<T>): T[] {
    const kinds = this.#byKind.terms().filter((kind) => isWanted({ kind } as OperationRecord));
    return kinds.flatMap((kind) => this.#byKind.get(kind)).map(({ value }) => value as T);
  }

  /** Watches the start, the changes and the end of operations. By default, a controller's key is the operation's id. */
  watch<T extends OperationRecord>(isWanted: KindGuard<T>, keysOf = ({ id }: T): Affected => [id]): Watch {
    return watchRecords(this.#catalog, [operationRecords], (key) => {
      const operation = operationRecords.owns(key) ? this.#catalog.get(key)?.value : undefined;
      return operation !== undefined && isWanted(operation) ? keysOf(operation) : [];
    });
  }
}
